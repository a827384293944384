package delivery

import (
	"time"

	"smppbridge/smpp"
)

const (
	minWindow = 4
	// maxGrowth limits how far one response can raise the window, as a multiple of its place.
	maxGrowth = 4
	// maxQueueDelay is how long a deliver_sm should wait inside the client. A submit_sm_resp on the
	// same connection waits as long, and client libraries give up after two seconds.
	maxQueueDelay = time.Second
	// The window is lifted after this much silence, before and after a bind's first response. The
	// first value includes the time for which the session holds back the first deliver_sm. The
	// second value outlasts a client's usual pauses, but not the default response timeout.
	firstSilence = smpp.BindPause + time.Second
	laterSilence = 5 * time.Second
	// slowResponse is just below minWindow times maxQueueDelay. Slower responses leave no room for a
	// fifth place, so the window gets that place if they show no sign of a queue.
	slowResponse = 3500 * time.Millisecond
)

// A window limits a bind's deliver_sm in flight to the number that the client responds to within
// its baseline plus maxQueueDelay. The session enforces the upper limit, deliver_window.
// The zero value is the window of a new bind.
//
// The place of a deliver_sm is the number in flight when it was sent, including itself.
// Timeouts do not change the window, because some fast clients ignore a share of their receipts.
type window struct {
	size        int           // values below minWindow mean minWindow
	baseline    time.Duration // the response time without a queue
	alone       time.Duration // the response time of place 1, or 0 if a later response has queued
	responded   bool
	silentSince time.Time // the last response, or a later deliver_sm to the idle bind
}

// hasRoom reports whether another deliver_sm may be sent. A silent bind always has room, because
// some clients never respond, and others respond in batches.
func (w *window) hasRoom(inFlight int, now time.Time) bool {
	if inFlight < max(w.size, minWindow) {
		return true
	}
	silence := now.Sub(w.silentSince)
	if !w.responded {
		return silence > firstSilence
	}
	return silence > laterSilence
}

// noteSent records a deliver_sm.
func (w *window) noteSent(place int, now time.Time) {
	if place == 1 {
		w.silentSince = now
	}
}

// noteResponse adapts the window to the response time of a deliver_sm.
func (w *window) noteResponse(place int, took time.Duration, now time.Time) {
	// The first places hardly queue, so they show the client's current speed. If other places counted,
	// one fast response would make all responses of a slow, parallel client look late.
	hardlyQueued := place <= minWindow
	if !w.responded || hardlyQueued {
		w.baseline = took
	}
	w.responded = true
	w.silentSince = now
	if place == 1 {
		w.alone = took
	} else if took > w.alone+maxQueueDelay {
		w.alone = 0
	}

	target := w.baseline + maxQueueDelay
	capacity := int(time.Duration(place) * target / max(took, time.Millisecond))
	if took > target {
		w.size = capacity
		return
	}
	// From laterSilence on, one queued deliver_sm would exceed the default response timeout.
	isSlowButParallel := place == minWindow && w.alone > slowResponse && took < laterSilence
	if isSlowButParallel {
		capacity = place + 1
	}
	w.size = max(w.size, min(capacity, maxGrowth*place))
}
