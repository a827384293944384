package main

import (
	"fmt"
	"math/bits"
	"strings"
	"time"

	"smppbridge/smpp"
)

// A receiptChecker verifies the state and addresses of each receipt. It also verifies that the
// receipt arrives after its submit_sm_resp.
type receiptChecker struct {
	texts  *textSet
	expect states

	early uint64 // receipts that arrived before their submit_sm_resp on the same connection
	// overtook counts the receipts that arrived before their submit_sm_resp on a different
	// connection. That order is not an error.
	overtook       uint64
	wrongAddresses uint64
	wrongState     uint64
	interim        uint64 // unrequested receipts with a non-final state

	held       map[messageID]receipt    // receipts whose submit_sm_resp has not arrived yet
	lost       map[uint64]int           // number of unanswered submit_sm per phone number
	broken     map[uint32]time.Duration // time at which each connection broke
	duplicates []duplicateReceipt
}

// A duplicateReceipt records that another copy of a receipt arrived.
type duplicateReceipt struct {
	before uint32 // ID of the connection that carried the previous copy
	conn   uint32 // ID of the connection that carried this copy
	at     time.Duration
}

func newChecks(t *textSet, expect states) *receiptChecker {
	return &receiptChecker{
		texts: t, expect: expect,
		held: make(map[messageID]receipt), lost: make(map[uint64]int), broken: make(map[uint32]time.Duration),
	}
}

// checkState checks that the receipt has an expected state. The receipt's text and its
// message_state TLV must also agree.
func (c *receiptChecker) checkState(r *receipt) {
	if !c.expect.has(r.state) || r.stateMismatch {
		c.wrongState++
	}
}

// checkAddresses checks that the receipt has the addresses of the submit_sm that p identifies.
func (c *receiptChecker) checkAddresses(r *receipt, p submitKey) {
	if !r.validAddrs || r.phone != c.texts.phoneOf(p) {
		c.wrongAddresses++
	}
}

// recordResponse handles a submit_sm_resp. If the message's receipt has already arrived, that
// receipt is counted as early, and its addresses are checked.
func (c *receiptChecker) recordResponse(id messageID, p submitKey, conn uint32) {
	r, ok := c.held[id]
	if !ok {
		return
	}
	delete(c.held, id)
	if r.conn == conn {
		c.early++
	} else {
		c.overtook++
	}
	c.checkAddresses(&r, p)
}

// recordUnanswered records a submit_sm that got no response.
func (c *receiptChecker) recordUnanswered(p submitKey) { c.lost[c.texts.phoneOf(p)]++ }

// countForLostResponses counts the receipts that belong to a submit_sm whose response was lost.
// The client never learned the message_id of such a submit, so receipts are matched by phone
// number. Each submit matches at most one receipt. Call this method only once, at the end of
// the load test.
func (c *receiptChecker) countForLostResponses() uint64 {
	var n uint64
	for _, r := range c.held {
		if r.validAddrs && c.lost[r.phone] > 0 {
			c.lost[r.phone]--
			n++
		}
	}
	return n
}

// maxDetectionLag allows for this client noticing a broken connection later than the server
// does.
const maxDetectionLag = time.Second

// countRedelivered counts the duplicate receipts that were caused by a broken connection. The
// server sends a receipt again if the deliver_sm_resp was lost. The two copies arrive on
// different connections, and the client cannot tell which copy was sent first. So a duplicate
// is counted if either connection broke.
func (c *receiptChecker) countRedelivered() uint64 {
	var n uint64
	for _, r := range c.duplicates {
		if c.brokeBy(r.before, r.at+maxDetectionLag) || c.brokeBy(r.conn, r.at+maxDetectionLag) {
			n++
		}
	}
	return n
}

func (c *receiptChecker) brokeBy(conn uint32, when time.Duration) bool {
	at, ok := c.broken[conn]
	return ok && at <= when
}

// states is a set of final message states. The zero value stands for the default set, which
// contains only DELIVRD.
type states uint16

const deliveredOnly = states(1) << smpp.StateDelivered

func (s states) has(st smpp.MessageState) bool {
	if s == 0 {
		s = deliveredOnly
	}
	return st < 16 && s>>st&1 != 0
}

// String returns the set in the format that Set accepts.
func (s *states) String() string {
	set := *s
	if set == 0 {
		set = deliveredOnly
	}
	var words []string
	for ; set != 0; set &= set - 1 {
		words = append(words, smpp.MessageState(bits.TrailingZeros16(uint16(set))).String())
	}
	return strings.Join(words, ",")
}

// Set accepts "any" or a comma-separated list such as "DELIVRD,UNDELIV".
func (s *states) Set(text string) error {
	var set states
	for _, word := range strings.Split(text, ",") {
		found := false
		for st := smpp.StateEnroute; st <= smpp.StateRejected; st++ {
			if st.Final() && (word == "any" || strings.EqualFold(word, st.String())) {
				set |= 1 << st
				found = true
			}
		}
		if !found {
			return fmt.Errorf("%q is not a final state", word)
		}
	}
	*s = set
	return nil
}

// Type returns the placeholder for the flag's value in the help text.
func (*states) Type() string { return "STATES" }
