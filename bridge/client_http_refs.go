package bridge

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"smppbridge/bridge/feature/ref"
	"smppbridge/bridge/httpapi"
	"smppbridge/smpp"
	"smppbridge/store"
)

const (
	maxPerRef = 10_000 // messages with one ref that GET and DELETE handle
	// maxUnindexed limits how many messages one request reads because the journal lacks them.
	maxUnindexed = 500_000
)

var (
	errRefTooCommon = &httpapi.Error{Code: smpp.StatusInvNumDests, Message: "ref: more than 10,000 messages have it; use their ids"}
	errRefUnindexed = &httpapi.Error{Code: smpp.StatusSysErr, Message: "this node cannot search for a ref now, because its journal is behind, incomplete or off; try again, or use the id"}
)

// WithRef implements httpapi.Refs.
func (h httpMessages) WithRef(ctx context.Context, account, name string) ([]store.Number, error) {
	if err := h.state.CatchUp(ctx); err != nil {
		return nil, err
	}
	numbers, err := h.searchRef(ctx, account, name)
	if err != nil {
		return nil, err
	}
	// The journal has no ref of an erased number, so look at the whole lists.
	lists := map[store.Number]bool{}
	for _, n := range numbers {
		head, err := store.Head(h.state.Store, n)
		if err != nil {
			return nil, err
		}
		lists[head] = true
	}
	var found []storedMessage
	for _, head := range slices.Sorted(maps.Keys(lists)) {
		members, err := h.lookupGroup(head)
		if err != nil {
			return nil, err
		}
		found = append(found, slices.DeleteFunc(members, func(m storedMessage) bool { return m.Account != account || ref.FromEcho(m.Echo) != name })...)
	}
	// A failed message is of no interest once it was sent anew.
	newest := map[string]store.Number{}
	for i := range found {
		newest[found[i].Phone] = found[i].number
	}
	numbers = nil
	for i := range found {
		if m := &found[i]; m.number == newest[m.Phone] || m.status.State != store.StateFinal {
			numbers = append(numbers, m.number)
		}
	}
	return numbers, nil
}

// searchRef asks the journal, and reads the state for the periods that the journal lacks. These
// are normally the last seconds, so a search never waits for the journal's import.
func (h httpMessages) searchRef(ctx context.Context, account, name string) (numbers []store.Number, err error) {
	s, unsearched := h.state.Store, [][2]time.Time{{time.UnixMilli(0), time.UnixMilli(math.MaxInt64)}}
	_, oldest, err := store.FirstSince(s, 0)
	if err == nil && oldest != 0 && h.journal != nil {
		numbers, unsearched, err = h.journal.WithRef(ctx, account, name, time.UnixMilli(oldest), maxPerRef+1)
	}
	if err != nil {
		return nil, err
	}
	read := 0
	scan := store.MessageScan{Match: func(owner, _, got []byte) bool {
		read++
		return string(got) == name && string(owner) == account
	}}
	for _, period := range unsearched {
		first, _, firstErr := store.FirstSince(s, period[0].UnixMilli())
		end, _, endErr := store.FirstSince(s, period[1].UnixMilli())
		if err := errors.Join(firstErr, endErr); err != nil {
			return nil, err
		}
		scan.From = max(scan.From, first)
		for more := true; more && scan.From < end; {
			var found []store.Number
			if found, more, err = scan.Next(s); err != nil {
				return nil, err
			}
			if numbers = append(numbers, found...); more && read > h.maxScan || ctx.Err() != nil {
				return nil, errRefUnindexed
			}
		}
	}
	slices.Sort(numbers)
	if numbers = slices.Compact(numbers); len(numbers) > maxPerRef {
		return nil, errRefTooCommon
	}
	return numbers, nil
}

// Read implements httpapi.Refs.
func (h httpMessages) Read(ctx context.Context, numbers []store.Number) ([]httpapi.Message, error) {
	if err := h.state.CatchUp(ctx); err != nil {
		return nil, err
	}
	var found []storedMessage
	var ids []string
	for _, n := range numbers {
		m, err := h.lookup(n)
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		head, headErr := store.Head(h.state.Store, n)
		if err := errors.Join(err, headErr); err != nil {
			return nil, err
		}
		found, ids = append(found, m), append(ids, m.Shape.Spell(head))
	}
	list, err := h.describe(ctx, found)
	for i := range list {
		list[i].ID = ids[i]
	}
	return list, err
}
