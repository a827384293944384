package store

import (
	"path/filepath"
	"slices"
	"testing"
)

func TestScanAttemptAgreesWithTheCodec(t *testing.T) {
	a := attemptRecord{epoch: 300, begun: t0, route: "main", template: "SMS_1", bizID: "b^0", members: []memberRecord{
		{number: 1000, phone: "1", segments: 200, sends: 2, firstSend: 700, class: "otp"}, {number: 2, phone: "22"}, {number: 3, phone: "333"},
	}}
	var phones []string
	bizID, err := scanAttempt(a.encode(nil), func(phone []byte) { phones = append(phones, string(phone)) })
	if want := []string{"1", "22", "333"}; err != nil || string(bizID) != a.bizID || !slices.Equal(phones, want) {
		t.Errorf("BizID = %q, phones = %v, error = %v; want %q and %v", bizID, phones, err, a.bizID, want)
	}
}

func TestOpenDoesNotAllocatePerMessage(t *testing.T) {
	const messages = 20_000
	path := filepath.Join(t.TempDir(), "state")
	open := func() *Store {
		s, err := Open(path, Options{ClusterID: "sms", NoSync: true})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	l := &lifecycleDriver{b: t, s: open(), now: t0}
	for range messages / 400 {
		l.finish(l.begin(l.accept(400)))
	}
	allocations := testing.AllocsPerRun(1, func() { l.s.Close(); l.s = open() })
	defer l.s.Close()
	if calls := l.s.Figures().OpenAttempts; calls != messages || allocations > messages {
		t.Errorf("Open indexed %d API calls with %.0f allocations; want %d API calls and at most one allocation each", calls, allocations, messages)
	}
}

func TestLateReportDoesNotReopenACallAtRestart(t *testing.T) {
	h := newHarness(t)
	h.apply(&Raise{Version: FreedOriginalsVersion})
	n := h.accept(message("shop"))[0]
	a := h.begin(n)
	h.finish(Outcome{Attempt: a.ID, Kind: OutcomeAccepted, BizID: "b1", DueAt: t0})
	h.report(DeliveryReport{Number: n, Attempt: a.ID, Ending: EndUndeliverable})
	h.report(DeliveryReport{Number: n, Attempt: a.ID, Ending: EndDelivered})
	if h.status(n).LateReportAt == 0 {
		t.Fatal("the late report was not noted")
	}
	h.restart()
	if calls := h.Figures().OpenAttempts; calls != 0 {
		t.Errorf("OpenAttempts = %d, want 0", calls)
	}
}
