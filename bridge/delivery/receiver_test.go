package delivery

import (
	"slices"
	"testing"
	"time"

	"smppbridge/smpp"
)

// newReceiver binds an ESME that accepts everything. It returns a receiver for a mailbox of the
// test. Binds with the same system_type belong to one client.
func (r *rig) newReceiver(systemType string) *receiver {
	r.t.Helper()
	conn, frames := r.bind(&smpp.Bind{Type: smpp.Receiver, SystemID: "any", Password: rigPassword, SystemType: systemType, InterfaceVersion: 0x34})
	e := &esme{t: r.t, conn: conn, heard: make(map[string]int)}
	go e.read(frames) // The goroutine ends when the connection closes.
	return r.newestReceiver()
}

func (r *rig) newestReceiver() *receiver {
	pass(0)
	var newest receiver
	for _, s := range r.sessions.All() {
		if newest.Session == nil || s.ID() > newest.ID() {
			newest.Session = s
		}
	}
	return &newest
}

func TestOfferChoosesAReceiver(t *testing.T) {
	// A bind is "shop" if it belongs to the client that has submitted the message.
	type bind struct {
		client               string
		full, silent, closed bool
	}
	const nobody = -1
	for _, tt := range []struct {
		name  string
		binds []bind
		want  int // index of the bind that gets the receipt
	}{
		{"the client is full", []bind{{client: "shop", full: true}, {}}, nobody},
		{"the client is full and silent", []bind{{client: "shop", full: true, silent: true}, {}}, 1},
		{"the client's bind has closed", []bind{{client: "shop", closed: true}, {}}, 1},
		{"one bind of the client is full, and one has closed", []bind{{}, {client: "shop", full: true}, {client: "shop", closed: true}}, nobody},
		{"only a silent bind has room", []bind{{full: true}, {silent: true}}, 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				m := newMailbox(r.Courier, "any")
				m.toSubmitter, m.round = true, 1
				p := &pending{Receipt: failed()}
				p.submitter = submitter{lookedUp: true, known: true, client: r.newReceiver("shop").Client}
				var receivers []*receiver
				for _, b := range tt.binds {
					to := r.newReceiver(b.client)
					if b.full {
						to.fullIn = m.round
					}
					if b.silent {
						to.silent = maxTimeouts
					}
					if b.closed {
						to.Close(smpp.ErrClosed)
						pass(time.Second)
					}
					receivers = append(receivers, to)
				}
				m.offer(receivers, r.forms("any"), p)
				got := slices.IndexFunc(receivers, func(to *receiver) bool { return to.inFlight > 0 })
				if got != tt.want {
					t.Errorf("bind %d got the receipt, want bind %d", got, tt.want)
				}
			})
		})
	}
}
