package smpptrace

import (
	"bytes"
	"errors"
	"sync"
	"sync/atomic"

	"smppbridge/smpp"
)

// A Filter selects the PDUs to trace. SystemID selects all PDUs of one account. Number selects
// the requests that contain this phone number, and their responses. If both fields are set,
// both must match.
type Filter struct {
	SystemID string
	Number   string // phone number, with or without country code and separators
}

// minNumberDigits is the minimum number of digits in Filter.Number.
const minNumberDigits = 3

var errFilter = errors.New("give a system_id of 1 to 15 octets, a number of 3 to 24 digits, or both")

// Check returns an error if f is empty or invalid.
func (f Filter) Check() error {
	n := numberOf([]byte(f.Number))
	switch {
	case f.SystemID == "" && f.Number == "", len(f.SystemID) > 15, f.Number != "" && n.n < minNumberDigits:
		return errFilter
	}
	return nil
}

// A peer identifies a session for the filter.
type peer struct {
	id       uint64
	systemID string // empty before the bind
}

// These constants limit the sizes of selector.awaited and selector.accounts.
const (
	maxAwaited  = 1 << 16
	maxAccounts = 1 << 10
)

// A selector applies a Filter to the PDUs of all sessions.
type selector struct {
	systemID string
	number   number
	byNumber bool

	waiting atomic.Int64 // len(awaited), readable without the lock

	mu       sync.Mutex
	awaited  map[responseKey]struct{} // expected responses to traced requests (guarded by mu)
	accounts map[string]struct{}      // accounts that have used the phone number (guarded by mu)
}

// A responseKey identifies a response by session, sequence_number and direction.
type responseKey struct {
	session  uint64
	sequence uint32
	sent     bool
}

func newSelector(f Filter) *selector {
	return &selector{
		systemID: f.SystemID,
		number:   numberOf([]byte(f.Number)),
		byNumber: f.Number != "",
		awaited:  make(map[responseKey]struct{}),
		accounts: make(map[string]struct{}),
	}
}

// The wants method reports whether to trace a PDU. A selector can wait for only maxAwaited
// responses. Beyond that limit, a request is traced without its response, and the result "lost"
// is true.
func (f *selector) wants(p peer, sent bool, pdu []byte) (wanted, lost bool) {
	h := headerOf(pdu)
	body := pdu[smpp.HeaderLen:]
	switch {
	case h.ID.IsResponse():
		// Always trace the response to a traced request. A check of the system_id is not
		// enough: after a refused bind, the session can have an empty system_id.
		return f.takeAwaited(responseKey{p.id, h.Sequence, sent}) ||
			!f.byNumber && p.systemID == f.systemID && p.systemID != "", false
	case isBind(h.ID) && !sent:
		if !f.wantsBind(body) {
			return false, false
		}
	case f.systemID != "" && p.systemID != f.systemID:
		return false, false
	case f.byNumber:
		if !f.containsNumber(h.ID, body) {
			return false, false
		}
		f.noteAccount(p.systemID)
	default:
		return true, false
	}
	return true, !f.await(responseKey{p.id, h.Sequence, !sent})
}

func isBind(id smpp.CommandID) bool {
	return id == smpp.BindTransceiverID || id == smpp.BindTransmitterID || id == smpp.BindReceiverID
}

// wantsBind reports whether to trace a bind request. If the filter has a system_id, the request
// must match it. Otherwise the account must have used the traced phone number.
func (f *selector) wantsBind(body []byte) bool {
	id, _, _ := bytes.Cut(body, []byte{0})
	if f.systemID != "" {
		return string(id) == f.systemID
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	_, ok := f.accounts[string(id)]
	return ok
}

// containsNumber reports whether an address in the request is the traced number.
func (f *selector) containsNumber(id smpp.CommandID, body []byte) bool {
	found := false
	walk(upToAddresses(layoutOf(id)), body, func(k kind, b []byte) {
		if k == address && !found {
			n := numberOf(b)
			found = f.number.same(&n)
		}
	})
	return found
}

// upToAddresses shortens a list of PDU fields so that it ends with the last address. The filter
// then does not have to parse the remaining fields.
func upToAddresses(layout []kind) []kind {
	n := len(layout)
	for n > 0 && layout[n-1] != address && layout[n-1] != destinations {
		n--
	}
	return layout[:n]
}

func (f *selector) noteAccount(systemID string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, ok := f.accounts[systemID]; !ok && len(f.accounts) < maxAccounts {
		f.accounts[systemID] = struct{}{}
	}
}

// await registers an expected response, so that it will be traced. It returns false if too many
// responses are pending.
func (f *selector) await(a responseKey) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.awaited) >= maxAwaited {
		return false
	}
	f.awaited[a] = struct{}{}
	f.waiting.Store(int64(len(f.awaited)))
	return true
}

// takeAwaited reports whether a response is in f.awaited, and removes it.
func (f *selector) takeAwaited(a responseKey) bool {
	if f.waiting.Load() == 0 {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	_, ok := f.awaited[a]
	delete(f.awaited, a)
	f.waiting.Store(int64(len(f.awaited)))
	return ok
}
