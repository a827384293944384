package resend

import (
	"time"

	"smppbridge/bridge/feature/billing"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// maxPhoneWait is the longest wait of a copy for a phone's limit. Only a daily limit causes a longer one.
const maxPhoneWait = time.Hour

// A room counts the copies of one request against their limits, before any is submitted.
type room struct {
	node    *state.Node
	ahead   map[string]int            // copies, by the key of a phone's meter
	spent   map[string]billing.Amount // by account
	waiting map[string]int            // the copies of earlier requests, by account
}

func newRoom(node *state.Node) *room {
	waiting := map[string]int{}
	for _, due := range node.Store.DueAccounts(store.ActionCopy) {
		waiting[due.Account] = due.Count
	}
	return &room{node: node, ahead: map[string]int{}, spent: map[string]billing.Amount{}, waiting: waiting}
}

// take counts one copy, or returns the name of a limit that has no room for it.
func (r *room) take(c *summary) (limit string) {
	uncharged := billing.Amount(r.waiting[c.account]) * c.cost // an estimate
	if c.hasBudget && uncharged+r.spent[c.account]+c.cost > c.budget {
		return refusal.Budget.Name
	}
	for _, charge := range c.phoneCharges { // at most one
		turn := store.RoomBehind(r.node.Store, charge, r.ahead[charge.Key])
		if turn > r.node.Clock().Add(maxPhoneWait).UnixMilli() {
			return leftPhoneLimit
		}
		r.ahead[charge.Key]++
	}
	r.spent[c.account] += c.cost
	return ""
}
