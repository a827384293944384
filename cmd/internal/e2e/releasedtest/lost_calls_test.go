package releasedtest

import (
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
)

// Another program uses the same cloud account, without OutIds. It sends these values, this long
// before the bridge starts.
const (
	otherValues = `{"code":"000000","name":"other","order":"0","place":"0"}`
	earlierBy   = 2 * time.Minute
)

// otherProgramSends fills the provider's list with the rows of that program.
func otherProgramSends(r *run) {
	for _, c := range r.cases {
		if c.earlier != "" {
			r.sim.sendEarlier(r.t, earlierBy, c.to, c.earlier, otherValues)
		}
	}
}

var (
	lostCallAccounts   = []account{{name: "lost", protocol: smpp34, cases: lostCalls}}
	lostAnswerAccounts = []account{{name: "lost", protocol: smpp34, cases: lostAnswers}}
	batchAccounts      = []account{{name: "batches", protocol: smpp34, cases: refusedBatches}}
)

// addLost adds a case whose first call gets no usable answer. Ordinary cases follow, because
// failures in a row would open the route's circuit.
func (g *traffic) addLost(text string, fault aliyunsim.FaultKind, executed bool) *testCase {
	c := g.add(text)
	c.lost = aliyunsim.Fault{Kind: fault, Executed: executed, Suffix: c.to, Count: 1}
	for range 4 {
		g.add(codeText)
	}
	return c
}

// lostCalls loses calls before and after they take effect. Codes are sent again, but coupons are not.
func lostCalls(g *traffic) {
	for _, earlier := range []string{"", "SMS_CODE", "SMS_ORDER"} {
		g.addLost(codeText, aliyunsim.FaultDrop, false).earlier = earlier
		g.addLost(codeText, aliyunsim.FaultHTML502, true).earlier = earlier
	}
	g.addLost(couponText, aliyunsim.FaultError500, false)
	g.addLost(couponText, aliyunsim.FaultDrop, true)
	g.addLost(codeText, aliyunsim.FaultBusiness, false).lost.Code = "isp.SYSTEM_ERROR"
	g.addLost(codeText, aliyunsim.FaultBusiness, true).lost.Code = "isp.GATEWAY_ERROR"
}

// lostAnswers is for a provider without OutIds. There, the call's own row looks like another program's.
func lostAnswers(g *traffic) {
	g.addLost(codeText, aliyunsim.FaultDrop, true)
	g.addLost(codeText, aliyunsim.FaultDrop, false)
}

// refusedBatches makes a batch of each text. The provider refuses it because of its last phone.
// The other program has written to one phone of the first batch.
func refusedBatches(g *traffic) {
	for _, batch := range []struct{ text, earlier string }{{orderText, "SMS_ORDER"}, {fetchText, ""}} {
		for range 12 {
			g.add(batch.text)
		}
		g.add(batch.text).earlier = batch.earlier
		g.add(batch.text).failure = "isv.MOBILE_NUMBER_ILLEGAL"
	}
}

// inBatches submits during a pause of the route, so that the messages leave together.
func inBatches(r *run) {
	r.admin("POST", "/v1/brakes", `{"kind":"route","name":"main"}`)
	for _, c := range r.cases {
		r.clients[c.account].submit(c, "submit")
	}
	r.admin("DELETE", "/v1/brakes/route/main", "")
	r.settle()
	r.got.addLedger(r.sim.Ledger())
}
