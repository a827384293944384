package delivery

import (
	"testing"
	"time"
)

func TestIdleMailboxNoticesLostContact(t *testing.T) {
	idleSince := time.Unix(1000, 0)
	now := idleSince.Add(time.Hour)
	for name, tt := range map[string]struct {
		period *contactPeriod
		want   time.Time
	}{
		"no contact yet": {nil, idleSince},
		"uninterrupted":  {&contactPeriod{idleSince.Add(-time.Minute), now}, now},
		"interrupted":    {&contactPeriod{idleSince.Add(2 * maxContactGap), now}, idleSince},
		"older period":   {&contactPeriod{idleSince.Add(-time.Minute), idleSince.Add(-time.Second)}, idleSince},
	} {
		o := ownership{lastContact: idleSince}
		if o.extendContact(tt.period); !o.lastContact.Equal(tt.want) {
			t.Errorf("%s: last contact = %v, want %v", name, o.lastContact, tt.want)
		}
	}
}

func TestMailboxWithPendingWorkIsNotIdle(t *testing.T) {
	c, _ := newCourier(t)
	for name, change := range map[string]func(*mailbox){
		"an entry":                 func(m *mailbox) { m.known[1] = &pending{} },
		"a handover":               func(m *mailbox) { m.ownership.handovers = []*pendingHandover{{}} },
		"a suspension":             func(m *mailbox) { m.suspendedUntil = time.Now() },
		"no ownership":             func(m *mailbox) { m.ownership.leave() },
		"an unresponsive receiver": func(m *mailbox) { m.receivers.all[0].silent = maxTimeouts },
	} {
		m := newMailbox(c, "any")
		m.receivers.add(nil)
		m.ownership.phase = owning
		if !c.isIdle(m) {
			t.Fatal("isIdle = false for a mailbox without work, want true")
		}
		if change(m); c.isIdle(m) {
			t.Errorf("isIdle = true for a mailbox with %s, want false", name)
		}
	}
}

func TestMailboxWithoutAReceiverIsIdle(t *testing.T) {
	c, _ := newCourier(t)
	if !c.isIdle(newMailbox(c, "any")) {
		t.Error("isIdle = false, want true")
	}
}
