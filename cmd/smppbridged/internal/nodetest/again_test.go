package nodetest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store/journal"
	"smppbridge/store/journal/forget"
)

func TestResendOnAllNodesAtOnce(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, keep_texts: true,"), 1)
		})
		s, other := f.Leader()
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: 1})
		c := s.Bind("test", smpp.Transceiver)
		id := c.MustSubmit(Phone, "hello")
		c.Receipt(id)
		for _, n := range f.Nodes {
			n.importAll()
		}
		var answers [3]adminapi.Again
		var requests sync.WaitGroup
		for i, n := range f.Nodes {
			requests.Go(func() {
				admin := adminapi.Client{Addr: n.HTTPAddr.String()}
				var err error
				answers[i], err = adminapi.ResendMessages.Call(t.Context(), admin, adminapi.AgainRequest{Filter: journal.Filter{State: "failed"}}, nil)
				Want(t, "error", err, nil)
			})
		}
		requests.Wait()
		Want(t, "resent messages", answers[0].Count+answers[1].Count+answers[2].Count, 1)
		s.Eventually("the message is resent and the outbox is empty", func() bool { return f.smsCount() == 1 && s.Store.Figures().Outbox == 0 })

		other.mustRequest("POST", "/v1/messages/redeliver", `{"id":"`+id+`"}`, 200, nil)
		c.Receipt(id)
		for _, body := range []string{`{}`, `{"acount":"test"}`, `{"state":"lost"}`} {
			s.mustRequest("POST", "/v1/messages/resend", body, 400, nil)
		}
	})
}

// importAll waits until the node's journal (its message history) has recorded all committed
// changes.
func (s *System) importAll() {
	s.Sync()
	Want(s.T, "journal.Sync error", s.Journal.Sync(s.T.Context()), nil)
}

// journalContains reports whether any file of the journal contains the text.
func (s *System) journalContains(text string) bool {
	names, _ := filepath.Glob(filepath.Join(s.Opts.DataDir, node.JournalName, "*"))
	for _, name := range names {
		// Read errors are ignored, because the journal may have just deleted the file.
		if b, _ := os.ReadFile(name); bytes.Contains(b, []byte(text)) {
			return true
		}
	}
	return false
}

// wantVisible compares three totals with a string such as "1 2 2". The first is the number of
// messages that /v1/messages/find lists. The other two are the messages and the billed segments
// that /v1/messages/count reports.
func (s *System) wantVisible(numbers string) {
	s.T.Helper()
	s.importAll()
	var page journal.Page
	var counts journal.Counts
	s.mustRequest("POST", "/v1/messages/find", `{}`, 200, &page)
	s.mustRequest("POST", "/v1/messages/count", `{"by":["hour"]}`, 200, &counts)
	Want(s.T, "messages found, messages counted and segments billed", fmt.Sprint(len(page.Messages), counts.Total.Accepted, counts.Total.Segments), numbers)
}

func TestForgetReachesAllNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t, ownsNumbers)
		s, down := f.Leader()
		c := down.Bind("test", smpp.Transceiver)
		id := c.MustSubmit(Phone, "hello")
		c.Receipt(id)
		c.Receipt(c.MustSubmit("13900000001", "hello"))
		down.mustRequest("POST", "/v1/optouts", `{"account":"test","add":["`+Phone+`"]}`, 200, nil)
		down.Sync()
		c.submit(Phone, "refused")
		for _, bad := range []string{"", "139****5678", "12345678"} {
			s.mustRequest("POST", "/v1/messages/forget", `{"phone":"`+bad+`"}`, 400, nil)
		}
		var counted forget.Result
		s.importAll()
		s.mustRequest("POST", "/v1/messages/forget", `{"phone":"`+Phone+`","now":true,"dry_run":true}`, 200, &counted)
		Want(t, "messages counted by the dry run", counted.Messages, int64(1))
		s.wantVisible("2 2 2")

		s.mustRequest("POST", "/v1/messages/forget", `{"phone":"+86 `+Phone+`"}`, 200, nil)
		down.wantVisible("1 2 2")
		down.mustRequest("GET", "/v1/messages/"+id, "", 404, nil)
		down.HangUp()
		down.Stop()
		Want(t, "the phone number is still on disk after a forget request without the option \"now\"", down.journalContains(Phone), true)

		s.mustRequest("POST", "/v1/messages/forget", `{"phone":"`+Phone+`","now":true}`, 200, nil)
		Want(t, "the phone number is on disk after it was erased", s.journalContains(Phone), false)
		down.Start()
		down.Eventually("the number is erased after the restart", func() bool { return !down.journalContains(Phone) })
		down.wantVisible("1 2 2")

		var optOuts struct{ Changed int }
		s.mustRequest("POST", "/v1/optouts", `{"account":"test","remove":["`+Phone+`"]}`, 200, &optOuts)
		Want(t, "opt-outs that survived the forget request", optOuts.Changed, 1)
		s.Sync()
		c = s.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit(Phone, "later"))
		s.wantVisible("2 3 3")
	})
}

func TestNextStepNamesResendOnlyWhereItWorks(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, keep_texts: true,"), 1)
		})
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.SMS_TEMPLATE_ILLEGAL", Count: 3})
		failed := func(c *client, text string) string {
			id := c.MustSubmit(Phone, text)
			c.Receipt(id)
			return id
		}
		keeps := s.Bind("test", smpp.Transceiver)
		notice, code, erased := failed(keeps, "hello"), failed(keeps, markedText), failed(s.Bind("narrow", smpp.Transceiver), "hello")
		s.importAll()
		awaitProblem(s, "TemplateBlocked", "SMS_100000003")
		wantTexts(t, fmt.Sprint(problemsFor(rootOf(s))), "Alibaba Cloud refuses", "!the policy lacks")

		expect := func(id, repeat string) {
			s.Eventually(id+" has the repeat "+repeat, func() bool {
				return decoded[adminapi.Message](s, "/v1/messages/"+id+"?explain=true").Repeat == repeat
			})
		}
		expect(notice, adminapi.RepeatByResend)
		expect(code, adminapi.RepeatBySubmit)
		expect(erased, adminapi.RepeatBySubmit)
		s.mustRequest("POST", "/v1/messages/resend", `{"id":"`+notice+`"}`, 200, nil)
		expect(notice, adminapi.RepeatDone)
	})
}
