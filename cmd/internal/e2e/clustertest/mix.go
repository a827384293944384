//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/smpp"
)

// These settings belong to the test scenario "mix", which injects all kinds of API faults
// together.
const (
	// mixResendAfter is how long a node waits before it resends a message. After this time, a
	// query to the API reliably shows whether the message was sent.
	mixResendAfter = "8s"
	// mixDrain is how long the test waits for the last receipts. It is long enough for any
	// unsent message to expire.
	mixDrain        = 4 * time.Minute
	mixMinDelivered = 0.7 // share of DELIVRD receipts that a run needs to pass
	// A node needs two minutes to notice a missing delivery report. So reports are dropped only
	// in runs longer than mixShort.
	mixShort       = time.Minute
	mixMinInterval = 3 * time.Second // minimum time between changes of the faults
	mixMaxInterval = 7 * time.Second
)

// mixFleet returns the ESMEs of one node. All nodes together get 500 messages per second.
func (t *traffic) mixFleet(home int) []*esme {
	nodes := float64(len(t.addrs))
	trx := func(account string, rate float64, source func() (*part, *smpp.SubmitSM)) *esme {
		return &esme{traffic: t, account: account, kind: smpp.Transceiver, home: home, rate: rate * t.load / nodes,
			source: source, window: 100}
	}
	return []*esme{
		trx("mix-code", 135, t.code("mix-code", "登录码%s，请勿转发。")),
		trx("mix-capped", 3, t.capped.next),
		trx("mix-notice", 125, t.textTo("mix-notice", sharedPhone)), trx("mix-notice", 100, t.text("mix-notice")),
		trx("mix-advert", 115, t.advert("mix-advert")),
		trx("mix-submitted", 10, t.text("mix-submitted")),
		trx("mix-long", 12, func() (*part, *smpp.SubmitSM) { return t.longs.next(home) }),
	}
}

// sharedPhone returns the phone number for message n. All messages share 200 numbers.
func sharedPhone(n int) string { return fmt.Sprintf("137%08d", n%200) }

// advert returns a generator of advertising SMS. Each ends with the required opt-out notice.
func (t *traffic) advert(account string) func() (*part, *smpp.SubmitSM) {
	return func() (*part, *smpp.SubmitSM) {
		n := t.book.number()
		m := t.book.compose(account, phone(n), fmt.Sprintf("advert %08d", n), 1)
		return m.parts[0], submits(m, m.content+"，拒收请回复R", smpp.DataCodingUCS2)[0]
	}
}

// mix injects all kinds of API faults together, for the duration of --mix.
func mix(ctx context.Context, r *round) error {
	a := r.cluster.lab.api
	over := time.Now().Add(r.options.mix)
	var err error
	for err == nil && time.Now().Before(over) {
		if err = a.injectFaults(r.random, r.options.mix > mixShort); err == nil {
			err = pause(ctx, mixMinInterval+rand.N(mixMaxInterval-mixMinInterval))
		}
	}
	for _, n := range r.cluster.nodes { // save the metrics for debugging
		if b, askErr := n.get(ctx, "/metrics"); askErr == nil {
			_ = os.WriteFile(filepath.Join(r.cluster.dir, n.id+".metrics"), b, 0o600)
		}
	}
	return errors.Join(err, a.clearFaults())
}

// clearFaults ends all faults. The API simulator then sends the delivery reports that it has
// held back.
func (a *api) clearFaults() error {
	a.balancer.setFailureRates(failureRates{})
	err := errors.Join(a.sim.SetFaults(nil), a.sim.EndOutages())
	a.sim.ReleaseReports()
	return err
}

// injectFaults activates a random set of faults. If the last argument is true, the API also
// drops some delivery reports.
func (a *api) injectFaults(random *rand.Rand, lose bool) error {
	faults := append(callFaults(), reportFaults()...)
	if lose {
		faults = append(faults, aliyunsim.Fault{Kind: aliyunsim.FaultReportLose, Probability: 0.01})
	}
	if random.IntN(2) == 0 {
		faults = append(bursts(random), faults...)
	}
	err := a.sim.SetFaults(faults)
	if random.IntN(4) == 0 {
		err = errors.Join(err, a.sim.BeginOutage(outage(random)))
	}
	a.balancer.setFailureRates([]failureRates{{}, {before: 0.1, after: 0.1}, {before: 0.5, after: 0.3}, {before: 1}}[random.IntN(4)])
	return err
}

// outage returns a random outage of one endpoint or of all endpoints.
func outage(random *rand.Rand) aliyunsim.Outage {
	kinds := []aliyunsim.OutageKind{aliyunsim.OutageRefuse, aliyunsim.OutageBlackHole, aliyunsim.OutageError500,
		aliyunsim.OutageHTML502, aliyunsim.OutageEmpty503}
	where := []string{endpoint(mixPortA), endpoint(mixPortB), endpoint(mixPortA), endpoint(mixPortB), ""}
	return aliyunsim.Outage{Kind: kinds[random.IntN(len(kinds))], Endpoint: where[random.IntN(len(where))],
		ForMS: 1000 + random.IntN(5000)}
}

// bursts returns one random fault that affects a limited number of API calls. Successful calls
// are mixed in, so the bridge's circuit breaker does not stay open for long.
func bursts(random *rand.Rand) aliyunsim.Faults {
	all := aliyunsim.Faults{
		{Kind: aliyunsim.FaultThrottle, Count: 8, Probability: 0.5},
		{Kind: aliyunsim.FaultBusiness, Code: "isv.AMOUNT_NOT_ENOUGH", Count: 2, Probability: 0.02},
		{Kind: aliyunsim.FaultGateway, Code: "InvalidAccessKeyId.NotFound", Status: 404, Count: 2, Probability: 0.02},
		{Kind: aliyunsim.FaultBusiness, Code: "isp.GATEWAY_ERROR", Executed: true, Count: 10, Probability: 0.5},
		{Kind: aliyunsim.FaultReset, Executed: true, Count: 10, Probability: 0.5},
		{Kind: aliyunsim.FaultHang, DelayMS: 2500, Count: 20, Probability: 0.5},
	}
	i := random.IntN(len(all))
	return all[i : i+1 : i+1]
}

// callFaults returns occasional faults for send calls and queries.
func callFaults() aliyunsim.Faults {
	const query = "QuerySendDetails"
	return aliyunsim.Faults{
		{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Suffix: "404"},
		{Kind: aliyunsim.FaultBusiness, Code: "isv.BUSINESS_LIMIT_CONTROL", Message: "触发分钟级流控Permits:1", Probability: 0.002},
		{Kind: aliyunsim.FaultLatency, Probability: 0.2, DelayMS: 50, JitterMS: 300},
		{Kind: aliyunsim.FaultLatency, Probability: 0.01, DelayMS: 1200},
		{Kind: aliyunsim.FaultHang, Probability: 0.01, DelayMS: 2500},
		{Kind: aliyunsim.FaultBlackHole, Probability: 0.003},
		{Kind: aliyunsim.FaultReset, Executed: true, Probability: 0.01},
		{Kind: aliyunsim.FaultReset, Probability: 0.005},
		{Kind: aliyunsim.FaultDrop, Executed: true, Probability: 0.01},
		{Kind: aliyunsim.FaultDrop, Probability: 0.01},
		{Kind: aliyunsim.FaultError500, Executed: true, Probability: 0.005},
		{Kind: aliyunsim.FaultError500, Probability: 0.005},
		{Kind: aliyunsim.FaultHTML502, Executed: true, Probability: 0.005},
		{Kind: aliyunsim.FaultHTML502, Probability: 0.005},
		{Kind: aliyunsim.FaultEmpty503, Probability: 0.005},
		{Kind: aliyunsim.FaultTruncated, Executed: true, Probability: 0.005},
		{Kind: aliyunsim.FaultGarbage, Executed: true, Probability: 0.005},
		{Kind: aliyunsim.FaultRedirect, Probability: 0.002},
		{Kind: aliyunsim.FaultSlowBody, Probability: 0.005, DelayMS: 600},
		{Kind: aliyunsim.FaultIdleClose, Probability: 0.01, DelayMS: 50},
		{Kind: aliyunsim.FaultBusiness, Code: "isp.SYSTEM_ERROR", Executed: true, Probability: 0.005},
		{Kind: aliyunsim.FaultBusiness, Code: "isp.SYSTEM_ERROR", Probability: 0.005},
		{Kind: aliyunsim.FaultLatency, Action: query, Probability: 0.3, DelayMS: 20, JitterMS: 300},
		{Kind: aliyunsim.FaultError500, Action: query, Probability: 0.03},
		{Kind: aliyunsim.FaultHTML502, Action: query, Probability: 0.02},
		{Kind: aliyunsim.FaultTruncated, Action: query, Probability: 0.01},
		{Kind: aliyunsim.FaultGarbage, Action: query, Probability: 0.01},
		{Kind: aliyunsim.FaultThrottle, Action: query, Probability: 0.03},
		{Kind: aliyunsim.FaultBlackHole, Action: query, Probability: 0.01},
	}
}

// reportFaults returns faults for delivery reports and query results.
func reportFaults() aliyunsim.Faults {
	return aliyunsim.Faults{
		{Kind: aliyunsim.FaultReportEarly, Probability: 0.05},
		{Kind: aliyunsim.FaultReportNoOutID, Probability: 0.05},
		{Kind: aliyunsim.FaultReportLate, Probability: 0.1, DelayMS: 3000, JitterMS: 10_000},
		{Kind: aliyunsim.FaultReportDuplicate, Probability: 0.05, DelayMS: 50, JitterMS: 3000},
		{Kind: aliyunsim.FaultReportWithhold, Probability: 0.02},
		{Kind: aliyunsim.FaultReportUnlisted, Probability: 0.2, DelayMS: 1000, JitterMS: 2500},
	}
}
