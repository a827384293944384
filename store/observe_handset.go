package store

// A handsetTime is the time that one message took to reach the handset.
type handsetTime struct {
	class, route string
	ms           int64
}

// timeHandset notes the time of message n, which has just reached the given final status. It does
// not change the replicated state.
func (t *txn) timeHandset(n Number, raw []byte, status *Status, e *end) {
	reported := e.attempt != nil // false for the parts of a long message
	if !t.observed || !reported || e.ending != EndDelivered {
		return
	}
	acceptedAt := status.AcceptedAt
	if status.Partner != 0 { // With second_way, the time runs from the client's submit to the first delivery.
		partner, _ := t.status(status.Partner)
		if partner.Ending == EndDelivered {
			return
		}
		acceptedAt = min(acceptedAt, partner.AcceptedAt)
	}
	t.handsetTimes = append(t.handsetTimes, handsetTime{
		class: t.classOf(n, raw, e.attempt), route: e.attempt.route, ms: max(status.DoneAt-acceptedAt, 0),
	})
}

// classOf returns the class under which the call sent message n.
func (t *txn) classOf(n Number, raw []byte, call *attemptRecord) string {
	d := decoder{b: raw}
	v := d.view()
	if v.flags&hasParts != 0 { // A long message is stored without a class.
		return call.member(n).class
	}
	d.skipTexts(v.flags)
	d.skipToPhone()
	d.skip(maxString) // phone
	class := d.octets(maxString)
	// Consecutive messages usually have the same class, which saves an allocation.
	if last := len(t.handsetTimes) - 1; last >= 0 && t.handsetTimes[last].class == string(class) {
		return t.handsetTimes[last].class
	}
	return string(class)
}

// reportHandsetTimes passes the times of a committed transaction to the observer.
func (t *txn) reportHandsetTimes() {
	if t.observer.Handset == nil {
		return
	}
	for _, h := range t.handsetTimes {
		t.observer.Handset(h.class, h.route, h.ms)
	}
}
