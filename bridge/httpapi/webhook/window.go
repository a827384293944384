package webhook

import "time"

const (
	firstWindow = 4 // concurrent POSTs to a receiver whose speed is unknown
	maxGrowth   = 4 // an answer allows at most this many times the POSTs that ran with it
	// stallTime is the shortest time without an answer after which new events get more places.
	stallTime = time.Second
	// idleTime is the time without a POST after which the window starts small again.
	idleTime = time.Minute
)

// A window limits the concurrent POSTs to one receiver. A receiver that handles one request at a
// time queues the others. If they time out there, it still handles them, and gets them again. So
// the window admits only as many POSTs as the receiver has shown that it can answer in time.
type window struct {
	size    int
	answers int           // counts the answers with 2xx
	stalled int           // a higher limit for new events, while no POST ends
	movedAt time.Time     // when a POST last began or ended
	fastest time.Duration // the answer time without a queue; 0 = unknown
	latest  time.Duration // the latest answer time; 0 = unknown
}

// A ticket holds the state of the window at the start of a POST.
type ticket struct {
	running int // including that POST
	answers int
}

// answered adapts the size to a 2xx.
func (w *window) answered(t ticket, took time.Duration) {
	w.answers++
	w.latest = max(took, time.Microsecond)
	if t.running == 1 || w.fastest == 0 || w.latest < w.fastest {
		w.fastest = w.latest
	}
	// A queue may use half of the time that remains until the timeout. The answers during this
	// POST show how many fit into that time.
	goal, n := (w.fastest+postTimeout)/2, w.answers-t.answers
	fits := int(min(time.Duration(n)*goal/w.latest, time.Duration(t.running*maxGrowth)))
	switch {
	case w.latest > goal:
		w.size = max(min(w.size, fits), w.size/2, 1)
	case w.latest < w.fastest*5/4: // no sign of a queue, even if the receiver is slow
		w.size = max(w.size, fits, n+1)
	default:
		w.size = max(w.size, fits)
	}
}

// widen gives new events more places if no POST has moved for a while, because the running events
// may be ones that the receiver never answers. It returns the time of the next step.
func (w *window) widen(running int, now time.Time) time.Time {
	wait := max(stallTime, 2*w.latest)
	if now.Sub(w.movedAt) >= wait {
		step := running / 4
		if w.latest > 0 && w.latest < stallTime/10 { // A fast receiver can bear more.
			step = running
		}
		w.stalled, w.movedAt = running+max(step, 1), now
	}
	return w.movedAt.Add(wait)
}
