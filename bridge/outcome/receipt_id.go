package outcome

import (
	"context"
	"path"
	"regexp"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

const (
	maxPaddedID     = 64               // maximum length of an id with leading zeros, in characters
	receiptLookBack = 64               // number of recent submit_sm to search per phone number
	answerExpected  = 10 * time.Second // how long after a submit_sm its response is still expected
	matchEvery      = 20 * time.Millisecond
)

// numericID matches message_ids in which letter case and leading zeros do not matter: decimal
// numbers, long hexadecimal numbers and UUIDs. Its input must be normalized with foldID.
var numericID = regexp.MustCompile(`/(\d+|[\da-f-]{6,})$`)

// Matches implements provider.ReportMatcher.
func (o *Outcomes) Matches(ctx context.Context, r provider.IncomingReport) bool {
	d := store.DeliveryReport{BizID: r.BizID, Phone: r.Phone, DoneAt: r.DoneAt.UnixMilli()}
	for {
		if a, wait := o.attempts.attemptByPhone(&d); !wait {
			return a.ID != 0
		}
		if !state.Sleep(ctx, matchEvery) {
			return false
		}
	}
}

// attemptByPhone finds the attempt (a submit_sm) that a receipt refers to. It searches the
// recent attempts to the receipt's phone number, and tries three comparisons in this order:
//
//   - The ids are equal. This match wins even if its message already has a final state, so a
//     repeated receipt is never applied to another message.
//   - The ids are equal except for letter case and leading zeros.
//   - The receipt's second id (d.OutID) matches in the same way.
//
// The last two comparisons must match exactly one attempt.
//
// The result "wait" is true if a recent attempt has no response yet. That response may contain the
// exact id, so the caller should try again.
func (af *attemptFinder) attemptByPhone(d *store.DeliveryReport) (found store.Attempt, wait bool) {
	id, other := foldID(d.BizID), foldID(d.OutID)
	if id == "" || d.Phone == "" {
		return found, false
	}
	if numericID.MatchString(id) { // fast path: openAttempts uses an index
		if fits := af.openAttempts(d, d.BizID); len(fits) == 1 {
			return fits[0], false
		}
	}
	sent, err := af.node.Store.AttemptsTo(provider.BareNumber(d.Phone), receiptLookBack)
	if err != nil {
		return found, true
	}
	byID := make(map[string][]store.Attempt)
	for _, attempt := range sent {
		switch a, err := af.node.Store.Attempt(attempt); {
		case err != nil || a.Begun > d.DoneAt: // the attempt was purged, or is newer than the receipt
		case a.BizID == d.BizID:
			return a, false
		case a.BizID == "":
			wait = wait || af.node.Now().Sub(time.UnixMilli(a.Begun)) < answerExpected
		default:
			byID[foldID(a.BizID)] = append(byID[foldID(a.BizID)], a)
		}
	}
	fits := byID[id]
	if len(fits) == 0 && other != "" {
		fits = byID[other]
	}
	if len(fits) == 0 && !wait && len(sent) == receiptLookBack {
		fits = af.openAttempts(d, d.BizID, d.OutID)
	}
	if wait || len(fits) != 1 {
		return found, wait
	}
	return fits[0], false
}

// openAttempts looks up the given ids among the attempts that have no receipt yet. It tries
// each id unchanged, in lower case and in upper case. It returns the first match that has the
// phone number d.Phone.
func (af *attemptFinder) openAttempts(d *store.DeliveryReport, bizIDs ...string) []store.Attempt {
	for _, bizID := range bizIDs {
		account, id := path.Split(bizID)
		for _, spelling := range []string{id, strings.ToLower(id), strings.ToUpper(id)} {
			a := af.attemptByPadding(&store.DeliveryReport{BizID: account + spelling, DoneAt: d.DoneAt})
			if _, n := memberOf(&a, d.Phone); n != 0 {
				return []store.Attempt{a}
			}
		}
	}
	return nil
}

// attemptWithoutPhone finds the unfinished attempt for a receipt that has no phone number.
// Letter case is ignored only in ids that match numericID, because other ids may be
// case-sensitive. A receipt can have two ids, one in a TLV and one in its text. Two numeric ids
// may be the same number, once in hexadecimal and once in decimal. The second id is then
// ignored, because it could match an unrelated message by chance.
func (af *attemptFinder) attemptWithoutPhone(d *store.DeliveryReport) store.Attempt {
	ids := []string{d.BizID}
	if d.OutID != "" && !(isNumber(d.BizID) && isNumber(d.OutID)) {
		ids = append(ids, d.OutID)
	}
	for _, id := range ids {
		if numericID.MatchString(foldID(id)) {
			if fits := af.openAttempts(d, id); len(fits) == 1 {
				return fits[0]
			}
		} else if a := af.attemptByPadding(&store.DeliveryReport{BizID: id, DoneAt: d.DoneAt}); a.ID != 0 {
			return a
		}
	}
	return store.Attempt{}
}

// isNumber reports whether the message_id in a BizID has only decimal or hexadecimal digits.
func isNumber(bizID string) bool {
	return strings.Trim(path.Base(bizID), "0123456789abcdefABCDEF") == ""
}

// attemptByPadding finds an unfinished attempt by the receipt's id, ignoring leading zeros. The
// match must be unique.
func (af *attemptFinder) attemptByPadding(d *store.DeliveryReport) (found store.Attempt) {
	n := strings.LastIndexByte(d.BizID, '/') + 1
	for id := strings.TrimLeft(d.BizID[n:], "0"); n > 0 && len(id) <= maxPaddedID; id = "0" + id {
		if a, err := af.node.Store.AttemptByBizID(d.BizID[:n] + id); err == nil && a.Begun <= d.DoneAt {
			if found.ID != 0 {
				return store.Attempt{}
			}
			found = a
		}
	}
	return found
}

// foldID normalizes a BizID, the provider's id for an attempt. For a message centre, the BizID
// has the form "account/message_id". foldID lowercases the message_id and removes its leading
// zeros, so "a/00FF" becomes "a/ff". It returns "" for a BizID without a slash.
func foldID(bizID string) string {
	n := strings.LastIndexByte(bizID, '/') + 1
	if n == 0 {
		return ""
	}
	return bizID[:n] + strings.ToLower(strings.TrimLeft(bizID[n:], "0"))
}
