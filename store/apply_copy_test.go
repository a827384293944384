package store

import "testing"

func TestOnlyOneCopyIsAccepted(t *testing.T) {
	h := newest(t)
	m := Message{Account: "shop", Text: "hello"}
	m.Resends = h.accept(m)[0]
	if it := h.item(m); it.Code != AcceptDuplicate {
		t.Errorf("got %+v for resending an unfinished message, want AcceptDuplicate", it)
	}
	h.apply(&Close{Items: []CloseItem{{Number: m.Resends, Revision: 1, Ending: EndRejected}}})
	items := h.items(m, m, Message{Account: "shop", Resends: 99})
	if items[0].Code != AcceptOK || items[1].Code != AcceptDuplicate || items[2].Code != AcceptDuplicate {
		t.Fatalf("got %+v for two resends and one of a purged message, want AcceptOK and then AcceptDuplicate", items)
	}
	h.apply(&Close{Items: []CloseItem{{Number: items[0].Number, Revision: 1, Ending: EndRejected}}})
	h.restart()
	if it := h.item(m); it.Code != AcceptDuplicate {
		t.Errorf("got %+v for another resend after the first copy failed, want AcceptDuplicate", it)
	}
}

func TestRedeliverIsSafeToRepeat(t *testing.T) {
	h := newest(t)
	n := h.accept(Message{Account: "shop", Wants: WantsFailure})[0]
	h.apply(&Close{Items: []CloseItem{{Number: n, Revision: 1, Ending: EndRejected}}})
	c := &Redeliver{Items: []RedeliverItem{{n, h.status(n).Receipt}, {n + 1, 1}}}
	// In round 0, the original receipt is still queued. In round 1, the Redeliver command
	// queues the receipt again. In round 2, the repeated command has no effect.
	for i, want := range []int{1, 1, 0} {
		if h.apply(c); len(h.outbox("shop")) != want {
			t.Errorf("Redeliver %d: receipts in the outbox = %d, want %d", i, len(h.outbox("shop")), want)
		}
		h.apply(&Delivered{brief: true, Account: "shop", Seqs: []uint64{h.status(n).Receipt}})
	}
}
