package node

import (
	"sync"
	"time"

	"smppbridge/configs"
	"smppbridge/store"
)

// noteReplies is the callback for store.ReportReplies.
func (n *Node) noteReplies(b *store.ReplyBatch) {
	hasSteps := len(b.Steps) > 0
	if hasSteps && b.Policy != nil {
		n.textLimits.load(*b.Policy)
	}
	if err := n.replies.Append(b); err != nil && hasSteps {
		n.log.Error("this node's record of replies gets a gap", "err", err)
	}
}

// textRetention returns how long the text of an account's reply may stay. A reply without an account
// keeps none, because it may be meant for one with "keep_texts: false".
func (n *Node) textRetention(account string) time.Duration {
	return min(n.opts.Retention.Std(), n.textLimits.load(n.Store.Policy())[account])
}

// textLimits reads the stored policy, because the store applies replies before the bridge has loaded one.
type textLimits struct {
	mu        sync.Mutex // guards the other fields
	version   uint64
	byAccount map[string]time.Duration
}

// load returns the limits of the newest policy that it has been given, and could parse.
func (l *textLimits) load(stored store.Policy) map[string]time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if stored.Version <= l.version {
		return l.byAccount
	}
	l.version = stored.Version
	if doc, err := configs.ParseStoredPolicy("policy", stored.Doc); err == nil { // The bridge reports the error.
		l.byAccount = map[string]time.Duration{}
		for _, a := range doc.Accounts {
			if a.KeepTexts == nil || *a.KeepTexts {
				l.byAccount[a.SystemID] = a.Incoming.Keep.Std()
			}
		}
	}
	return l.byAccount
}
