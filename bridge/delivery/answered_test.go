package delivery

import (
	"encoding/binary"
	"errors"
	"testing"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

// A receipt must not overtake its submit_sm_resp, so a node asks other nodes which responses
// they have written. A "mark" is the serial number of a submit within its session. The asking
// node caches the answers as "all marks up to N", plus individual marks above N. When N grows,
// the cache must drop the individual marks up to the new N.
func TestSingleMarksAreForgotten(t *testing.T) {
	rn := new(remoteNodes)
	n := &remoteNode{node: "n2", sessions: make(map[sessionRef]*answeredMarks)}
	answer := func(mark, upTo uint64) {
		said := binary.BigEndian.AppendUint64([]byte{1}, upTo)
		rn.noteAnswers(n, []store.Origin{{Node: "n2", Incarnation: 1, Session: 1, Mark: mark}}, said, nil)
	}
	for mark := uint64(2); mark <= 500; mark++ {
		answer(mark, 0)
	}
	answer(501, 400)
	single := n.sessions[sessionRef{1, 1}].single
	if got := len(single); got != 101 {
		t.Errorf("individual marks = %d, want 101 (marks 401 to 501)", got)
	}
	for _, mark := range []uint64{2, 400, 401, 501} {
		if !n.hasWritten(&store.Origin{Incarnation: 1, Session: 1, Mark: mark}) {
			t.Errorf("mark %d was lost", mark)
		}
	}
}

// answeredWithin returns the longest time that a submit_sm_resp can take. Some accounts get the
// response only after the provider's API has answered, so their time is longer.
func TestAnsweredWithin(t *testing.T) {
	c, _ := newCourier(t)
	soon := state.AcceptTimeout + state.AnswerMargin
	late := soon + c.policy.Load().Accounts["acked"].AckWithin.Std() + state.AcceptTimeout
	for account, want := range map[string]time.Duration{"any": soon, "acked": late, "nobody": soon} {
		if got := c.answeredWithin(account); got != want {
			t.Errorf("answeredWithin(%s) = %v, want %v", account, got, want)
		}
	}
	if late <= soon+state.AcceptTimeout {
		t.Errorf("test setup: the account \"acked\" must have a positive AckWithin")
	}
}

// The cache must eventually drop the marks of another node's closed sessions.
func TestClosedSessionsAreForgotten(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		there := r.bindElsewhere("n2", "any", 1)
		rn := &r.remoteNodes
		n := &remoteNode{node: "n2", sessions: make(map[sessionRef]*answeredMarks)}
		for i := range uint64(3 * forgetAfter) {
			o := store.Origin{Node: "n2", Incarnation: there.Incarnation, Session: there.Session + i, Mark: 1}
			rn.noteAnswers(n, []store.Origin{o}, []byte{1, 0, 0, 0, 0, 0, 0, 0, 1}, nil)
		}
		if got := len(n.sessions); got > 2*forgetAfter {
			t.Errorf("cached sessions = %d, want at most 2*forgetAfter", got)
		}
		if !n.hasWritten(&store.Origin{Node: "n2", Incarnation: there.Incarnation, Session: there.Session, Mark: 1}) {
			t.Errorf("the open session was removed from the cache")
		}
	})
}

// One request to another node may ask about at most maxQueries submits. A longer list is split
// into several requests.
func TestPeerRequestsAreSplitAtMaxQueries(t *testing.T) {
	const all = 2*maxQueries + 1
	n := &remoteNode{wanted: make(map[store.Origin]*mailbox)}
	box := &mailbox{}
	for i := range uint64(all) {
		n.wanted[store.Origin{Node: "n2", Mark: i}] = box
	}
	rn, asked := &remoteNodes{}, 0
	for {
		origins, boxes := rn.nextQueries(n)
		if len(origins) == 0 {
			break
		}
		if len(origins) > maxQueries || len(boxes) != 1 || !n.asking {
			t.Fatalf("the request covers %d submits and %d mailboxes; want at most maxQueries submits, 1 mailbox and n.asking true", len(origins), len(boxes))
		}
		asked += len(origins)
	}
	if asked != all || n.asking {
		t.Errorf("queried messages = %d, want %d; n.asking = %t, want false", asked, all, n.asking)
	}
}

// When hasWritten finds an individual mark, it removes that mark from the cache. A failed
// request to another node must not clear the remaining marks.
func TestUsedMarkIsForgotten(t *testing.T) {
	o := store.Origin{Node: "n2", Incarnation: 1, Session: 1, Mark: 7}
	rn, n := &remoteNodes{}, &remoteNode{sessions: make(map[sessionRef]*answeredMarks)}
	rn.noteAnswers(n, []store.Origin{o}, []byte{1, 0, 0, 0, 0, 0, 0, 0, 5}, nil)
	if !n.hasWritten(&o) {
		t.Errorf("hasWritten = false, want true")
	}
	if kept := len(n.sessions[sessionRef{1, 1}].single); kept != 0 {
		t.Errorf("individual marks = %d, want 0", kept)
	}
	rn.noteAnswers(n, []store.Origin{o}, nil, errors.New("no way between the nodes"))
	if other := (store.Origin{Node: "n2", Incarnation: 1, Session: 1, Mark: 5}); !n.failing || !n.hasWritten(&other) {
		t.Errorf("after a failed request: n.failing = %t; want true, and the earlier answer must still be cached", n.failing)
	}
}

// A malformed request from another node gets an error.
func TestMalformedPeerRequestFails(t *testing.T) {
	c, _ := newCourier(t)
	for _, octets := range []int{1, queryBytes - 1, queryBytes * (maxQueries + 1)} {
		if _, err := c.answerWritten(t.Context(), "n2", make([]byte, octets)); !errors.Is(err, errBadRequest) {
			t.Errorf("subject %s, request of %d bytes: err = %v, want errBadRequest", subjectWritten, octets, err)
		}
	}
	if _, err := c.answerInFlight(t.Context(), "n2", make([]byte, 7)); !errors.Is(err, errBadRequest) {
		t.Errorf("subject %s, request of 7 bytes: err = %v, want errBadRequest", subjectInFlight, err)
	}
}
