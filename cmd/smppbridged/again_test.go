package main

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
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, keep_texts: true,"), 1)
		})
		s, other := f.leader()
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: 1})
		c := s.bind("test", smpp.Transceiver)
		id := c.mustSubmit(phone, "hello")
		c.receipt(id)
		for _, n := range f.nodes {
			n.importAll()
		}
		var answers [3]adminapi.Again
		var requests sync.WaitGroup
		for i, n := range f.nodes {
			requests.Go(func() {
				admin := adminapi.Client{Addr: n.HTTPAddr.String()}
				var err error
				answers[i], err = adminapi.ResendMessages.Call(t.Context(), admin, adminapi.AgainRequest{Filter: journal.Filter{State: "failed"}}, nil)
				want(t, "error", err, nil)
			})
		}
		requests.Wait()
		want(t, "resent messages", answers[0].Count+answers[1].Count+answers[2].Count, 1)
		s.eventually("the message is resent and the outbox is empty", func() bool { return f.smsCount() == 1 && s.Store.Figures().Outbox == 0 })

		other.mustRequest("POST", "/v1/messages/redeliver", `{"id":"`+id+`"}`, 200, nil)
		c.receipt(id)
		for _, body := range []string{`{}`, `{"acount":"test"}`, `{"state":"lost"}`} {
			s.mustRequest("POST", "/v1/messages/resend", body, 400, nil)
		}
	})
}

// importAll waits until the node's journal (its message history) has recorded all committed
// changes.
func (s *system) importAll() {
	s.sync()
	want(s.t, "journal.Sync error", s.Journal.Sync(s.t.Context()), nil)
}

// journalContains reports whether any file of the journal contains the text.
func (s *system) journalContains(text string) bool {
	names, _ := filepath.Glob(filepath.Join(s.opts.DataDir, node.JournalName, "*"))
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
func (s *system) wantVisible(numbers string) {
	s.t.Helper()
	s.importAll()
	var page journal.Page
	var counts journal.Counts
	s.mustRequest("POST", "/v1/messages/find", `{}`, 200, &page)
	s.mustRequest("POST", "/v1/messages/count", `{"by":["hour"]}`, 200, &counts)
	want(s.t, "messages found, messages counted and segments billed", fmt.Sprint(len(page.Messages), counts.Total.Accepted, counts.Total.Segments), numbers)
}

func TestForgetReachesAllNodes(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t, ownsNumbers)
		s, down := f.leader()
		c := down.bind("test", smpp.Transceiver)
		id := c.mustSubmit(phone, "hello")
		c.receipt(id)
		c.receipt(c.mustSubmit("13900000001", "hello"))
		down.mustRequest("POST", "/v1/optouts", `{"account":"test","add":["`+phone+`"]}`, 200, nil)
		down.sync()
		c.submit(phone, "refused")
		for _, bad := range []string{"", "139****5678", "12345678"} {
			s.mustRequest("POST", "/v1/messages/forget", `{"phone":"`+bad+`"}`, 400, nil)
		}
		var counted forget.Result
		s.importAll()
		s.mustRequest("POST", "/v1/messages/forget", `{"phone":"`+phone+`","now":true,"dry_run":true}`, 200, &counted)
		want(t, "messages counted by the dry run", counted.Messages, int64(1))
		s.wantVisible("2 2 2")

		s.mustRequest("POST", "/v1/messages/forget", `{"phone":"+86 `+phone+`"}`, 200, nil)
		down.wantVisible("1 2 2")
		down.mustRequest("GET", "/v1/messages/"+id, "", 404, nil)
		down.hangUp()
		down.stop()
		want(t, "the phone number is still on disk after a forget request without the option \"now\"", down.journalContains(phone), true)

		s.mustRequest("POST", "/v1/messages/forget", `{"phone":"`+phone+`","now":true}`, 200, nil)
		want(t, "the phone number is on disk after it was erased", s.journalContains(phone), false)
		down.start()
		down.eventually("the number is erased after the restart", func() bool { return !down.journalContains(phone) })
		down.wantVisible("1 2 2")

		var optOuts struct{ Changed int }
		s.mustRequest("POST", "/v1/optouts", `{"account":"test","remove":["`+phone+`"]}`, 200, &optOuts)
		want(t, "opt-outs that survived the forget request", optOuts.Changed, 1)
		s.sync()
		c = s.bind("test", smpp.Transceiver)
		c.receipt(c.mustSubmit(phone, "later"))
		s.wantVisible("2 3 3")
	})
}

func TestNextStepNamesResendOnlyWhereItWorks(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, keep_texts: true,"), 1)
		})
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.SMS_TEMPLATE_ILLEGAL", Count: 3})
		failed := func(c *client, text string) string {
			id := c.mustSubmit(phone, text)
			c.receipt(id)
			return id
		}
		keeps := s.bind("test", smpp.Transceiver)
		notice, code, erased := failed(keeps, "hello"), failed(keeps, markedText), failed(s.bind("narrow", smpp.Transceiver), "hello")
		s.importAll()
		awaitProblem(s, "TemplateBlocked", "SMS_100000003")
		wantTexts(t, fmt.Sprint(problemsFor(rootOf(s))), "Alibaba Cloud refuses", "!the policy lacks")

		expect := func(id, repeat string) {
			s.eventually(id+" has the repeat "+repeat, func() bool {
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
