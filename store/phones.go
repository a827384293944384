package store

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
)

// chargeRetention is the retention time of a charge on a phone number, in ms. It is 24 hours for
// Alibaba Cloud's daily limit, plus one hour for Rule.Guard. Older charges are ignored, so it
// does not matter when they are purged.
const chargeRetention = 25 * 3600 * 1000

// A phone is the counter for one phone number. It exists only in memory and is rebuilt from the
// sends bucket.
type phone struct {
	key     string
	charges []spent // oldest first
}

// since returns the charges that have not expired at the given time.
func (p *phone) since(now int64) []spent {
	i := 0
	for i < len(p.charges) && p.charges[i].at <= now-chargeRetention {
		i++
	}
	return p.charges[i:]
}

func (p *phone) room(c *Charge, now int64) int64 {
	charges := p.since(now)
	t := now
	for i := range c.Rules {
		r := &c.Rules[i]
		if r.Kind == RuleRolling {
			t = max(t, rollingRoom(r, c.Amount, now, charges))
			continue
		}
		t = max(t, windowRoom(r, c.Amount, now, func(w int64) uint64 {
			var n uint64
			for j := range charges {
				if at := charges[j].at; r.window(at-r.guard()) <= w && w <= r.window(at+r.guard()) {
					n += uint64(charges[j].amount)
				}
			}
			return n
		}))
	}
	return t
}

// BlockingRules returns one rule for each charge on a phone number: the rule that causes the
// longest delay. Each charge must have at least one rule. BlockingRules blocks while an Apply
// or Commit is running.
func (s *Store) BlockingRules(charges []Charge) []Rule {
	s.turn.Lock()
	defer s.turn.Unlock()
	rules := make([]Rule, len(charges))
	for i, c := range charges {
		p := cmp.Or(s.machine.phones[c.Key], &phone{})
		room := func(r Rule) int64 { return p.room(&Charge{Amount: c.Amount, Rules: []Rule{r}}, s.machine.meta.clock) }
		rules[i] = slices.MaxFunc(c.Rules, func(a, b Rule) int { return cmp.Compare(room(a), room(b)) })
	}
	return rules
}

// RoomBehind returns the time at which the limits of a phone number will allow the charge c, in
// Unix ms. The argument "ahead" is the number of equal charges that are queued before c.
// RoomBehind blocks while an Apply or Commit is running.
func RoomBehind(s *Store, c Charge, ahead int) int64 {
	s.turn.Lock()
	p := phone{charges: slices.Clone(cmp.Or(s.machine.phones[c.Key], &phone{}).charges)}
	at := s.machine.meta.clock
	s.turn.Unlock()
	for at = p.room(&c, at); ahead > 0 && at < never; ahead-- {
		p.charges = append(p.charges, spent{at: at, amount: c.Amount})
		at = p.room(&c, at)
	}
	return at
}

func (p *phone) add(t *txn, c *Charge) {
	t.meta.nextSend++
	s := spent{at: t.at, seq: t.meta.nextSend, amount: c.Amount}
	p.charges = append(p.since(t.at), s)
	v := t.arena.empty(len(p.key) + 8)
	v = binary.AppendUvarint(v, uint64(c.Amount))
	v = append(v, p.key[len(PhoneKeyPrefix):]...)
	t.put(bktSends, sendKey(s.at, s.seq), v)
}

// decodeSend reads an entry of the sends bucket. The returned key has no PhoneKeyPrefix.
func decodeSend(b []byte) (key []byte, amount uint32, err error) {
	d := decoder{b: b}
	amount = d.uint32()
	return d.take(d.left()), amount, d.end()
}

func isPhoneKey(key string) bool { return strings.HasPrefix(key, PhoneKeyPrefix) }

// phone returns the counter for key, and creates it if needed.
func (m *machine) phone(key string) *phone {
	p := m.phones[key]
	if p == nil {
		p = &phone{key: strings.Clone(key)}
		m.phones[p.key] = p
	}
	return p
}

// refundCharge refunds a charge on a phone number, unless the charge was purged.
func (t *txn) refundCharge(at int64, seq uint64) {
	k := sendKey(at, seq)
	v := t.get(bktSends, k)
	if v == nil {
		return
	}
	key, _, err := decodeSend(v)
	if err != nil {
		t.fail(err)
		return
	}
	t.forgetSends(key, func(s spent) bool { return s.seq == seq })
	t.del(bktSends, k)
}

// forgetSends removes the selected charges from a counter in memory. It deletes the counter if
// no charge remains.
func (m *machine) forgetSends(key []byte, drop func(spent) bool) {
	buf := make([]byte, 0, 64)
	buf = append(append(buf, PhoneKeyPrefix...), key...)
	p := m.phones[string(buf)]
	if p == nil {
		return
	}
	kept := p.charges[:0]
	for _, s := range p.charges {
		if !drop(s) {
			kept = append(kept, s)
		}
	}
	p.charges = kept
	if len(kept) == 0 {
		delete(m.phones, p.key)
	}
}
