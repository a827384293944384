package main

import (
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/bridge"
	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/bridge/upstream"
	"smppbridge/smpp"
	"smppbridge/store"
	"smppbridge/store/journal"
)

// Alibaba Cloud sends no report, so a message centre sends the second SMS. The leader changes
// after each SMS.
func TestSecondWayOverThreeNodes(t *testing.T) {
	t.Parallel()
	centre := startSystem(t)
	file := filepath.Join(t.TempDir(), "login")
	write(t, file, "test\n"+password+"\n")
	login, err := upstream.FromFile(file, "")
	if err != nil {
		t.Fatal(err)
	}
	sim, api := newSimulator(t)
	f := prepareThreeAt(t, sim, api, func(o *options) {
		o.Logins = map[string]*upstream.Credentials{"centre": login}
		o.Policy = []byte(strings.NewReplacer("CENTRE", centre.smppAddr.String(), "ENDPOINT", api, "HASH", hashOf(t, password),
			"TLS", "false", "LONG", "parts", "class: notice", "class: otp", "workers: 32", "priority: 2", "binds: 5", "second_way: 3s").Replace(upstreamPolicy))
	})
	f.start()
	_, s := f.leader()
	s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportWithhold, Count: 1})
	// The pause keeps the second call out of the handover, even on a slow machine.
	want(t, "error of the pause", s.bridge.SetBrake(t.Context(), bridge.Brake{Kind: bridge.BrakeRoute, Name: "centre", Mode: bridge.BrakeHold}), nil)
	e := s.bind("test", smpp.Transceiver)
	id := e.mustSubmit(phone, "hello")
	s.eventually("the first SMS is sent", func() bool { return s.state(id) == store.StateSent })
	f.handOver()
	if _, err := s.bridge.ReleaseBrake(t.Context(), bridge.BrakeRoute, "centre"); err != nil {
		t.Fatal(err)
	}
	want(t, "receipt state", e.receipt(id).State, smpp.StateDelivered)
	m := awaitSteps(s, id, "accepted call answer change change receipt")
	want(t, "progress", m.Progress, journal.StateDelivered)
	want(t, "route that delivered", m.Route, "centre")
	want(t, "other SMS in the journal", m.Steps[3].OtherSMS, m.SecondSMS)

	f.handOver()
	want(t, "billed segments", searchMessages[journal.Counts](s, "count", "{}").Total.Segments, int64(2))
	user := userAt(t, s.httpAddr.String())
	user.browse(200, "/messages/"+id).shows("reached your phone", "The second SMS was delivered", m.SecondSMS)
	user.browse(200, "/messages/"+m.SecondSMS).shows("This is the second SMS", id)
	want(t, "SMS through Alibaba Cloud", s.smsCount(phone), 1)
	want(t, "SMS through the message centre", centre.smsCount(phone), 1)
}
