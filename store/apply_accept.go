package store

import (
	"encoding/binary"
	"fmt"
)

// accept applies an Accept command. It stores the messages in their encoded form.
func (t *txn) accept(kind Kind, body []byte) (Result, error) {
	r := readAccept(kind, body)
	if r.in.err != nil {
		return nil, fmt.Errorf("accept: %w", r.in.err)
	}
	if r.token.Seq > 0 {
		if known, err := t.known(&r.token, r.n); known != nil || err != nil {
			return known, err
		}
	}
	result := &AcceptResult{Items: make([]AcceptItem, r.n)}
	sets := t.resolve(r.charges)
	counted := openSets(r.charges)
	var whole wholeVerdict
	var unmatched []Number
	for i := range result.Items {
		if len(r.whole) > 0 && int(r.whole[0].First) == i {
			w := r.whole[0]
			if r.whole = r.whole[1:]; w.Charges >= 0 {
				shared := &sets[w.Charges]
				whole = wholeVerdict{end: i + int(w.Count), shared: shared, limit: t.overLimit(*r, int(w.Count), shared)}
			}
		}
		raw, index := r.next()
		if r.in.err != nil {
			break
		}
		v, err := viewMessage(raw)
		if err != nil {
			return nil, fmt.Errorf("message %d of an accept: %w", i, err)
		}
		t.answerBy = max(t.answerBy, v.answerBy)
		var set *chargeSet
		var open bool
		if index >= 0 {
			set, open = &sets[index], counted[index] == string(v.account) && counted[index] != ""
		}
		if v.flags&flagGrouped == 0 {
			t.multi.end(t)
		}
		if i < whole.end {
			set = whole.chargesOfMember(t, set)
		}
		set = t.withUrgentCredit(set, &v, r)
		if r.request != nil {
			result.Items[i] = t.acceptRequest(r.request, raw, &v, set, open)
		} else {
			result.Items[i] = t.acceptMessage(raw, &v, set, open)
		}
		if i < whole.end && whole.limit >= 0 && result.Items[i].Code == AcceptOverLimit {
			result.Items[i] = AcceptItem{Code: AcceptWholeOverLimit, Limit: uint8(whole.limit)}
		}
		if result.Items[i].Code == AcceptOK && t.isUnmatched(raw, &v) {
			unmatched = append(unmatched, result.Items[i].Number)
		}
		t.multi.add(&result.Items[i])
	}
	t.multi.end(t)
	t.endUnmatched(unmatched)
	t.dropRecent(2 * t.noted)
	t.noted = 0
	if err := r.in.end(); err != nil {
		return nil, fmt.Errorf("accept: %w", err)
	}
	if r.token.Seq > 0 {
		t.remember(&r.token, result)
	}
	return result, nil
}

// openSets returns one account name for each set of charges. A charge names a counter that
// increases when a message is accepted. One kind of counter tracks an account's unfinished
// messages (see OpenKey). If a set includes such a counter, its result is that account.
// Otherwise its result is "".
func openSets(sets [][]Charge) []string {
	accounts := make([]string, len(sets))
	for i, set := range sets {
		for j := range set {
			if account, ok := openAccount(set[j].Key); ok {
				accounts[i] = account
			}
		}
	}
	return accounts
}

// acceptMessage accepts or refuses one message.
func (t *txn) acceptMessage(raw []byte, v *messageView, set *chargeSet, counted bool) AcceptItem {
	if v.policy != 0 && v.policy != t.meta.policy {
		return AcceptItem{Code: AcceptStalePolicy}
	}
	if v.resends != 0 {
		return acceptCopy(t, raw, *v, set, counted)
	}
	if v.partsTimeout > 0 && v.concatenated() {
		part := partSubmission{t: t, raw: raw, view: *v, charges: set, counted: counted}
		return part.apply()
	}
	if v.refusedPart != 0 {
		return AcceptItem{Code: AcceptOverLimit}
	}
	if v.digest != nil {
		if first := t.duplicate(v); first != 0 {
			return AcceptItem{Code: AcceptDuplicate, Number: first}
		}
	}
	if set != nil {
		if limit, _ := set.room(t.at); limit >= 0 {
			return AcceptItem{Code: AcceptOverLimit, Limit: uint8(limit)}
		}
		set.add(t)
	}
	n := t.number(v.shape())
	t.put(bktMessages, key8(uint64(n)), raw)
	if v.digest != nil {
		t.note(n, v)
	}
	if v.concatenated() {
		t.acceptPart(n, raw, v, counted)
	} else {
		t.create(n, raw, v, Status{State: StateAccepted, Action: v.send(), DueAt: sendDue(t.at, v), Counted: counted})
	}
	return AcceptItem{Code: AcceptOK, Number: n}
}

// number allocates the next message number. The message_id is this number written in the format
// s. Short formats wrap around, so two numbers can give the same message_id. A number is
// skipped if its message_id is still in use.
func (t *txn) number(s Shape) Number {
	t.meta.nextNumber++
	if m := s.modulus(); m > 0 {
		for t.meta.nextNumber > m && t.spelt(t.meta.nextNumber, m) {
			t.meta.nextNumber++
		}
	}
	return Number(t.meta.nextNumber)
}

// spelt reports whether the message_id for number n is already in use. Two numbers have the
// same message_id if they are equal modulo m.
func (t *txn) spelt(n, m uint64) bool {
	oldest := uint64(oldestNumber(t.bucket(bktStates).Cursor(), t.bucket(bktGroups).Cursor()))
	for n > m && n-m >= oldest {
		n -= m
		if t.get(bktStates, key8(n)) != nil || t.get(bktGroups, headKey(Number(n))) != nil {
			return true
		}
	}
	return false
}

// sendDue returns when a message is due. This is the earlier of its send time and its expiry
// time.
func sendDue(at int64, v *messageView) int64 {
	at = max(at, v.sendAt)
	if v.expires > 0 {
		at = min(at, v.expires)
	}
	return at
}

// The method "known" detects a retried Accept command. The token is the command's unique id.
// The method returns:
//
//   - the stored result, if the command was already applied
//   - n items with AcceptTokenGone, if the token is outdated
//   - nil, if the token is new
func (t *txn) known(token *Token, n int) (Result, error) {
	if v := t.get(bktTokens, tokenKey(token.Node, token.Incarnation, token.Seq)); v != nil {
		r, err := decodeAcceptResult(v)
		if err != nil {
			return nil, fmt.Errorf("result of a token: %w", err)
		}
		return r, nil
	}
	current, up := t.nodes[token.Node]
	if up && current != token.Incarnation || token.Seq < t.lowest(token) {
		r := &AcceptResult{Items: make([]AcceptItem, n)}
		for i := range r.Items {
			r.Items[i].Code = AcceptTokenGone
		}
		return r, nil
	}
	return nil, nil
}

// lowest returns the lowest Token.Seq that the token's node might still retry.
func (t *txn) lowest(token *Token) uint64 {
	v := t.get(bktTokens, tokenKey(token.Node, token.Incarnation, 0))
	if len(v) != 8 {
		return 0
	}
	return binary.BigEndian.Uint64(v)
}

// remember stores the result of an Accept command, so that a retry gets the same result. It
// also deletes older results that the submitting node no longer needs. This is cheap, because a
// node has at most two Accept commands in flight.
func (t *txn) remember(token *Token, r *AcceptResult) {
	lowest := min(token.Lowest, token.Seq)
	if known := t.lowest(token); lowest > known {
		v := binary.BigEndian.AppendUint64(t.arena.empty(8), lowest)
		t.put(bktTokens, tokenKey(token.Node, token.Incarnation, 0), v)
		from := tokenKey(token.Node, token.Incarnation, 1)
		to := tokenKey(token.Node, token.Incarnation, lowest)
		t.delRange(bktTokens, from, to)
	}
	v := appendAcceptResult(t.arena.empty(8+3*len(r.Items)), r)
	t.put(bktTokens, tokenKey(token.Node, token.Incarnation, token.Seq), v)
}
