package policy

import (
	"strings"
	"time"

	"smppbridge/configs"
	"smppbridge/store"
)

// AllAccounts is used in place of an account name when a recipient opts out and the bridge
// cannot tell from which account. This "shared" opt-out blocks the messages of every account,
// except one-time codes. If the recipient later opts in to one account, that account may send
// again.
const AllAccounts = ""

// HeedsOptOuts reports whether an opt-out stops any messages of the account.
func (a *Account) HeedsOptOuts() bool { return len(a.OptOutRule.classes) > 0 }

// optedOut reports whether an opt-out blocks an account's message to a phone number. The caller
// must first check that the account applies opt-outs to this class of message.
func (c *Current) optedOut(account, class, phone string) bool {
	if r, _ := c.node.Store.Record(SpaceOptOut, OptOutKey(account, phone)); isOut(r.Value) {
		return true
	}
	return class != configs.ClassOTP && c.SharedOptOut(account, phone)
}

// SharedOptOut reports whether a phone number has opted out of [AllAccounts]. It returns false
// if the number has a later opt-in or opt-out for the given account.
func (c *Current) SharedOptOut(account, phone string) bool {
	shared, _ := c.node.Store.Record(SpaceOptOut, OptOutKey(AllAccounts, phone))
	if !isOut(shared.Value) {
		return false
	}
	own, ok := c.node.Store.Record(SpaceOptOut, OptOutKey(account, phone))
	return !ok || chosenAt(own).Before(chosenAt(shared))
}

// chosenAt returns the time at which a recipient opted out or in. A record holds both that time
// and the time at which it was written. A choice dated more than a minute after the write comes
// from a wrong clock, so chosenAt returns the write time instead. The write time is more
// reliable, because the store corrects it after a clock jump.
func chosenAt(r store.Record) time.Time {
	_, at, _ := ParseOptOutChoice(r.Value)
	if put := store.FromMillis(r.At); at.Sub(put) > time.Minute {
		return put
	}
	return at
}

// needsRecord reports whether storing an opt-out or opt-in would have an effect.
func (c *Current) needsRecord(x *OptOutChoice) bool {
	account, phone, _ := strings.Cut(x.Key, "\x00")
	r, ok := c.node.Store.Record(SpaceOptOut, x.Key)
	switch {
	case ok && chosenAt(r).After(x.At):
		return false
	case account == AllAccounts, !x.Out && c.SharedOptOut(account, phone):
		return true // store even an unchanged choice, because SharedOptOut needs its latest time
	case ok:
		return isOut(r.Value) != x.Out
	}
	return x.Out || x.By != ChosenByOperator
}
