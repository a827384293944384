package bridgetest

import (
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// TestPartsOverNodes submits the parts of a long message on different nodes. They must become
// one SMS. Each part gets its own response and receipt.
func TestPartsOverNodes(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		receiver := f.at(3).bind("any", smpp.Receiver)
		var parts []store.Number
		for i, text := range []string{"one ", "two ", "three"} {
			parts = append(parts, f.at(i+1).bind("any", smpp.Transmitter).accepted("", raw(0, text), udh8(7, 3, uint8(i+1))))
		}
		pass(time.Second)
		f.sentOnce(t, `{"content":"one two three"}`)
		f.at(2).report(f.at(2).status(parts[0]).Whole)
		got := map[string]bool{}
		for range parts {
			got[receiver.take(smpp.StatusOK).MessageID] = true
		}
		for _, n := range parts {
			if !got[n.String()] {
				t.Errorf("no receipt for part %s", n)
			}
		}
		pass(time.Second)
		wantValue(t, "receipts in the outbox", f.book.Figures().Outbox, 0)
	})
}

// sentOnce checks that the provider's API got exactly one request for each element of params,
// in order.
func (f *fleet) sentOnce(t *testing.T, params ...string) {
	t.Helper()
	calls := f.api.called()
	if len(calls) != len(params) {
		t.Errorf("API calls = %d, want %d", len(calls), len(params))
	}
	for i := range min(len(calls), len(params)) {
		if got := calls[i].Recipients[0].Params; got != params[i] {
			t.Errorf("parameters of call %d = %s, want %s", i+1, got, params[i])
		}
	}
}

// TestOneReceiptForPartsOverNodes submits the parts of a long message on different nodes. With
// the policy setting "parts: last", the ESME gets only one receipt. That receipt must have the
// message_id of the last part.
func TestOneReceiptForPartsOverNodes(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		receiver := f.at(1).bind("last", smpp.Receiver)
		first := f.at(2).bind("last", smpp.Transmitter).accepted("", raw(0, "one "), udh8(7, 2, 1))
		last := f.at(3).bind("last", smpp.Transmitter).accepted("", raw(0, "two"), udh8(7, 2, 2))
		pass(time.Second)
		f.at(3).report(f.at(3).status(first).Whole)
		if got := receiver.take(smpp.StatusOK).MessageID; got != last.String() {
			t.Errorf("receipt's message_id = %s, want the last part %s", got, last)
		}
		pass(time.Second)
		if got := f.book.Figures().Outbox; got != 0 {
			t.Errorf("%d receipts are left, want none", got)
		}
	})
}

// TestPartRepeatedOnAnotherNode kills a node after it has stored the first part, but before it
// responds. The ESME submits all parts again on another node. These parts form a new message,
// which is sent once. The original first part stays in the store as an incomplete message.
func TestPartRepeatedOnAnotherNode(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		e := f.at(2).bind("any", smpp.Transmitter)
		f.decide(func(_ *member, c store.Command) fate {
			if _, ok := c.(*store.Accept); ok {
				return hidden // the part is accepted, but the result is lost
			}
			return applied
		})
		e.submit("", raw(0, "one "), udh8(7, 2, 1))
		pass(10 * time.Millisecond)
		f.at(2).crash()
		f.decide(nil)
		again := f.at(3).bind("any", smpp.Transmitter)
		one := again.accepted("", raw(0, "one "), udh8(7, 2, 1))
		two := again.accepted("", raw(0, "two"), udh8(7, 2, 2))
		pass(time.Second)
		f.sentOnce(t, `{"content":"one two"}`)
		if whole := f.at(3).status(one).Whole; whole == 0 || whole != f.at(3).status(two).Whole {
			t.Errorf("parts %s and %s do not belong to the same message", one, two)
		}
		if _, st, err := f.book.Lookup(1); err != nil || st.State != store.StatePart {
			t.Errorf("state of the original first part = %v, error = %v; want StatePart", st.State, err)
		}
	})
}
