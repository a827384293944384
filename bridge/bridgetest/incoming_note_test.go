package bridgetest

import (
	"fmt"
	"sync/atomic"
	"testing"

	"smppbridge/bridge"
	"smppbridge/bridge/delivery"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// The export of replies lists the notes, so each reply needs exactly one.
func TestReplyIsNotedOnceWhateverItsFirstCommitDoes(t *testing.T) {
	for _, what := range []fate{applied, refused, lost, hidden} {
		t.Run(fmt.Sprint(what), func(t *testing.T) {
			var notes atomic.Int32
			inRig(t, func(t *testing.T, r *rig) {
				reply := []provider.IncomingMessage{up("1")}
				r.node.Decide(first[*store.Incoming](what, 1))
				wantValue(t, "error", r.Incoming(t.Context(), reply), nil)
				r.node.Decide(first[*store.Incoming](refused, 1))
				wantValue(t, "error of the provider's repeat", r.Incoming(t.Context(), reply), nil)
				wantValue(t, "notes", notes.Load(), 1)
			}, func(c *bridge.Config) {
				c.OnReply = func(delivery.ReplyNote) { notes.Add(1) }
			})
		})
	}
}
