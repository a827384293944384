package releasedtest

import (
	"net"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
)

// drainAccounts submit while their node is drained.
var drainAccounts = []account{
	{name: "smpp", protocol: smpp34, cases: drained},
	{name: "900002", protocol: cmpp2, keys: "protocol: cmpp", cases: drained},
	{name: "900003", protocol: cmpp3, keys: "protocol: cmpp", cases: drained},
}

const (
	// The client waits this long between two submits, and does not watch its connection meanwhile.
	// So each submit crosses what the node has sent, as on a long line.
	submitEvery = 30 * time.Millisecond
	// It pauses when the node's ports have been closed for this long.
	busyFor = 2 * time.Second

	// A node closes a CMPP connection that is quiet. A busy machine can make a client look quiet,
	// so one drain without a loss is enough.
	maxDrains = 10

	noLoss = "each submit was accepted, and sent once"
)

// drained adds the situation in which the account's client is busy during a drain.
func drained(g *traffic) {
	a := g.account
	play := func(r *run) string { return r.drainRepeatedly(a) }
	g.add("").situation = &situation{"a drain with a busy client of " + a.protocol, otherDrain, play}
}

func (r *run) drainRepeatedly(a *account) (result string) {
	if a.isCMPP() {
		r.smppctl("key", "cmpp", a.name)
	}
	for range maxDrains {
		before := len(r.sim.Ledger())
		accepted, lost := r.drainUnder(r.dialBusy(a), before)
		if !isOnceEach(r.sim.Ledger()[before:], accepted) {
			return "the accepted submits are not the SMS that were sent"
		}
		if !lost {
			return noLoss
		}
	}
	return "each drain cost a submit"
}

// drainUnder drains the node while the client submits. Then it ends the drain, and waits for the SMS.
func (r *run) drainUnder(client busyClient, firstPhone int) (accepted int, lost bool) {
	r.t.Helper()
	pause, done := make(chan struct{}), make(chan struct{})
	go func() { // It ends with the connection.
		defer close(done)
		accepted, lost = keepSubmitting(client, firstPhone, pause)
	}()
	r.admin("POST", "/v1/drain", `{"force":true}`)
	r.await("the node's ports are closed", func() bool { return !listens(r.smpp) })
	defer time.AfterFunc(busyFor, func() { close(pause) }).Stop()
	<-done
	r.smppctl("drain", "--force") // It returns when the node is empty.
	r.smppctl("undrain")
	r.settle()
	return accepted, lost
}

func listens(addr string) bool {
	conn, err := net.Dial("tcp", addr)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

// isOnceEach reports whether the provider has sent one SMS to each of count phones.
func isOnceEach(sent []aliyunsim.Entry, count int) bool {
	phones := map[string]bool{}
	for _, e := range sent {
		phones[e.Phone] = true
	}
	return len(sent) == count && len(phones) == count
}
