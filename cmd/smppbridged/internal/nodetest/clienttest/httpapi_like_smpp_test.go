package clienttest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// The test sends the same messages to two new nodes. It uses SMPP for one node and HTTP for the
// other.
func TestHTTPAndSMPPGetTheSameIDsAndJournal(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		accounts := DevAccounts(t, "decimal, message_id: dec10")
		bySMPP, byHTTP := StartSystem(t, accounts), StartSystem(t, accounts)
		for _, m := range []struct{ account, to, text string }{
			{"test", Phone, "private"},
			{"otp", "+86 139-0000-0001", "您的验证码是471153，5分钟内有效，请勿泄露。"},
			{"bank", "008613900000002", "【速通银行】尊敬的李雷，您的订单A17已发货，请注意查收。"},
			{"legacy", Phone, strings.Repeat("private", 20)},
			{"decimal", Phone, "private"},
			{"dedupe", Phone, "private"},
			{"dedupe", Phone, "private"},
			{"otp", Phone, "private"},
			{"test", "12", "private"},
		} {
			status, id := bySMPP.Bind(m.account, smpp.Transmitter).Submit(m.to, m.text, func(m *smpp.SubmitSM) { m.RegisteredDelivery = 0 })
			app := NewApplication(byHTTP, m.account)
			r := app.Send(fmt.Sprintf(`{"phone":%q,"content":%q}`, m.to, m.text))
			Want(t, m.account+": code", r.Code, int(status))
			Want(t, m.account+": id", r.Data.ID, id)
			if id != "" {
				Want(t, m.account+": id from GET", app.Get(id).ID(), id)
			}
		}
		WantSMS(bySMPP, 6)
		WantSMS(byHTTP, 6)
		for _, column := range strings.Fields("number system_id phone template_code sign_name class route state ending err code segments cost head shape policy text") {
			Want(t, "journal column "+column, byHTTP.JournalColumn(column), bySMPP.JournalColumn(column))
		}
		Want(t, "journal steps", stepNames(byHTTP), stepNames(bySMPP))
		Want(t, "recorded refusals", recordedRefusals(byHTTP, 2), recordedRefusals(bySMPP, 2))
	})
}

// stepNames lists the processing steps of all messages, as recorded in the message journal. The
// step "answer" is the provider's API response, and "ended" is the delivery report. These two
// steps can occur in either order. For a stable result, stepNames waits for all API responses
// and always puts "answer" first.
func stepNames(s *System) (names string) {
	s.Eventually("the journal has a response for each API call", func() bool {
		names = regexp.MustCompile(`(?m)^,?-?\d+\s(\w+).*$`).ReplaceAllString(s.JournalColumn("steps || char(10)"), "$1")
		return strings.Count(names, "answer") == strings.Count(names, "call")
	})
	return strings.ReplaceAll(names, "ended\nanswer", "answer\nended")
}

// recordedRefusals waits until the node has recorded n refused messages, and describes them.
func recordedRefusals(s *System, n int) (text string) {
	s.Eventually("the refusals are recorded", func() bool { return len(refusedSubmits(s, "{}").Refused) >= n })
	for _, r := range refusedSubmits(s, `{"unmasked":true}`).Refused {
		text += fmt.Sprintln(r.Account, r.Phone, r.Status, r.Reason)
	}
	return text
}
