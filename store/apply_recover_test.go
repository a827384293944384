package store

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
)

const leap = 1 << 20

// A recoveryHarness is a test store with one message in each state, for tests of the Recover
// command. Recover lets a node continue after most nodes of its cluster were lost.
type recoveryHarness struct {
	*harness
	accepted, scheduled, soon, sending, sent, retry, uncertain, final Number
	part, joined, whole                                               Number
	outIDs                                                            map[Number]string
}

func newRecoveryHarness(t *testing.T) *recoveryHarness {
	h := &recoveryHarness{harness: newHarness(t), outIDs: map[Number]string{}}
	h.apply(&Genesis{ClusterID: "blue", Lineage: Lineage{1}})
	h.apply(&Raise{Version: 2})
	h.apply(&NodeUp{Node: "n1", Incarnation: 5})
	h.apply(&BindOpen{Bind: Bind{Node: "n1", Incarnation: 5, Session: 1, Account: "shop"}})
	h.apply(&BindOpen{Bind: Bind{Node: "n2", Incarnation: 7, Session: 1, Account: "bank"}})
	scheduled, soon := message("shop"), message("shop")
	scheduled.SendAt, soon.SendAt = t0+3600_000, t0+30_000
	n := h.accept(message("shop"), scheduled, soon, message("shop"), message("shop"), message("shop"), message("shop"), message("shop"))
	h.accepted, h.scheduled, h.soon, h.sending, h.sent, h.retry, h.uncertain, h.final = n[0], n[1], n[2], n[3], n[4], n[5], n[6], n[7]
	for _, n := range n[3:] {
		a := h.begin(n)
		h.outIDs[n] = a.OutID
		o := Outcome{Attempt: a.ID, Kind: OutcomeAccepted, BizID: "biz-" + n.String(), DueAt: t0 + 1000, Err: "e", Ending: EndRejected}
		switch n {
		case h.sending:
			continue
		case h.retry:
			o.Kind = OutcomeRetry
		case h.uncertain:
			o.Kind = OutcomeUncertain
		case h.final:
			o.Kind = OutcomeRejected
		}
		h.finish(o)
	}
	part := func(ref uint16, seq uint8) Number {
		m := message("shop")
		m.Segment = Segment{Ref: ref, Total: 2, Seq: seq}
		return h.accept(m)[0]
	}
	h.part, h.joined = part(1, 1), part(2, 1)
	part(2, 2)
	h.whole = h.status(h.joined).Whole
	return h
}

// The lost nodes may already have sent any unfinished message. To prevent a second SMS, Recover
// sets Status.Held on unfinished messages. Recover skips the individual parts of multipart
// messages. It also skips messages that are scheduled far in the future.
func TestRecoverHoldsWhatMayHaveBeenSent(t *testing.T) {
	h := newRecoveryHarness(t)
	h.apply(&Accept{Token: Token{Node: "n1", Incarnation: 5, Seq: 1, Lowest: 1}})
	before := h.machine.meta
	outbox := len(h.outbox("shop"))
	h.now += 1000
	lineage := Lineage{7, 15: 8}
	h.apply(&Recover{Leap: leap, DueAt: h.now + 500, Lineage: lineage})
	for restarted := range 2 {
		for _, n := range []Number{h.accepted, h.soon, h.sending, h.sent, h.retry, h.uncertain, h.whole} {
			st := h.want(n, StateUncertain, ActionResolve)
			a, err := h.Attempt(st.Attempt)
			if err != nil || !st.Held || st.DueAt != h.now+500 || len(a.Members) != 1 || a.Members[0] != (Member{n, "13800000000"}) {
				t.Errorf("message %s: status = %+v, attempt = %+v, error = %v; want Status.Held and an attempt with only this message", n, st, a, err)
			}
			if known := h.outIDs[n]; known != "" && a.OutID != known || known == "" && (a.Route != "" || a.Begun != st.AcceptedAt) {
				t.Errorf("attempt of message %s = %+v; want the earlier OutId %q, or no route if the message had no attempt", n, a, known)
			}
		}
		h.want(h.scheduled, StateAccepted, ActionSend)
		h.want(h.final, StateFinal, 0)
		h.want(h.part, StatePart, ActionParts)
		h.want(h.joined, StateJoined, 0)
		if len(h.AllBinds()) != 0 || len(h.Nodes()) != 0 || h.Figures().Binds != 0 || h.Epoch() != 2 || h.ClusterID() != "blue" ||
			h.Lineage() != lineage {
			t.Errorf("after %d restarts: binds = %+v, nodes = %v, epoch = %d, lineage = %s; want no binds, no nodes, epoch 2 and the new lineage", restarted, h.AllBinds(), h.Nodes(), h.Epoch(), h.Lineage())
		}
		if at, err := h.Recovered(); err != nil || at != h.now {
			t.Errorf("Recovered = %d, want %d; error = %v", at, h.now, err)
		}
		h.restart()
	}
	if len(h.outbox("shop")) != outbox {
		t.Errorf("outbox entries = %d, want %d", len(h.outbox("shop")), outbox)
	}
	if n := h.accept(message("shop"))[0]; n != Number(before.nextNumber+leap+1) {
		t.Errorf("next message number = %s, want %s + Recover.Leap + 1", n, Number(before.nextNumber))
	}
	if m := h.machine.meta; m.nextAttempt < before.nextAttempt+leap || m.nextReceipt != before.nextReceipt+leap ||
		m.nextOrphan != before.nextOrphan+leap || m.nextSend != before.nextSend+leap {
		t.Errorf("counters = %+v, want the old counters %+v plus Recover.Leap", m, before)
	}
	r := h.apply(&Accept{Token: Token{Node: "n1", Incarnation: 5, Seq: 1, Lowest: 1}, Messages: []Submission{{Message: message("shop"), Charges: -1}}})
	if items := r.(*AcceptResult).Items; len(items) != 1 || items[0].Code != AcceptOK {
		t.Errorf("after Recover: Accept with a reused Token returned %+v, want one newly accepted message", items)
	}
}

// The store clears Status.Held once it knows whether the message was sent. The evidence comes
// from a delivery report, or from querying the provider. A delivery report must refer to an
// attempt (a recorded API call). So Recover creates a placeholder attempt for each held message
// that had none.
func TestHeldIsResolved(t *testing.T) {
	h := newRecoveryHarness(t)
	h.apply(&Recover{Leap: leap, DueAt: h.now})
	for _, n := range []Number{h.sending, h.sent, h.retry, h.uncertain} {
		a, err := h.AttemptByOutID(h.outIDs[n])
		if err != nil {
			t.Fatal(err)
		}
		if code := h.report(DeliveryReport{Number: n, Attempt: a.ID, Ending: EndDelivered, DoneAt: h.now}); code != ReportApplied {
			t.Errorf("the delivery report for %s got result %d, want ReportApplied", h.outIDs[n], code)
		}
	}
	if a, err := h.AttemptByBizID("biz-" + h.sent.String()); !errors.Is(err, ErrNotFound) {
		t.Errorf("the attempt of a final message was found by BizId: %+v, %v", a, err)
	}
	st := h.status(h.accepted)
	if code := h.report(DeliveryReport{Number: h.accepted, Attempt: st.Attempt, Ending: EndDelivered, DoneAt: h.now}); code != ReportApplied {
		t.Errorf("the delivery report for a held message got result %d, want ReportApplied", code)
	}
	if st := h.status(h.accepted); st.Held || st.State != StateFinal {
		t.Errorf("after the delivery report: status = %+v, want StateFinal and Held = false", st)
	}
	found := func(n Number, it FoundItem) Status {
		it.Number, it.Revision = n, h.status(n).Revision
		h.apply(&Found{Items: []FoundItem{it}})
		return h.status(n)
	}
	if st := found(h.soon, FoundItem{DueAt: h.now + 9}); !st.Held || st.State != StateUncertain || st.DueAt != h.now+9 {
		t.Errorf("after an inconclusive query: status = %+v, want Held = true and the new DueAt", st)
	}
	if st := found(h.soon, FoundItem{Retry: true, DueAt: h.now}); st.Held || st.State != StateRetry {
		t.Errorf("after the query result \"not sent\": status = %+v, want StateRetry and Held = false", st)
	}
	if a := h.begin(h.soon); a.ID <= leap || a.OutID != fmt.Sprintf("blue-2-%x", uint64(a.ID)) {
		t.Errorf("new attempt = %+v, want an ID above Recover.Leap and an OutId of epoch 2", a)
	}
	if st := found(h.whole, FoundItem{Sent: true, DueAt: h.now}); st.Held || st.State != StateSent {
		t.Errorf("after the query result \"sent\": status = %+v, want StateSent and Held = false", st)
	}
}

// If only one of two nodes has applied Recover, they must refuse each other's snapshots. It
// does not matter which node has the higher log index. The same rule holds for two nodes that
// were recovered separately.
func TestSnapshotOfAnotherHistory(t *testing.T) {
	given, kept, apart := newRecoveryHarness(t), newRecoveryHarness(t), newRecoveryHarness(t)
	before := kept.snapshot()
	kept.apply(&Recover{Leap: leap, DueAt: kept.now, Lineage: Lineage{2}})
	first := kept.snapshot()
	apart.apply(&Recover{Leap: leap, DueAt: apart.now, Lineage: Lineage{3}})
	behind := newRecoveryHarness(t)
	for range 5 {
		given.accept(message("shop"))
		apart.accept(message("shop"))
	}
	for name, tt := range map[string]struct {
		h   *harness
		raw []byte
	}{
		"old node, recovered snapshot":           {given.harness, first},
		"lagging old node, recovered snapshot":   {behind.harness, first},
		"recovered node, old snapshot":           {kept.harness, given.snapshot()},
		"separate recoveries, snapshot is ahead": {kept.harness, apart.snapshot()},
		"separate recoveries, snapshot lags":     {apart.harness, first},
	} {
		want := tt.h.sum()
		if err := tt.h.Restore(bytes.NewReader(tt.raw)); err == nil || !strings.Contains(err.Error(), "lineage 02") || tt.h.sum() != want {
			t.Errorf("%s: Restore = %v, want an error about the lineage and no change", name, err)
		}
	}
	want := kept.sum()
	if err := kept.Restore(bytes.NewReader(before)); err != nil || kept.sum() != want {
		t.Errorf("Restore returned %v for the node's own earlier snapshot, want nil and no change", err)
	}
	fresh := newHarness(t)
	if err := fresh.Restore(bytes.NewReader(first)); err != nil || fresh.Epoch() != 2 || fresh.Lineage() != (Lineage{2}) {
		t.Errorf("Restore on an empty node: epoch = %d, lineage = %s, error = %v; want the snapshot's values", fresh.Epoch(), fresh.Lineage(), err)
	}
}

func TestLostOutID(t *testing.T) {
	h := newRecoveryHarness(t)
	last := h.machine.meta.nextAttempt
	check := func(want map[string]bool) {
		t.Helper()
		for id, want := range want {
			if got, err := h.LostOutID(id); err != nil || got != want {
				t.Errorf("epoch %d: LostOutID(%s) = %t, want %t; error = %v", h.Epoch(), id, got, want, err)
			}
		}
	}
	known, next := fmt.Sprintf("blue-1-%x", last), fmt.Sprintf("blue-1-%x", last+1)
	check(map[string]bool{known: false, next: false})
	h.apply(&Recover{Leap: leap, DueAt: h.now})
	second := h.begin(h.accept(message("shop"))[0])
	if _, err := h.AttemptByOutID(fmt.Sprintf("blue-1-%x", uint64(second.ID))); !errors.Is(err, ErrNotFound) {
		t.Errorf("an OutId from before Recover matched an API call made after Recover: %v", err)
	}
	check(map[string]bool{
		known: false, next: true, "blue-1-" + fmt.Sprintf("%x", last+leap+9): true, "red" + next[4:]: false,
		second.OutID: false, fmt.Sprintf("blue-2-%x", uint64(second.ID)+1): false, "blue-3-1": false, "": false, "blue-1": false,
	})
	h.apply(&Recover{Leap: leap, DueAt: h.now})
	h.restart()
	check(map[string]bool{known: false, next: true, second.OutID: false, fmt.Sprintf("blue-2-%x", uint64(second.ID)+1): true})
}
