package bridgetest

import (
	"fmt"
	"sync/atomic"
	"testing"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// onReplyStep passes each step of a reply to note, as a node does to its record of replies.
func (r *rig) onReplyStep(note func(store.ReplyStep)) {
	store.ReportSteps(r.node.Store, false, func(*store.StepBatch) error { return nil })
	store.ReportReplies(r.node.Store, func(b *store.ReplyBatch) {
		for _, step := range b.Steps {
			note(step)
		}
	})
}

// The export of replies lists the notes, so each reply needs exactly one.
func TestReplyIsNotedOnceWhateverItsFirstCommitDoes(t *testing.T) {
	for _, what := range []fate{applied, refused, lost, hidden} {
		t.Run(fmt.Sprint(what), func(t *testing.T) {
			var notes atomic.Int32
			inRig(t, func(t *testing.T, r *rig) {
				r.onReplyStep(func(store.ReplyStep) { notes.Add(1) })
				reply := []provider.IncomingMessage{up("1")}
				r.node.Decide(first[*store.Incoming](what, 1))
				wantValue(t, "error", r.Incoming(t.Context(), reply), nil)
				r.node.Decide(first[*store.Incoming](refused, 1))
				wantValue(t, "error of the provider's repeat", r.Incoming(t.Context(), reply), nil)
				wantValue(t, "notes", notes.Load(), 1)
			})
		})
	}
}
