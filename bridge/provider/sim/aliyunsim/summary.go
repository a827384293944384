package aliyunsim

import (
	"hash/maphash"
	"slices"
)

// maxRepeats limits the length of Summary.Repeats.
const maxRepeats = 100

// A Repeat is a text that was sent to the same phone number more than once.
type Repeat struct {
	Phone string  `json:"phone"`
	Seqs  []int64 `json:"seqs"` // Entry.Seq of each copy
}

// A Summary holds the totals of the ledger, which is the simulator's list of sent messages.
type Summary struct {
	Messages int            `json:"messages"`
	Calls    int            `json:"calls"`
	Dropped  int64          `json:"dropped"` // entries removed by LedgerLimit or a reset
	States   map[string]int `json:"states"`
	Accounts map[string]int `json:"accounts"`
	// RepeatedOutIDs counts the OutIds that occur in more than one executed API call. An OutId
	// is the client's own id for a call.
	RepeatedOutIDs int `json:"repeated_out_ids"`
	// Repeated is the number of texts that were sent to the same phone number more than once.
	// Extra is the number of duplicates. For example, a text that was sent three times adds 1
	// to Repeated and 2 to Extra.
	Repeated int `json:"repeated"`
	Extra    int `json:"extra"`
	// Repeats lists the first 100 repeated texts in ledger order.
	Repeats []Repeat `json:"repeats,omitempty"`
}

// duplicateKey identifies a message by its phone number and a hash of its final text. The form
// of the API request therefore does not affect the detection of duplicates.
type duplicateKey struct {
	phone phone
	text  uint64
}

// A tally accumulates a Summary.
type tally struct {
	Summary
	seed    maphash.Seed
	first   map[duplicateKey]int64
	repeats map[duplicateKey][]int64
	calls   map[int64]struct{}
	outIDs  map[string]int // number of calls per OutId
}

// summary computes a Summary of the whole ledger.
func (l *ledger) summary() Summary {
	t := &tally{
		Summary: Summary{States: map[string]int{}, Accounts: map[string]int{}},
		seed:    maphash.MakeSeed(),
		first:   map[duplicateKey]int64{},
		repeats: map[duplicateKey][]int64{},
		calls:   map[int64]struct{}{},
		outIDs:  map[string]int{},
	}
	l.mu.Lock()
	t.Dropped = l.first - 1
	l.mu.Unlock()
	l.each(t.count)
	return t.finish()
}

func (t *tally) count(seq int64, r *record) {
	t.Messages++
	t.States[r.state.String()]++
	t.Accounts[r.account.Name]++
	k := duplicateKey{r.phone, maphash.String(t.seed, r.text())}
	if first, ok := t.first[k]; !ok {
		t.first[k] = seq
	} else if t.repeats[k] == nil {
		t.repeats[k] = []int64{first, seq}
	} else {
		t.repeats[k] = append(t.repeats[k], seq)
	}
	if _, ok := t.calls[r.biz]; ok {
		return
	}
	t.calls[r.biz] = struct{}{}
	if r.outID != "" {
		t.outIDs[r.outID]++
	}
}

func (t *tally) finish() Summary {
	t.Calls = len(t.calls)
	for _, n := range t.outIDs {
		if n > 1 {
			t.RepeatedOutIDs++
		}
	}
	for k, seqs := range t.repeats {
		t.Repeated++
		t.Extra += len(seqs) - 1
		t.Repeats = append(t.Repeats, Repeat{k.phone.String(), seqs})
	}
	slices.SortFunc(t.Repeats, func(a, b Repeat) int { return int(a.Seqs[0] - b.Seqs[0]) })
	t.Repeats = t.Repeats[:min(len(t.Repeats), maxRepeats)]
	return t.Summary
}
