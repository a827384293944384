package delivery

import (
	"strings"
	"testing"
	"time"

	"smppbridge/store"
)

// queueReply adds a reply from upPhone to the outbox of the account "any".
func (r *rig) queueReply(text string) {
	r.apply(&store.Incoming{Items: []store.IncomingItem{{Account: "any", Source: store.Address{Addr: upPhone}, Text: text}}})
}

// The node has skipped the first reply as another node's. It has now taken over, but a long outbox postpones the reread.
func TestReplyWaitsForAPostponedReread(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const postponed = 3 * time.Second
		c := r.bindChoosy("any", incomingKind)
		pass(time.Second)
		r.withMailbox("any", func(m *mailbox) {
			m.reading = readPosition{cursor: 1, began: time.Now(), readCount: int(postponed / rereadDelay)}
			m.rereadOutbox = true
		})
		r.queueReply("first")
		r.queueReply("second")
		pass(2 * postponed)
		if got, want := strings.Join(c.got(), " "), "first second"; got != want {
			t.Errorf("replies = %q, want %q", got, want)
		}
	})
}

func TestFullMailboxReadsNoReplyAheadOfASkippedOne(t *testing.T) {
	inStoppedRig(t, "the first reply finds no room", func(t *testing.T, r *rig) {
		m := newMailbox(r.Courier, "any")
		m.ownership.update([]store.Bind{{Node: r.node.ID, Receives: true}})
		m.ownership.phase = owning
		for range mailboxCapacity {
			m.hold(new(pending))
		}
		r.queueReply("first")
		m.readAhead()

		m.inFlight = len(m.held)
		m.held = nil
		r.queueReply("second")
		m.readAhead()

		m.inFlight = 0
		m.readOutbox(t.Context())
		var loaded []string
		for _, p := range m.held {
			loaded = append(loaded, p.Text)
		}
		if got, want := strings.Join(loaded, " "), "first second"; got != want {
			t.Errorf("replies were loaded as %q, want %q", got, want)
		}
	})
}
