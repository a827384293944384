package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	linx "github.com/linxGnu/gosmpp"
	linxdata "github.com/linxGnu/gosmpp/data"
	linxpdu "github.com/linxGnu/gosmpp/pdu"

	"smppbridge/smpp"
)

const devPassword = "secret"

// TestForeignClients checks that third-party SMPP client libraries work with `smppbridged dev`.
func TestForeignClients(t *testing.T) {
	t.Parallel()
	d := startDev(t, buildDaemon(t), "--log-level", "debug")
	f := &thirdPartySuite{d: d}
	for name, bind := range map[string]func(*testing.T, string) foreignESME{
		"go-smpp transceiver":              d.bindGoSMPP,
		"go-smpp transmitter and receiver": d.bindGoSMPPPair,
		"gosmpp transceiver":               d.bindLinx,
		"gosmpp transmitter and receiver":  d.bindLinxPair,
	} {
		t.Run(name, func(t *testing.T) {
			t.Run("texts", func(t *testing.T) { f.testTexts(t, bind(t, "test")); d.awaitOutbox() })
			t.Run("long texts", func(t *testing.T) { f.testLongTexts(t, bind(t, "test")); d.awaitOutbox() })
			t.Run("one-time codes", func(t *testing.T) { f.testOTP(t, bind(t, "otp")); d.awaitOutbox() })
			t.Run("notices", func(t *testing.T) { f.testNotice(t, bind(t, "bank")); d.awaitOutbox() })
		})
	}
	t.Run("receipts within a second", f.testSpeed)
	t.Run("the rate-limited account", d.testSlow)
	t.Run("a hundred binds", d.testHundredBinds)
	d.stop()
}

// awaitOutbox waits until the node has removed all acknowledged receipts from its outbox.
// Otherwise the next client would get those receipts again.
func (d *devProcess) awaitOutbox() {
	d.t.Helper()
	if err := retryUntilOK(func() error {
		resp, err := http.Get(d.http + "/v1/status")
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		var s statusDoc
		if err := json.NewDecoder(resp.Body).Decode(&s); err != nil {
			return err
		}
		if s.Outbox > 0 {
			return fmt.Errorf("receipts in the outbox = %d, want 0", s.Outbox)
		}
		return nil
	}); err != nil {
		d.t.Error(err)
	}
}

// foreignESME is a third-party client that can submit and receive.
type foreignESME interface {
	// submit sends a text as one message and returns the status and message_id.
	submit(t *testing.T, to, text string) (smpp.Status, string)
	// submitLong sends a text in parts and returns their message_ids.
	submitLong(t *testing.T, to, text string) []string
	// receipt waits for the next receipt.
	receipt(t *testing.T) foreignReceipt
}

// A foreignReceipt is a deliver_sm that the client's library has decoded.
type foreignReceipt struct {
	esmClass     byte
	source, dest string
	text         string
	tlvID        string // receipted_message_id
	tlvState     string // message_state
}

// A thirdPartySuite runs the tests with third-party clients. Each message goes to a different
// phone number. The tests use that number to find the SMS in the simulator.
type thirdPartySuite struct {
	d      *devProcess
	phones int
}

func (f *thirdPartySuite) phone() string {
	f.phones++
	return fmt.Sprintf("139%08d", f.phones)
}

// testTexts checks that short GSM and UCS-2 texts are sent unchanged and get receipts.
func (f *thirdPartySuite) testTexts(t *testing.T, e foreignESME) {
	for _, c := range []struct {
		text string
		stat smpp.MessageState
	}{
		{"private, hello", smpp.StateDelivered},
		{"private [a] {b} ~^|\\ 5€ @£$¥ Ñüà", smpp.StateDelivered},
		{"您的验证码在哪里？", smpp.StateDelivered},
		{"private 𠮷野家 𝄞 ÿ", smpp.StateDelivered}, // This text needs surrogate pairs.
		// The simulator accepts emoji here, although Alibaba Cloud's real API rejects emoji.
		{"private 😀👍🏽", smpp.StateDelivered},
	} {
		to := f.phone()
		st, id := e.submit(t, to, c.text)
		if st != smpp.StatusOK || id == "" {
			t.Fatalf("submit of %q: status = %v, message_id = %q; want ESME_ROK and an id", c.text, st, id)
		}
		checkForeignReceipt(t, e.receipt(t), id, to, c.stat)
		if c.stat == smpp.StateDelivered {
			f.checkSent(t, to, c.text)
		}
	}
}

// testLongTexts checks that the node reassembles long messages, even if a library splits a
// character between two parts. Each part gets a receipt.
func (f *thirdPartySuite) testLongTexts(t *testing.T, e foreignESME) {
	for _, text := range []string{
		"private " + strings.Repeat("a", 143) + "€" + strings.Repeat("{b}", 60), // go-smpp splits after 152 octets, inside the euro sign.
		"private " + strings.Repeat("长", 57) + "𠮷" + strings.Repeat("文", 80),    // go-smpp splits after 132 octets, inside the surrogate pair.
	} {
		to := f.phone()
		ids := e.submitLong(t, to, text)
		if len(ids) < 2 {
			t.Fatalf("parts = %d, want at least 2", len(ids))
		}
		waiting := slices.Clone(ids)
		for range ids {
			r := e.receipt(t)
			i := slices.Index(waiting, r.tlvID)
			if i < 0 {
				t.Fatalf("message_id in the receipt = %q, want one of %q", r.tlvID, waiting)
			}
			checkForeignReceipt(t, r, waiting[i], to, smpp.StateDelivered)
			waiting = slices.Delete(waiting, i, i+1)
		}
		f.checkSent(t, to, text)
	}
}

// testOTP checks that the account "otp" can send one-time codes but no other texts.
func (f *thirdPartySuite) testOTP(t *testing.T, e foreignESME) {
	to := f.phone()
	st, id := e.submit(t, to, "您的验证码是471153，5分钟内有效，请勿泄露。")
	want(t, "status for a one-time code", st, smpp.StatusOK)
	checkForeignReceipt(t, e.receipt(t), id, to, smpp.StateDelivered)
	want(t, "the SMS", f.sentOnce(t, to), sms{to, "阿里云测试", "SMS_100000001", `{"code":"471153"}`})
	for _, text := range []string{"private, hello", "您的验证码是", "您的验证码是abc，5分钟内有效，请勿泄露。"} {
		to := f.phone()
		st, id := e.submit(t, to, text)
		want(t, "status for a text without a template", st, smpp.StatusInvDftMsgID)
		want(t, "message_id of the refused message", id, "")
		want(t, "SMS sent for the refused message", len(f.sent(t, to)), 0)
	}
}

// testNotice checks that the sender name in 【】 at the start of a text becomes the API's
// SignName.
func (f *thirdPartySuite) testNotice(t *testing.T, e foreignESME) {
	to := f.phone()
	st, id := e.submit(t, to, "【速通银行】尊敬的王女士，您的订单A1042已发货，请注意查收。")
	want(t, "status for a notice", st, smpp.StatusOK)
	checkForeignReceipt(t, e.receipt(t), id, to, smpp.StateDelivered)
	want(t, "the SMS", f.sentOnce(t, to), sms{to, "速通银行", "SMS_100000002", `{"name":"王女士","order":"A1042"}`})
}

// testSpeed checks the median receipt latency. The limit is one second, plus an allowance for a
// slow disk. A submit needs one disk write, and a receipt needs about four. The allowance is
// therefore a multiple of the submit latency.
func (f *thirdPartySuite) testSpeed(t *testing.T) {
	e := f.d.bindLinx(t, "test")
	var answered, took []time.Duration
	for range 7 {
		to, began := f.phone(), time.Now()
		_, id := e.submit(t, to, "private")
		answered = append(answered, time.Since(began))
		began = time.Now()
		checkForeignReceipt(t, e.receipt(t), id, to, smpp.StateDelivered)
		took = append(took, time.Since(began))
	}
	slices.Sort(answered)
	slices.Sort(took)
	most := time.Second + 8*answered[len(answered)/2]
	if median := took[len(took)/2]; median > most {
		t.Errorf("receipt latencies = %v, submit latencies = %v; want a median receipt latency of at most %v", took, answered, most)
	}
}

// checkForeignReceipt checks the fields of a receipt. Both the text and the
// receipted_message_id TLV must contain the message_id from the submit_sm_resp.
func checkForeignReceipt(t *testing.T, got foreignReceipt, id, to string, stat smpp.MessageState) {
	t.Helper()
	r, err := smpp.ParseReceipt(got.text, time.UTC)
	if err != nil {
		t.Fatalf("cannot parse the receipt: %v", err)
	}
	want(t, "esm_class", got.esmClass, smpp.ESMClassReceipt)
	want(t, "id", r.MessageID, id)
	want(t, "receipted_message_id", got.tlvID, id)
	want(t, "receipt state", r.State, stat)
	want(t, "message_state", got.tlvState, string(byte(stat)))
	want(t, "source_addr", got.source, to)
	want(t, "destination_addr", got.dest, "1069")
	if !strings.HasPrefix(got.text, "id:"+id+" sub:001 dlvrd:00") || !strings.Contains(got.text, " stat:"+stat.String()+" err:") {
		t.Errorf("the receipt text does not follow SMPP 3.4, Appendix B: %q", got.text)
	}
}

// checkSent checks that the phone number got exactly one SMS, with this text.
func (f *thirdPartySuite) checkSent(t *testing.T, to, text string) {
	t.Helper()
	var params struct{ Content string }
	if err := json.Unmarshal([]byte(f.sentOnce(t, to).Params), &params); err != nil {
		t.Fatal(err)
	}
	want(t, "sent text", params.Content, text)
}

// An sms is a message that the simulator has sent.
type sms struct{ Phone, Sign, Template, Params string }

// sentOnce checks that exactly one SMS was sent to a phone number, and returns that SMS.
func (f *thirdPartySuite) sentOnce(t *testing.T, to string) sms {
	t.Helper()
	list := f.sent(t, to)
	if len(list) != 1 {
		t.Fatalf("got %d SMS to %s, want 1", len(list), to)
	}
	return list[0]
}

// sent returns all SMS that were sent to a phone number.
func (f *thirdPartySuite) sent(t *testing.T, to string) []sms {
	t.Helper()
	resp, err := http.Get(f.d.sim + "/sim/ledger")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var page struct{ Entries []sms }
	if err := json.NewDecoder(resp.Body).Decode(&page); err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(page.Entries, func(e sms) bool { return e.Phone != to })
}

// mustReceive receives a value from ch, or fails the test after a timeout.
func mustReceive[T any](t *testing.T, ch <-chan T, what string) T {
	t.Helper()
	select {
	case v := <-ch:
		return v
	case <-time.After(waitTimeout):
		t.Fatalf("timed out waiting for: %s", what)
	}
	panic("not reached")
}

// testSlow checks the rate limit of the account "slow": five messages per second, with a burst
// of five. The node may commit concurrent submits in any order, so the test only counts the
// accepted submits.
func (d *devProcess) testSlow(t *testing.T) {
	l := d.bindLinx(t, "slow").(*linxESME)
	const n = 100 // enough to exceed the rate limit on a slow machine
	began := time.Now()
	for i := range n {
		want(t, "parts", l.send(t, fmt.Sprintf("138%08d", i), "private"), 1)
	}
	accepted := 0
	for range n {
		switch resp := mustReceive(t, l.responses, "submit_sm_resp"); resp.CommandStatus {
		case linxdata.ESME_ROK:
			accepted++
		case linxdata.ESME_RTHROTTLED:
			want(t, "message_id of a refused submit", resp.MessageID, "")
		default:
			t.Errorf("unexpected submit status %v", resp.CommandStatus)
		}
	}
	if most := 6 + int(5*time.Since(began).Seconds()); accepted < 5 || accepted > min(most, n-1) {
		t.Errorf("accepted submits = %d of %d, want 5 to %d", accepted, n, most)
	}
	for range accepted {
		mustReceive(t, l.receipts, "receipt")
	}
}

// answerLinks answers enquire_link on an otherwise idle connection.
func answerLinks(c *linx.Connection) {
	for {
		p, err := linxpdu.Parse(c)
		if err != nil {
			return
		}
		if p.CanResponse() {
			if _, err := c.WritePDU(p.GetResponse()); err != nil {
				return
			}
		}
	}
}

// testHundredBinds checks that an account is limited to 100 binds. After one session closes, a
// new bind must succeed.
func (d *devProcess) testHundredBinds(t *testing.T) {
	var bound []*linx.Connection
	connect := func() error {
		c, err := linx.TRXConnector(linx.NonTLSDialer, d.linxAuth("test")).Connect()
		if err == nil {
			bound = append(bound, c)
			t.Cleanup(func() { c.Close() })
		}
		return err
	}
	for range 100 {
		if err := connect(); err != nil {
			t.Fatalf("bind %d: %v", len(bound)+1, err)
		}
		c := bound[len(bound)-1]
		// At the bind limit, the node closes sessions that ignore enquire_link. Keep this
		// session alive, so that there is no room for bind 101.
		go answerLinks(c)
	}
	refused, ok := errors.AsType[linx.BindError](connect())
	if !ok || refused.CommandStatus != linxdata.ESME_RBINDFAIL {
		t.Fatalf("status of bind 101 = %v, want ESME_RBINDFAIL", refused.CommandStatus)
	}
	bound[50].Close()
	if err := connect(); err != nil {
		t.Errorf("bind 101 failed although another session has closed: %v", err)
	}
}
