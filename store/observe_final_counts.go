package store

// A FinalCount counts finished messages that have the same account, template and result. A long
// message counts once, even if some of its parts never arrived.
type FinalCount struct {
	Account string
	// Template is the TemplateCode. It is empty for a long message that ended before its first
	// API call, or that has outlived the record of that call.
	Template string
	Ending   Ending
	Err      string
	Count    int
	Answered bool   // the result comes with a code of the provider
	Joined   bool   // the messages came in parts
	Code     string // the provider's code; see errcode.Cause
}

// finalsObserver holds the arguments of ObserveFinals.
type finalsObserver struct {
	node    string
	observe func(FinalCount)
}

// ObserveFinals registers a callback for the messages that become final while the given node is
// the leader. This period runs from the node's Lead command to the next Lead command in the
// log. If each node passes its own name, no message is observed twice in a cluster. If the
// leader crashes, the last messages of its period may not be observed at all.
//
// The callback runs during Commit. It must be quick and must not change the store. It replaces
// any earlier callback.
func ObserveFinals(s *Store, node string, observe func(FinalCount)) {
	s.turn.Lock()
	defer s.turn.Unlock()
	s.finals = finalsObserver{node, observe}
}

// countFinal counts a message that has reached a final state, for the callback of
// ObserveFinals. It does not change the replicated state.
func (t *txn) countFinal(raw []byte, last AttemptID, e *end) {
	if !t.observed {
		return
	}
	d := decoder{b: raw}
	v := d.view()
	d.skipToTemplate(v.flags)
	template := d.octets(maxString)
	// A long message is stored without a template, so use the template of the message's last
	// API call. That record may be purged if the message has waited for its second SMS.
	if len(template) == 0 && last != 0 && t.get(bktAttempts, key8(uint64(last))) != nil {
		template = []byte(t.attemptHead(last).template)
	}
	answered, joined := e.code != "", v.flags&hasParts != 0
	// Consecutive messages usually have the same result, so try to reuse the last FinalCount.
	if n := len(t.finals); n > 0 {
		f := &t.finals[n-1]
		sameResult := f.Ending == e.ending && f.Err == e.err && f.Code == e.code
		if f.Account == string(v.account) && f.Template == string(template) && f.Joined == joined && sameResult {
			f.Count++
			return
		}
	}
	t.finals = append(t.finals, FinalCount{
		Account: string(v.account), Template: string(template), Ending: e.ending, Err: e.err, Code: e.code,
		Count: 1, Answered: answered, Joined: joined,
	})
}
