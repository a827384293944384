package policy

import (
	"errors"
	"math"
	"math/bits"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// Why messages are refused that are over a limit.
var (
	errOverLimit = errors.New("over a limit of the account") // its rate, window or quota
	errOverCap   = errors.New("over a cap of the policy")
)

// addCharges sets the account's own limits: rate, open window and daily quota. Over the rate or the
// quota, the ESME is told to slow down (ESME_RTHROTTLED); over the window, that the queue is full
// (ESME_RMSGQFUL). Clients treat the two differently.
func (a *Account) addCharges() {
	if a.Rate > 0 {
		burst := a.Burst
		if burst == 0 {
			burst = int(math.Ceil(a.Rate))
		}
		a.charge(smpp.StatusThrottled, "rate/"+a.SystemID, store.Rule{
			Kind: store.RuleBucket, Limit: uint32(math.Round(a.Rate * 1000)), Period: 1_000_000, Burst: uint32(burst)})
	}
	if a.Window > 0 {
		a.charge(smpp.StatusMsgQFul, store.OpenKey(a.SystemID), store.Rule{Kind: store.RuleLevel, Limit: uint32(a.Window)})
	}
	if a.DailyQuota > 0 {
		a.charge(smpp.StatusThrottled, "quota/"+a.SystemID, store.Rule{
			Kind: store.RuleWindow, Limit: uint32(a.DailyQuota), Period: (24 * time.Hour).Milliseconds(), Offset: ChinaOffsetMillis})
	}
}

// charge adds a limit, and the status that the ESME gets when a message is over it.
func (a *Account) charge(st smpp.Status, key string, r store.Rule) {
	a.Charges = append(a.Charges, store.Charge{Key: key, Amount: 1, Rules: []store.Rule{r}})
	a.chargeStatuses = append(a.chargeStatuses, st)
}

// A compiledCap is one of the policy's caps. It counts messages from the moment they are accepted,
// over all nodes and over all accounts and templates that it is about. It limits the damage by a
// customer who has texts sent to numbers that earn him money (SMS pumping).
type compiledCap struct {
	configs.Cap
	digits string // the prefix without "+"
	charge store.Charge
}

// accountCaps are the policy's caps, with those that concern one account.
type accountCaps struct {
	all []compiledCap // every cap of the policy
	own []int         // indexes in all of the caps that concern the account
}

// compileCaps compiles the caps of a policy.
func compileCaps(doc *configs.Policy) []compiledCap {
	list := make([]compiledCap, len(doc.Caps))
	for i, c := range doc.Caps {
		rule := store.Rule{Kind: store.RuleWindow, Limit: uint32(c.Limit), Offset: ChinaOffsetMillis}
		switch c.Per {
		case "minute":
			rule.Period = time.Minute.Milliseconds()
		case "hour":
			rule.Period = time.Hour.Milliseconds()
		case "day":
			rule.Period = (24 * time.Hour).Milliseconds()
		}
		list[i] = compiledCap{Cap: c, digits: strings.TrimPrefix(c.Prefix, "+"),
			charge: store.Charge{Key: "cap/" + c.Name, Amount: 1, Rules: []store.Rule{rule}}}
	}
	return list
}

// forAccount selects the caps that concern an account.
func (c accountCaps) forAccount(account string) accountCaps {
	c.own = nil
	for i := range c.all {
		if c.all[i].Account == "" || c.all[i].Account == account {
			c.own = append(c.own, i)
		}
	}
	return c
}

// capsOf returns the set of caps that count a message: bit i stands for a.caps.all[i]. A cap of
// a single template does not count the parts of a long message whose template is not known yet.
func (a *Account) capsOf(m *store.Message) (set uint64) {
	phone := m.Phone
	if len(a.caps.own) > 0 && !a.isMainland(m) {
		phone = "+" + phone
	}
	for _, i := range a.caps.own {
		x := &a.caps.all[i]
		if (x.Template == "" || x.Template == m.TemplateCode) && hasPrefix(phone, x.digits) {
			set |= 1 << i
		}
	}
	return set
}

// hasPrefix reports whether a number begins with digits. digits begin with the country code, which
// the API's form of a mainland number lacks. A number with "+" is no mainland number.
func hasPrefix(phone, digits string) bool {
	if digits == "" || !provider.IsMainlandMobile(phone) {
		return strings.HasPrefix(strings.TrimPrefix(phone, "+"), digits)
	}
	if rest, ok := strings.CutPrefix(digits, "86"); ok {
		return strings.HasPrefix(phone, rest)
	}
	return digits == "8"
}

// ChargesWithCaps returns all that accepting one message is charged for: the account's own limits
// first, then the given set of caps.
func (a *Account) ChargesWithCaps(caps uint64) []store.Charge {
	if caps == 0 {
		return a.Charges
	}
	list := slices.Grow(slices.Clone(a.Charges), bits.OnesCount64(caps))
	for ; caps != 0; caps &= caps - 1 {
		list = append(list, a.caps.all[bits.TrailingZeros64(caps)].charge)
	}
	return list
}

// capAt returns the cap whose charge has the index limit in the result of ChargesWithCaps, or nil
// if that charge belongs to the account's own limits.
func (a *Account) capAt(caps uint64, limit uint8) *compiledCap {
	n := int(limit) - len(a.Charges)
	if n < 0 {
		return nil
	}
	for ; n > 0; n-- {
		caps &= caps - 1
	}
	return &a.caps.all[bits.TrailingZeros64(caps)]
}

// OverLimitError returns the error for a message that is over a limit. limit is the index of the
// refused charge in the result of [Account.ChargesWithCaps].
func (c *Current) OverLimitError(a *Account, caps uint64, limit uint8) *smpp.StatusError {
	if over := a.capAt(caps, limit); over != nil {
		c.metrics.capped.WithLabelValues(over.Name).Inc()
		return &smpp.StatusError{Status: smpp.StatusThrottled, Err: errOverCap}
	}
	return &smpp.StatusError{Status: a.chargeStatuses[limit], Err: errOverLimit}
}

func (p *Policy) capNames() (names []string) {
	for i := range p.caps {
		names = append(names, p.caps[i].Name)
	}
	return names
}
