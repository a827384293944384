package policychange

import (
	"context"
	"errors"
	"time"

	"smppbridge/cmd/internal/policytext"
)

const retryEvery = 30 * time.Second

// A refusedFile is a followed file that the checks have refused. A node without policy.watch retries this
// content, because the file may since have got edits that nobody has asked it to load.
type refusedFile struct {
	doc  []byte
	base uint64 // the version that it would have replaced
}

// isRefusal reports whether the checks have refused a valid file, which may pass later.
func isRefusal(err error) bool {
	return errors.Is(err, errWaiting) || errors.Is(err, errNewKey) || errors.Is(err, errHeld) || errors.Is(err, errTemplates)
}

func (f *Follower) retryLater(doc []byte, base uint64) {
	f.refused = refusedFile{doc, base}
	f.Blocked.Set(1)
}

// retry applies the refused file, or notes that an operator has applied it.
func (f *Follower) retry(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, applyWithin)
	defer cancel()
	switch cur := f.Store.Policy(); {
	case f.refused.doc == nil:
		return
	case policytext.Same(cur.Doc, f.refused.doc):
		f.markHandled(f.refused.doc, cur.Version)
	case cur.Version != f.refused.base: // The file would undo a later change.
		return
	default:
		if err := f.replace(ctx, cur, f.refused.doc); err != nil {
			return // The first refusal is in the log.
		}
	}
	f.refused = refusedFile{}
	f.Blocked.Set(0)
}
