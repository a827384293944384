package main

import (
	"net"
	"testing"
	"time"

	"smppbridge/cluster/testdata/lowport"
	"smppbridge/smpp"
)

func TestSessionsGoRoundTheNodes(t *testing.T) {
	one, two := &fakeSMSC{password: "secret"}, &fakeSMSC{password: "secret"}
	o := optionsFor(one.serve(t) + "," + two.serve(t))
	// Both servers assign the same message_ids, so receipts would be ambiguous. Request none.
	o.message.registered = false
	s := mustLoad(t, t.Context(), o)
	if s.OK != 2000 || s.SessionsLost != 0 {
		t.Errorf("accepted submits = %d, lost sessions = %d; want 2000 and 0", s.OK, s.SessionsLost)
	}
	for i, c := range []*fakeSMSC{one, two} {
		c.mu.Lock()
		if c.binds != 2 || c.accepted != 1000 {
			t.Errorf("node %d: binds = %d, submits = %d; want 2 and 1000", i+1, c.binds, c.accepted)
		}
		c.mu.Unlock()
	}
}

// The first node accepts one session and then goes down. smppload must reconnect that session
// to the second node.
func TestReconnectFindsAnotherNode(t *testing.T) {
	l := lowport.Listen(t)
	died := make(chan error, 1)
	go func() { died <- bindAndClose(l) }()
	c := &fakeSMSC{password: "secret"}
	o := optionsFor(l.Addr().String() + "," + c.serve(t))
	o.binds, o.reconnect, o.resubmit = 2, true, true
	s := mustLoad(t, t.Context(), o)
	if err := <-died; err != nil {
		t.Errorf("the first node failed to accept the bind: %v", err)
	}
	if s.OK != 2000 || s.Remade != 1 || s.SessionsLost != 0 {
		t.Errorf("accepted submits = %d, reconnects = %d, lost sessions = %d; want 2000, 1 and 0", s.OK, s.Remade, s.SessionsLost)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.binds != 2 {
		t.Errorf("the second node has %d binds, want 2", c.binds)
	}
}

// bindAndClose accepts one bind, then closes the listener and the connection.
func bindAndClose(l net.Listener) error {
	conn, err := l.Accept()
	if err != nil {
		return err
	}
	defer conn.Close()
	defer l.Close()
	h, _, err := smpp.NewReader(conn, smpp.MaxPDU).Next()
	if err != nil {
		return err
	}
	_, err = conn.Write(smpp.Append(nil, smpp.StatusOK, h.Sequence, &smpp.BindResp{Type: smpp.Transceiver}))
	return err
}

func TestAddressesMustHavePorts(t *testing.T) {
	o := optionsFor("127.0.0.1:2775,127.0.0.1")
	if _, err := newFleet(o); err == nil {
		t.Error("an address without a port was accepted")
	}
}

func TestLongestGapIsBetweenTwoOK(t *testing.T) {
	l := newLedger(nil, nil)
	for i, at := range []time.Duration{2000, 2500, 4000, 4100, 9000} { // arrival times of the responses, in milliseconds
		b := batch{now: at * time.Millisecond, answers: []answer{{id: messageID{numeric: true, number: uint64(i)}, key: newSubmitKey(int64(i), 0)}}}
		if i == 4 {
			b.answers[0].status = smpp.StatusSysErr
		}
		l.record(&b)
	}
	if l.gap != 1500*time.Millisecond {
		t.Errorf("the longest pause between two ESME_ROK responses is %v, want 1.5s", l.gap)
	}
}
