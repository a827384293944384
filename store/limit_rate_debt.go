package store

import "slices"

// A list that is larger than the burst leaves the account's rate with a debt, which can last for
// minutes. One-time codes cannot wait so long. So a second bucket with the same rate counts the
// single urgent messages meanwhile. They do not add to the debt, which would keep other messages out
// for as long as codes come.

// urgentDebtVersion is the cluster version from which a debt lets urgent messages pass.
const urgentDebtVersion = 7

// withUrgentCredit returns the limits for the message v, which r has just read. They differ from set
// only if the message passes a debt. It charges no meter, and does not advance r.
func (t *txn) withUrgentCredit(set *chargeSet, v *messageView, r *acceptReader) *chargeSet {
	if set == nil || v.flags&flagUrgent == 0 || t.meta.clusterVersion < urgentDebtVersion {
		return set
	}
	i := slices.IndexFunc(set.charges, func(c Charge) bool { return c.isRate() })
	if i < 0 || !t.meter(set.charges[i].Key).waitsForDebt(&set.charges[i], t.at) || !isSingle(v, *r) {
		return set
	}
	credit := *set
	credit.counters = slices.Clone(set.counters)
	credit.counters[i] = t.meter("urgent-in-debt/" + string(v.account))
	return &credit
}

// waitsForDebt reports whether the rate c has no room, and its last charge has left a debt.
func (m *meter) waitsForDebt(c *Charge, now int64) bool {
	return m.state(0, &c.Rules[0]).bucket.debt > 0 && m.room(c, now) > now
}

// isSingle reports whether v is neither a part nor a member of a list. The reader is behind v.
func isSingle(v *messageView, r acceptReader) bool {
	if v.concatenated() || v.flags&flagGrouped != 0 {
		return false
	}
	if r.in.left() == 0 {
		return true
	}
	raw, _ := r.next()
	next, err := viewMessage(raw)
	return err == nil && next.flags&flagGrouped == 0 // txn.accept reports the error
}
