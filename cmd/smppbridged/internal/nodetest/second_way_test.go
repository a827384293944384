package nodetest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/bridge/upstream"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
	"smppbridge/store/journal"
)

// prepareSecondWay starts a message centre (SMSC) and prepares three nodes with the setting
// "second_way: 3s". The nodes wait 3 seconds for a one-time code to be reported as delivered.
// Without such a report, they send a copy through the message centre. This copy is called the
// second SMS.
func prepareSecondWay(t *testing.T, change func(*node.Options)) (centre *System, nodes *Three) {
	centre = StartSystem(t)
	file := filepath.Join(t.TempDir(), "login")
	write(t, file, "test\n"+password+"\n")
	login, err := upstream.FromFile(file, "")
	if err != nil {
		t.Fatal(err)
	}
	sim, api := newSimulator(t)
	return centre, prepareThreeAt(t, sim, api, func(o *node.Options) {
		o.Logins = map[string]*upstream.Credentials{"centre": login}
		o.Policy = []byte(strings.NewReplacer("CENTRE", centre.SMPPAddr.String(), "ENDPOINT", api, "HASH", hashOf(t, password),
			"TLS", "false", "LONG", "parts", "class: notice", "class: otp", "workers: 32", "priority: 2", "binds: 5", "second_way: 3s").Replace(upstreamPolicy))
		change(o)
	})
}

// The carrier reports nothing about the first SMS, so the second SMS goes through the
// message centre. The test changes the leader after each SMS.
func TestSecondWayOverThreeNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		centre, f := prepareSecondWay(t, func(*node.Options) {})
		f.start()
		_, s := f.Leader()
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportNone, Count: 1})
		// Pause the route to the message centre. Otherwise the second SMS could
		// be sent during the leader change.
		Want(t, "error from pausing the route", s.Bridge.SetBrake(t.Context(), bridge.Brake{Kind: bridge.BrakeRoute, Name: "centre", Mode: bridge.BrakeHold}), nil)
		e := s.Bind("test", smpp.Transceiver)
		id := e.MustSubmit(Phone, "hello")
		s.Eventually("the first SMS is sent", func() bool { return s.State(id) == store.StateSent })
		f.handOver()
		if _, err := s.Bridge.ReleaseBrake(t.Context(), bridge.BrakeRoute, "centre"); err != nil {
			t.Fatal(err)
		}
		Want(t, "receipt state", e.Receipt(id).State, smpp.StateDelivered)
		m := awaitSteps(s, id, "accepted call answer change change receipt")
		Want(t, "progress", m.Progress, journal.StateDelivered)
		Want(t, "route that delivered", m.Route, "centre")
		Want(t, "other SMS in the journal", m.Steps[3].OtherSMS, m.SecondSMS)

		f.handOver()
		Want(t, "billed segments", searchMessages[journal.Counts](s, "count", "{}").Total.Segments, int64(2))
		user := userAt(t, s.HTTPAddr.String())
		user.browse(200, "/messages/"+id).shows("reached your phone", "The second SMS was delivered", m.SecondSMS)
		user.browse(200, "/messages/"+m.SecondSMS).shows("This is the second SMS", id)
		Want(t, "SMS through Alibaba Cloud", s.SMSCount(Phone), 1)
		Want(t, "SMS through the message centre", centre.SMSCount(Phone), 1)
	})
}

// The test submits two one-time codes, and the node queues a second SMS for each. The test
// cancels one queued SMS and lets the other be delivered. The webhook and the message log must
// report that delivery under the ID of the original message.
func TestSecondWayInWebhooksLogAndJournal(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		h, dir := newHookReceiver(t), t.TempDir()
		_, f := prepareSecondWay(t, h.option)
		t.Setenv("LOGS_DIRECTORY", dir)
		s := f.Nodes[0]
		s.Start()
		newHookKey(s)
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportNone, Count: 2})
		Want(t, "error from pausing the route", s.Bridge.SetBrake(t.Context(), bridge.Brake{Kind: bridge.BrakeRoute, Name: "centre", Mode: bridge.BrakeHold}), nil)
		e := s.Bind("test", smpp.Transmitter)
		unneeded := awaitSecondSMS(s, e.MustSubmit(Phone, "cancelled"))
		s.mustRequest("POST", "/v1/cancel", `{"account":"test"}`, 200, nil)
		awaitSteps(s, unneeded, "ended")
		userAt(t, s.HTTPAddr.String()).browse(200, "/messages/"+unneeded).shows("Not sent: the other SMS", "shows whether the code arrived")

		id := e.MustSubmit(Phone, "hello")
		second := awaitSecondSMS(s, id)
		_, err := s.Bridge.ReleaseBrake(t.Context(), bridge.BrakeRoute, "centre")
		Want(t, "error from resuming the route", err, nil)
		h.await(s, 1, fmt.Sprintf(`{"id":%q,"phone":%q,"state":"delivered"}`, id, Phone), true)
		n, _ := store.ParseNumber(id)
		_, first, _ := s.Store.Lookup(n)
		_, err = s.Cluster.Propose(t.Context(), &store.Report{Reports: []store.DeliveryReport{{Number: n, Attempt: first.Attempt, Ending: store.EndUndeliverable, Err: "101"}}})
		Want(t, "error of the late report", err, nil)
		awaitSteps(s, id, "receipt ended")
		for state, count := range map[string]int{"failed": 0, "delivered": 1, "": 1} {
			got := searchMessages[adminapi.Again](s, "redeliver", `{"account":"test","dry_run":true,"state":"`+state+`"}`)
			Want(t, "receipts to redeliver with the state "+state, got.Count, count)
		}
		_, err = s.Cluster.Propose(t.Context(), &store.Purge{Before: time.Now().Add(time.Hour).UnixMilli()})
		Want(t, "error of the purge", err, nil)
		m := awaitSteps(s, id, "ended")
		Want(t, "purged message", fmt.Sprintln(m.Purged, m.Progress, m.Route, m.SecondSMS), fmt.Sprintln(true, "delivered", "centre", second))
		Want(t, "webhook events", len(h.await(s, 1, Phone, true)), 1)
		s.HangUp()
		s.Stop()
		lines, _ := os.ReadFile(filepath.Join(dir, "messages.log"))
		for text, count := range map[string]int{"\n": 2, `"message_id":"` + id: 2, `"status":4`: 1} {
			Want(t, fmt.Sprintf("occurrences of %q in the message log", text), strings.Count(string(lines), text), count)
		}
	})
}

// awaitSecondSMS waits until a message has a second SMS, and returns the id of that SMS.
func awaitSecondSMS(s *System, id string) (second string) {
	s.Eventually("the second SMS is queued", func() bool {
		second = decoded[adminapi.Message](s, "/v1/messages/"+id).SecondSMS
		return second != ""
	})
	return second
}
