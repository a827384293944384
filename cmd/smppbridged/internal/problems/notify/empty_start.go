package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

// A node cannot tell its first start from a start after the loss of its data, so the group hears of both.

// This record exists from the creation of a cluster until the group has heard of it. Its value is
// the URL of the manual's restore.
const createdSpace, createdKey = "notify-created", "pending"

// RecordCreation makes the leader post that the cluster is new, even after a restart.
func RecordCreation(ctx context.Context, c Cluster, restoreURL string) error {
	put := &store.Put{Items: []store.PutItem{{Space: createdSpace, Key: createdKey, Value: []byte(restoreURL)}}}
	if _, err := c.Propose(ctx, put); err != nil {
		return fmt.Errorf("record the creation of the cluster: %w", err)
	}
	return nil
}

// creation returns the paragraph about a new cluster, or "" if none is due.
func (t *term) creation() string {
	pending, isPending := t.opts.Store.Record(createdSpace, createdKey)
	if !isPending || t.creationPosted {
		return ""
	}
	return t.words.Text("notify.created", string(pending.Value))
}

// PostWaiting posts once that the node has no data and waits, unless isWaiting becomes false or ctx
// ends first. It needs neither o.Cluster nor o.Store.
func PostWaiting(ctx context.Context, o Options, restoreURL string, isWaiting func() bool) {
	words := languageOf(o.Config)
	text := heading(words, o.Node) + "\n\n" + words.Text("notify.waiting", restoreURL)
	round := cmp.Or(o.Every, defaultEvery)
	for pause := round; state.Sleep(ctx, pause) && isWaiting(); pause = retryAfter * round {
		err := post(ctx, o, text)
		if err == nil || ctx.Err() != nil {
			return
		}
		o.Log.WarnContext(ctx, "cannot notify the chat group", "err", err)
		if errors.As(err, new(uncertainError)) {
			return
		}
	}
}
