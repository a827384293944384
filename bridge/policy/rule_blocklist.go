package policy

import (
	"errors"

	"smppbridge/bridge/observe/refusal"
)

// SpaceBlocklist is the namespace for blocked phone numbers in the store's key-value registry. A
// key is a normalized number, as in store.Message.Phone, and the record's time is that of the block.
// The value has no meaning.
//
// A block stops every message of every account, including one-time codes. Clients see it as an
// opt-out, which they already handle, but no reply from the recipient ends it.
const SpaceBlocklist = "blocklist"

var errBlocked = refusal.WithFacts(errors.New("the number is on the bridge's blocklist"), refusal.Facts{Cause: refusal.CauseBlocked})

func (c *Current) isBlocked(phone string) bool {
	_, blocked := c.node.Store.Record(SpaceBlocklist, phone)
	return blocked
}

// blockError refuses a message to a blocked number.
func (c *Current) blockError(x applicant) error {
	if !c.isBlocked(x.msg.Phone) {
		return nil
	}
	return refusal.OptedOut.Because(errBlocked)
}
