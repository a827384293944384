package policy

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// SpacePause is the namespace for pauses in the store's key-value registry. A key has the form
// "kind/name".
const SpacePause = "brake"

// The kind of a pause names the thing that is paused. The mode says what happens to the
// affected messages.
const (
	PauseAll      = "all" // its name is empty
	PauseAccount  = "account"
	PauseTemplate = "template"
	PauseRoute    = "route"
	PausePrefix   = "prefix" // a phone number prefix of one account (see PrefixName)

	// PauseLimited is the kind under which a pause with Pause.Limited is stored and ended. With a
	// record of its own, a limited user can neither replace nor end another user's pause.
	PauseLimited = "limited_account"

	PauseHold   = "hold"   // submits are accepted, but messages are not sent
	PauseRefuse = "refuse" // new submits are refused, and messages accepted earlier are not sent
)

// maxPauses is the maximum number of pauses that a node reads. Further pauses are ignored.
const maxPauses = 10_000

// A Pause stops the sending of messages for an account, a template, a route or a phone number
// prefix.
type Pause struct {
	Kind    string    `json:"kind"`
	Name    string    `json:"name"`
	Mode    string    `json:"mode"`
	By      string    `json:"by,omitempty"`
	Reason  string    `json:"reason,omitempty"`
	At      time.Time `json:"at"`
	Waiting int       `json:"waiting,omitempty"` // number of waiting messages of a paused account
	// FirstBy and FirstAt describe the first pause, if later ones have joined it. By and At are those of the latest.
	FirstBy string    `json:"first_by,omitempty"`
	FirstAt time.Time `json:"first_at,omitzero"`
	// Limited marks the pause of an account by a user who is limited to some accounts. Another
	// pause of the account covers it.
	Limited bool `json:"limited,omitempty"`
	// Covers is the limited pause of the same account, or nil. Its mode has no effect, and it ends
	// together with this pause.
	Covers *Pause `json:"covers,omitempty"`
}

const (
	reasonSeparator = "; "
	// maxEarlierReasons limits the reasons that a pause keeps of earlier ones, in bytes.
	maxEarlierReasons = 2000
)

// Joined returns the pause that replaces x when the same object is paused again. It is the later one,
// whose reason is followed by the earlier authors and reasons, as in "drill; wang: wrong texts".
func (x Pause) Joined(later Pause) Pause {
	later.FirstBy, later.FirstAt = x.FirstBy, x.FirstAt
	hasSameReason := strings.HasPrefix(x.Reason+reasonSeparator, later.Reason+reasonSeparator)
	isRepeat := later.By == x.By && (later.Reason == "" || hasSameReason)
	if isRepeat {
		later.Reason = x.Reason
		return later
	}
	if x.FirstAt.IsZero() {
		later.FirstBy, later.FirstAt = x.By, x.At
	}
	earlier := strings.Split(x.signedReason(), reasonSeparator)
	earlier = slices.DeleteFunc(earlier, func(entry string) bool { return entry == later.signedReason() })
	reasons := []string{cmp.Or(later.Reason, "-")}
	// The oldest reasons stay, so that a script that pauses again and again displaces only its own.
	for len(strings.Join(earlier, reasonSeparator)) > maxEarlierReasons {
		earlier = earlier[1:]
		reasons = append(reasons[:1], "…")
	}
	later.Reason = strings.Join(append(reasons, earlier...), reasonSeparator)
	return later
}

func (x Pause) signedReason() string {
	return cmp.Or(x.By, "-") + ": " + cmp.Or(x.Reason, "-")
}

// A pauseRecord is the JSON form in which a pause is stored.
type pauseRecord struct {
	Mode   string `json:"mode"`
	By     string `json:"by,omitempty"`
	Reason string `json:"reason,omitempty"`
	At     int64  `json:"at"` // Unix ms

	FirstBy string    `json:"first_by,omitempty"`
	FirstAt time.Time `json:"first_at,omitzero"`
}

// Pauses is an immutable snapshot of all pauses.
type Pauses struct {
	List  []Pause
	modes map[string]string // maps "kind/name" to the mode

	prefixes map[string][]pausedPrefix // the key is the account's system_id
}

type pausedPrefix struct{ digits, mode string }

// PrefixName returns the name for a pause of the kind PausePrefix, such as "shop:+234".
func PrefixName(account, digits string) string { return account + ":+" + digits }

// Masked returns the pause as logs and the role "view" may show it: without whole phone numbers
// in the operator's texts, and without a long prefix. See provider.MaskPrefixes.
func (x Pause) Masked() Pause {
	x.By, x.Reason = provider.MaskNumbersIn(x.By), provider.MaskNumbersIn(x.Reason)
	x.FirstBy = provider.MaskNumbersIn(x.FirstBy)
	if x.Covers != nil {
		x.Covers = new(x.Covers.Masked())
	}
	if x.Kind == PausePrefix {
		x.Reason = provider.MaskPrefixes(x.Reason)
		account := x.Name[:max(0, strings.LastIndex(x.Name, ":"))]
		x.Name = account + provider.MaskPrefixes(x.Name[len(account):])
	}
	return x
}

var prefixName = regexp.MustCompile(`^(.+):\+([1-9][0-9]{0,10})$`)

// SplitPrefixName is the inverse of PrefixName. It returns empty strings for a malformed name.
func SplitPrefixName(name string) (account, digits string) {
	if m := prefixName.FindStringSubmatch(name); m != nil {
		return m[1], m[2]
	}
	return "", ""
}

// PrefixMode returns the mode of the pause whose prefix matches the message's phone number. It
// returns "" if there is no such pause. If several prefixes match, PauseRefuse takes precedence
// over PauseHold.
func (s *Pauses) PrefixMode(a *Account, m *store.Message) (mode string) {
	if s == nil || len(s.prefixes[a.SystemID]) == 0 {
		return ""
	}
	phone := a.InternationalNumber(m)
	for _, p := range s.prefixes[a.SystemID] {
		if mode != PauseRefuse && strings.HasPrefix(phone, p.digits) {
			mode = p.mode
		}
	}
	return mode
}

// mode returns the mode of a pause, or "" if there is no such pause.
func (s *Pauses) mode(kind, name string) string {
	if s == nil || len(s.modes) == 0 {
		return ""
	}
	return s.modes[kind+"/"+name]
}

// Has reports whether an account, a template or a route is paused, in either mode.
func (s *Pauses) Has(kind, name string) bool { return s.mode(kind, name) != "" }

// LoadPauses reads the pauses from this node's store and applies them. If reading fails, it
// returns the previous pauses together with the error.
func (c *Current) LoadPauses() (*Pauses, error) {
	c.pausesMu.Lock()
	defer c.pausesMu.Unlock()
	cur, version := c.paused.Load(), c.node.Store.RegistryVersion()
	if cur != nil && version == c.pausesVersion {
		return cur, nil
	}
	records, err := c.node.Store.Records(SpacePause, "", maxPauses)
	if err != nil {
		return cur, fmt.Errorf("read the pauses: %w", err)
	}
	next := &Pauses{List: make([]Pause, 0, len(records)), modes: make(map[string]string, len(records))}
	next.prefixes = map[string][]pausedPrefix{}
	for i := range records {
		x := parsePause(&records[i])
		if next.Has(x.Kind, x.Name) { // The key of a limited pause follows that of the other one.
			other := slices.IndexFunc(next.List, func(p Pause) bool { return p.Kind == x.Kind && p.Name == x.Name })
			next.List[other].Covers = &x
			continue
		}
		next.List = append(next.List, x)
		next.modes[x.Kind+"/"+x.Name] = x.Mode
		if x.Kind == PausePrefix {
			account, digits := SplitPrefixName(x.Name)
			next.prefixes[account] = append(next.prefixes[account], pausedPrefix{digits, x.Mode})
		}
	}
	slices.SortFunc(next.List, func(a, b Pause) int { return cmp.Or(strings.Compare(a.Kind, b.Kind), strings.Compare(a.Name, b.Name)) })
	c.pausesVersion = version
	if cur != nil && reflect.DeepEqual(cur.List, next.List) { // the registry change did not affect the pauses
		return cur, nil
	}
	c.paused.Store(next)
	return next, nil
}

// parsePause parses a stored pause. An unreadable record still shows that an operator wanted to
// stop sending, so it gets the mode PauseHold.
func parsePause(r *store.Record) Pause {
	var v pauseRecord
	if json.Unmarshal(r.Value, &v) != nil || v.Mode != PauseRefuse {
		v.Mode = PauseHold
	}
	kind, name, _ := strings.Cut(r.Key, "/")
	x := Pause{Kind: kind, Name: name, Mode: v.Mode, By: v.By, Reason: v.Reason, At: store.FromMillis(cmp.Or(v.At, r.At)).UTC()}
	x.FirstBy, x.FirstAt = v.FirstBy, v.FirstAt
	if kind == PauseLimited {
		x.Kind, x.Limited = PauseAccount, true
	}
	return x
}

// PutItem returns the pause's record for the registry.
func (x *Pause) PutItem() (store.PutItem, error) {
	value, err := json.Marshal(pauseRecord{Mode: x.Mode, By: x.By, Reason: x.Reason, At: x.At.UnixMilli(), FirstBy: x.FirstBy, FirstAt: x.FirstAt})
	kind := x.Kind
	if x.Limited && kind == PauseAccount {
		kind = PauseLimited
	}
	return store.PutItem{Space: SpacePause, Key: kind + "/" + x.Name, Value: value}, err
}

// FollowPauses keeps the pauses up to date, until ctx ends.
func (c *Current) FollowPauses(ctx context.Context) error {
	changed, stop := c.node.Store.Watch(store.WatchRegistry)
	defer stop()
	last := c.paused.Load() // Another caller of LoadPauses may see a change first.
	for {
		switch now, err := c.LoadPauses(); {
		case err != nil:
			c.node.Log.ErrorContext(ctx, "cannot read the pauses", "err", err)
		case now != last:
			last = now
			state.Signal(c.Changed)
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (c *Current) accountPauseError(x applicant) error {
	return c.pauseError(PauseAccount, x.account.SystemID, refusal.AccountPaused)
}

func (c *Current) templatePauseError(x applicant) error {
	return c.pauseError(PauseTemplate, c.pausedCode(x.account, x.msg), refusal.TemplatePaused)
}

// pauseError returns an error if the named account or template is paused in the mode [PauseRefuse].
func (c *Current) pauseError(kind, name string, reason refusal.Reason) error {
	if c.paused.Load().mode(kind, name) != PauseRefuse {
		return nil
	}
	return reason.Because(errors.New(kind + " " + name + " is paused"))
}

func (c *Current) prefixPauseError(x applicant) error {
	if c.paused.Load().PrefixMode(x.account, x.msg) != PauseRefuse {
		return nil
	}
	return refusal.PrefixPaused.Because(errors.New("the prefix of the number is paused"))
}

// A GlobalPause tells whether an operator has paused all sending. That pause has two forms: a record
// among the other pauses, and a flag in a node's memory, which needs no majority.
type GlobalPause struct {
	InMemory atomic.Bool
	Policy   *Current
}

// Load reports whether either form is in effect. It reads the store, so a new leader obeys the
// stored pause from its first round on.
func (s *GlobalPause) Load() bool {
	if s.InMemory.Load() { // The flag comes first, because it is cleared once the record is visible.
		return true
	}
	pauses, _ := s.Policy.LoadPauses() // After an error, the previous pauses stay in effect.
	return pauses.Has(PauseAll, "")
}
