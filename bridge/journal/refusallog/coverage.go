package refusallog

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"

	"smppbridge/store"
)

// These are the causes for which a search may lack replies. The admin API shows them.
const (
	GapBeforeRecord = "before_record" // the node was upgraded, is new, or has lost the file
	GapInterrupted  = "interrupted"   // by a power cut, a snapshot, or a Pending that failed
	GapDropped      = "dropped"       // see Loss
	GapRestored     = "restored"      // from a backup
	GapExpired      = "expired"       // the period begins before the retention
	GapUncommitted  = "uncommitted"   // an acknowledged push may still be in a spool
	GapUnreadable   = "unreadable"    // no node that is up to date can read its file
)

// A Span is the period, in Unix ms, for which a node has the notes of all replies.
type Span struct {
	Node      string `json:"node"`
	Since     int64  `json:"since"`
	Until     int64  `json:"until"`   // the store's clock
	Cause     string `json:"cause"`   // why it does not begin earlier
	IsSpooled bool   `json:"spooled"` // an acknowledged push of replies waits for its commit
}

// ownSpan imports all committed replies, and returns the period that they cover. The caller holds fileMu.
func (l *Log) ownSpan() (*Span, error) {
	// A push leaves the spool after its commit, so read the spool first.
	own := &Span{Node: l.opts.Nodes.Self, IsSpooled: l.opts.HasSpooled(), Until: l.opts.Store.Clock()}
	lastSeq := store.LastSeq(l.opts.Store)
	err := l.opts.Replies.drain(true, l.importReplies)
	if err == nil && l.file.progress.lastSeq < int64(lastSeq) { // No later batch has ended this gap yet.
		end, _ := json.Marshal(store.ReplyBatch{From: lastSeq, To: lastSeq, Begun: max(l.opts.Now().UnixMilli(), own.Until+1)})
		err = l.importReplies(end)
	}
	own.Since, own.Cause = l.file.progress.exactSince, l.file.progress.cause
	return own, err
}

// joinSpans returns the longest span of a node that has reached the store's time now, and the
// span of all nodes together.
func joinSpans(items []item, now int64) (best, all Span) {
	var spans []Span
	for _, it := range items {
		if it.Span != nil {
			spans = append(spans, *it.Span)
		}
	}
	// The pages of a search must agree on the best node, so its name breaks a tie.
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Or(cmp.Compare(b.Since, a.Since), cmp.Compare(b.Node, a.Node)) })
	best = Span{Since: math.MaxInt64, Cause: GapUnreadable}
	all = best
	for _, s := range spans {
		if s.Until >= now {
			best = s
		}
		if s.Until >= min(now, all.Since) {
			all.Since, all.Cause = s.Since, s.Cause
		}
		all.IsSpooled = all.IsSpooled || s.IsSpooled
	}
	return best, all
}

// merge takes in another node's copy of a note. A node that lags may not know that the reply was passed on.
func (it *item) merge(other item) {
	isOfBest := it.isOfBest || other.isOfBest
	if other.Entry.Seq > it.Entry.Seq {
		*it = other
	}
	it.isOfBest = isOfBest
}

// queuedAt returns when the reply entered its account's outbox.
func (it *item) queuedAt() int64 { return max(it.Record.At.UnixMilli(), it.Entry.PassedAt) }

// isOutdated reports whether a better note replaces this one. The arguments are the results of joinSpans.
// A node that has missed an arrival or a passing on has notes that the best node lacks.
func (it *item) isOutdated(best, all Span) bool {
	at := it.queuedAt()
	if it.Entry.Place == 0 { // During an upgrade, a node of 0.28.0 notes an arrival too.
		return it.Record.Reason == ReasonReply && it.Record.Status == "" && at >= all.Since
	}
	isApplied := at < best.Until || it.Entry.PassedAt == best.Until // An arrival in that millisecond can be in a later commit.
	return !it.isOfBest && best.Since <= at && isApplied
}
