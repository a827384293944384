package bridgetest

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// bindWithReferences returns a client that has begun a concatenated message with each reference.
func (r *rig) bindWithReferences(refs ...uint8) *esme {
	e := r.bind("any", smpp.Transmitter)
	for _, ref := range refs {
		e.accepted("w1", udh8(ref, 3, 1))
	}
	return e
}

func TestLatePartNeedsVaryingReferences(t *testing.T) {
	for _, tt := range []struct {
		name    string
		earlier []uint8
		want    string
	}{
		{"four references", []uint8{1, 2, 3}, "a1a2"},
		{"three references", []uint8{1, 2}, ""},
		{"a fixed reference", []uint8{7, 7, 7, 7}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				e := r.bindWithReferences(tt.earlier...)
				e.accepted("a1", udh8(7, 2, 1))
				r.skip(4 * time.Minute)
				e.accepted("a2", udh8(7, 2, 2))
				if got := strings.Join(r.sentContents(), " "); got != tt.want {
					t.Errorf("sent %q, want %q", got, tt.want)
				}
			})
		})
	}
}

// crossUnbind moves the clients, and submits part 2 just after the unbind. The session holds that part.
func (r *rig) crossUnbind(e *esme) {
	r.server.MoveClients(true)
	e.Expect(smpp.UnbindID)
	e.submit("a2", udh8(7, 3, 2))
	e.Expect(smpp.EnquireLinkID)
	pass(10 * time.Millisecond)
}

// failAccepts gives the Accept commands a fate until a time, and counts the parts that are committed later.
func (r *rig) failAccepts(failure fate, until time.Time) (committed *atomic.Int32) {
	committed = new(atomic.Int32)
	r.node.Decide(func(cmd store.Command) fate {
		accept, isAccept := cmd.(*store.Accept)
		if !isAccept {
			return applied
		}
		if time.Now().Before(until) {
			return failure
		}
		committed.Add(int32(len(accept.Messages)))
		return applied
	})
	return committed
}

func TestMoveReportsOnlyFlaggedParts(t *testing.T) {
	for _, tt := range []struct {
		name    string
		earlier []uint8
		want    int32
	}{
		{"four references", []uint8{1, 2, 3, 7}, 1},
		{"a fixed reference", []uint8{7, 7, 7, 7}, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				e := r.bindWithReferences(tt.earlier...)
				reports := r.failAccepts(applied, time.Time{})
				r.crossUnbind(e)
				if got := reports.Load(); got != tt.want {
					t.Errorf("committed reports = %d, want %d", got, tt.want)
				}
			})
		})
	}
}

// Each case lets the commits fail until some time after the stop has begun.
func TestStopCommitsTheLastReports(t *testing.T) {
	for _, tt := range []struct {
		name       string
		failure    fate
		beforeStop time.Duration
		afterStop  time.Duration
		want       int32
	}{
		{"the commit is in progress", refused, 0, time.Second, 2},
		{"an earlier commit has failed", refused, 30 * time.Second, time.Second, 2},
		{"the outcome of an earlier commit is unknown", lost, 30 * time.Second, 0, 2},
		{"no quorum", refused, 0, time.Hour, 0},
		{"no quorum after a failed commit", lost, 30 * time.Second, time.Hour, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				e := r.bindWithReferences(1, 2, 3, 7)
				stopAt := time.Now().Add(2*time.Second + tt.beforeStop)
				reports := r.failAccepts(tt.failure, stopAt.Add(tt.afterStop))
				r.crossUnbind(e)
				e.submit("a3", udh8(7, 3, 3)) // Its report is queued behind that of part 2.
				pass(10 * time.Millisecond)
				e.Close()
				pass(time.Until(stopAt))
				r.stopRun()
				if got := reports.Load(); got != tt.want {
					t.Errorf("committed reports = %d, want %d", got, tt.want)
				}
				if took := time.Since(stopAt); took > 2*time.Second {
					t.Errorf("the stop took %v of fake time, want at most 2s", took)
				}
			})
		})
	}
}

func TestStopDropsTheReportsOfAFixedReference(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bindWithReferences(7, 7, 7, 7)
		e.submitStep("a2?", udh8(7, 3, 2))
		reports := r.failAccepts(applied, time.Time{})
		r.stopRun()
		if got := reports.Load(); got != 0 {
			t.Errorf("committed reports = %d, want 0", got)
		}
	})
}
