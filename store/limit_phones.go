package store

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
)

// chargeRetention is how long a sent message counts against the recipient's rate limits, in ms.
// It is 24 hours for Alibaba Cloud's daily limit, plus a margin of one hour. Limit checks
// ignore older records, so these records can be deleted at any time.
const chargeRetention = 25 * 3600 * 1000

// A phone counts the messages sent to one phone number. The record of one such message is
// called a charge. Charges are stored in bktSends, and Open loads them into the map
// machine.phones.
type phone struct {
	machine *machine
	key     string // without PhoneKeyPrefix
}

// charges returns the phone number's charges, oldest first. The slice is a shared buffer. The
// next call of this method overwrites it, even for a different phone.
func (p *phone) charges() []spent {
	m := p.machine
	m.charges = m.phones.AppendValues(m.charges[:0], p.key)
	return m.charges
}

func (p *phone) room(c *Charge, now int64) int64 { return phoneAllowsAt(p.charges(), c, now) }

// phoneAllowsAt returns the earliest time >= now at which the limits may allow the new charge
// c. The slice holds the phone number's earlier charges.
func phoneAllowsAt(charges []spent, c *Charge, now int64) int64 {
	for len(charges) > 0 && charges[0].at <= now-chargeRetention {
		charges = charges[1:]
	}
	t := now
	for i := range c.Rules {
		r := &c.Rules[i]
		if r.Kind == RuleRolling {
			t = max(t, rollingAllowsAt(r, c.Amount, now, charges))
			continue
		}
		t = max(t, windowAllowsAt(r, c.Amount, now, func(w int64) uint64 {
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

// BlockingRules finds out which limits per phone number are delaying messages. For each charge,
// it returns the rule that causes the longest delay. Each charge must have at least one rule.
// BlockingRules waits while Store.Apply or Store.Commit is running.
func (s *Store) BlockingRules(charges []Charge) []Rule {
	s.turn.Lock()
	defer s.turn.Unlock()
	rules := make([]Rule, len(charges))
	for i, c := range charges {
		p := s.machine.phone(c.Key)
		room := func(r Rule) int64 { return p.room(&Charge{Amount: c.Amount, Rules: []Rule{r}}, s.machine.meta.clock) }
		rules[i] = slices.MaxFunc(c.Rules, func(a, b Rule) int { return cmp.Compare(room(a), room(b)) })
	}
	return rules
}

// RoomBehind returns the time at which the limits of a phone number will allow the charge c, in
// Unix ms. The argument "ahead" is how many other messages will be sent to that phone first.
// RoomBehind blocks while Store.Apply or Store.Commit is running.
func RoomBehind(s *Store, c Charge, ahead int) int64 {
	s.turn.Lock()
	charges := slices.Clone(s.machine.phone(c.Key).charges())
	at := s.machine.meta.clock
	s.turn.Unlock()
	for at = phoneAllowsAt(charges, &c, at); ahead > 0 && at < never; ahead-- {
		charges = append(charges, spent{at: at, amount: c.Amount})
		at = phoneAllowsAt(charges, &c, at)
	}
	return at
}

func (p *phone) add(t *txn, c *Charge) {
	t.meta.nextSend++
	s := spent{at: t.at, seq: t.meta.nextSend, amount: c.Amount}
	t.phones.Add(p.key, s)
	v := t.arena.empty(len(p.key) + 8)
	v = binary.AppendUvarint(v, uint64(c.Amount))
	v = append(v, p.key...)
	t.put(bktSends, sendKey(s.at, s.seq), v)
}

// decodeSend decodes a value of bktSends. The returned key has no PhoneKeyPrefix.
func decodeSend(b []byte) (key []byte, amount uint32, err error) {
	d := decoder{b: b}
	amount = d.uint32()
	return d.take(d.left()), amount, d.end()
}

func isPhoneKey(key string) bool { return strings.HasPrefix(key, PhoneKeyPrefix) }

// phone returns the counter for a Charge.Key.
func (m *machine) phone(key string) *phone {
	return &phone{machine: m, key: strings.TrimPrefix(key, PhoneKeyPrefix)}
}

// refundCharge removes a charge, so that it no longer counts against its phone number's limits.
// It does nothing if the charge was already deleted.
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
	t.phones.DeleteFunc(string(key), func(s spent) bool { return s.seq == seq })
	t.del(bktSends, k)
}
