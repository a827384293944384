package main

import (
	"encoding/json"
	"fmt"
	"io"
	"time"
)

// A summary holds the results of a load test. The flag --json prints one field per line, so
// scripts need no JSON parser. Fields that end in _ms are in milliseconds. Percentiles are
// accurate to 0.8%. The field "receipts" is omitted if no receipts were requested or received.
// The field "series" appears only with --series.
//
// "smppload http" uses the same fields. Binds is then the number of connections, Submitted is
// the number of requests, and OK is the number of HTTP 200 responses.
type summary struct {
	Config config `json:"config"`

	Binds       int               `json:"binds"`
	Window      int               `json:"window"`
	Rate        int64             `json:"rate"`          // requested messages per second (0 without --rate)
	Seconds     float64           `json:"seconds"`       // time from the start to the last ESME_ROK
	Messages    uint64            `json:"messages"`      // messages whose parts were all written
	Submitted   uint64            `json:"submitted"`     // submit_sm PDUs written, including those sent again
	OK          uint64            `json:"ok"`            // submits answered with ESME_ROK
	OKRate      float64           `json:"ok_per_second"` // OK divided by Seconds
	Statuses    map[string]uint64 `json:"statuses"`      // number of responses by command_status
	Unanswered  uint64            `json:"unanswered"`    // submits that still had no response when the load test ended
	Unknown     uint64            `json:"unknown"`       // submits whose response was lost when a connection broke
	Resubmitted uint64            `json:"resubmitted"`   // submits sent again after a reconnect
	Repeated    uint64            `json:"repeated_ids"`  // responses with a duplicate message_id

	P50  float64 `json:"p50_ms"` // latency from the intended send time to the submit_sm_resp
	P90  float64 `json:"p90_ms"`
	P99  float64 `json:"p99_ms"`
	P999 float64 `json:"p999_ms"`
	Max  float64 `json:"max_ms"`
	// LateP99 is the 99th percentile of the delay between the intended and the actual send
	// time. The latencies above include this delay. So if LateP99 is close to P99, most of the
	// latency arose inside smppload.
	LateP99 float64 `json:"late_p99_ms"`
	Gap     float64 `json:"longest_gap_ms"` // longest time in which no session received an ESME_ROK

	Receipts *receiptSummary `json:"receipts,omitempty"`

	SessionsLost int     `json:"sessions_lost"`          // sessions that broke and did not reconnect
	LostBecause  string  `json:"lost_because,omitempty"` // first error of any session, including sessions that reconnected
	Broken       int     `json:"connections_broken"`
	Remade       int     `json:"connections_remade"`
	Stray        uint64  `json:"stray"`              // PDUs that are unsolicited, malformed or on the wrong bind
	CPU          float64 `json:"cpu_us_per_message"` // CPU time of smppload per submit_sm, in microseconds

	Series []seriesRow `json:"series,omitempty"`

	strict bool
}

// A config holds the options that affect the measurement. It contains no message text and no
// password.
type config struct {
	HTTP           bool           `json:"http,omitempty"` // whether the load test used the HTTP API
	Addr           string         `json:"addr"`
	TLS            bool           `json:"tls"`
	SystemID       string         `json:"system_id"`
	Version        string         `json:"interface_version"`
	BindMode       string         `json:"bind_mode"`          // "trx" (transceiver) or "pair" (transmitter and receiver)
	Idle           bool           `json:"idle"`               // whether the sessions bind without submitting
	Schedule       string         `json:"schedule,omitempty"` // value of --schedule
	Duration       float64        `json:"duration_seconds"`   // planned duration (0 means no limit)
	Limit          int64          `json:"message_limit"`      // maximum number of messages (0 means no limit)
	First          int64          `json:"first"`              // number of the first message
	Texts          int            `json:"texts"`              // number of different texts
	Seed           *uint64        `json:"seed,omitempty"`     // seed for choosing texts at random, or nil
	DataCodings    map[string]int `json:"data_codings"`       // number of texts per data_coding
	Long           string         `json:"long"`               // format for multipart texts: payload, udh8, udh16 or sar
	MostParts      int            `json:"most_parts"`         // number of parts of the longest text
	Registered     bool           `json:"registered"`         // whether receipts are requested
	ReceiptsWithin float64        `json:"receipts_within_seconds"`
	ExpectStates   string         `json:"expect_states"`
	Strict         bool           `json:"strict"`
	Reconnect      bool           `json:"reconnect"`
	Resubmit       bool           `json:"resubmit"`
}

// A receiptSummary holds the results of matching receipts to submits by message_id. Each
// accepted submit_sm should get exactly one receipt. The state and the addresses of a receipt
// are checked only with --registered.
type receiptSummary struct {
	Received       uint64            `json:"received"`              // submits that got a receipt
	Missing        uint64            `json:"missing"`               // accepted submits without a receipt
	MissingIDs     []string          `json:"missing_ids,omitempty"` // sample of the message_ids without a receipt
	Awaited        bool              `json:"awaited"`               // whether smppload waited for receipts at the end
	Duplicate      uint64            `json:"duplicate"`             // additional receipts for the same submit_sm
	Redelivered    uint64            `json:"redelivered"`           // receipts repeated after a broken connection (not counted in Duplicate)
	Unknown        uint64            `json:"unknown_ids"`           // receipts whose message_id was not assigned in this run
	OfUnanswered   uint64            `json:"of_unanswered"`         // receipts whose submit_sm_resp was lost (not counted in Unknown)
	Early          uint64            `json:"early"`                 // receipts read before their submit_sm_resp on the same connection
	Overtook       uint64            `json:"overtook"`              // receipts read before their submit_sm_resp on another connection (allowed)
	Odd            uint64            `json:"odd"`                   // receipts whose text and TLVs have different message_ids
	WrongAddresses uint64            `json:"wrong_addresses"`       // receipts whose addresses do not match the submit_sm
	WrongState     uint64            `json:"wrong_state"`           // receipts whose state is unexpected, or differs between text and TLVs
	Interim        uint64            `json:"interim"`               // receipts with a non-final state, which smppload never requests
	Incoming       uint64            `json:"incoming"`              // deliver_sm PDUs that were not receipts
	States         map[string]uint64 `json:"states"`                // number of receipts by message_state
	P50            float64           `json:"receipt_p50_ms"`        // latency from the intended send time to the first receipt
	P90            float64           `json:"receipt_p90_ms"`
	P99            float64           `json:"receipt_p99_ms"`
	P999           float64           `json:"receipt_p999_ms"`
	Max            float64           `json:"receipt_max_ms"`
	EndToEnd       float64           `json:"completed_per_second"` // Received divided by AllSeconds
	AllSeconds     float64           `json:"completed_seconds"`    // time from the start to the last new receipt
}

// summary computes the results. Call it only after all goroutines of the load test have ended.
func (f *fleet) summary(awaited bool, cpu time.Duration) *summary {
	l := f.run.ledger
	l.mu.Lock()
	defer l.mu.Unlock()
	s := &summary{
		Config: f.config(), strict: f.opts.strict,
		Binds: f.opts.binds, Window: f.opts.window, Rate: f.opts.schedule.rate,
		Seconds: l.lastOK.Seconds(), Unknown: l.unknown, Repeated: l.matches.repeated, Stray: l.stray,
		Statuses: make(map[string]uint64), Gap: ms(l.gap),
	}
	s.setLatencies(&l.latency, &l.late)
	for st, n := range l.statuses {
		s.Statuses[st.String()] = n
		if st == 0 {
			s.OK = n
		}
	}
	for _, b := range f.binds {
		s.addBind(b, l.checks)
	}
	s.OKRate = perSecond(s.OK, l.lastOK)
	if s.Submitted > 0 {
		s.CPU = float64(cpu.Nanoseconds()) / 1e3 / float64(s.Submitted)
	}
	if l.checks != nil || len(l.states) > 0 || l.incoming > 0 {
		s.Receipts = l.receiptSummaryLocked(awaited)
	}
	if l.series != nil {
		s.Series = l.series.result()
	}
	return s
}

// setLatencies sets the latency percentiles and LateP99.
func (s *summary) setLatencies(latency, late *histogram) {
	s.P50, s.P90, s.P99 = ms(latency.quantile(0.5)), ms(latency.quantile(0.9)), ms(latency.quantile(0.99))
	s.P999, s.Max, s.LateP99 = ms(latency.quantile(0.999)), ms(latency.max), ms(late.quantile(0.99))
}

// addBind adds the counters of one session to the summary. If c is not nil, it also records the
// session's unanswered submits in c.
func (s *summary) addBind(b *bind, c *receiptChecker) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s.Messages += b.messages
	s.Submitted += b.submitted
	s.Resubmitted += b.resubmitted
	s.Broken += b.broken
	s.Remade += b.reconnects
	if b.lostLocked() {
		s.SessionsLost++
	}
	if b.err != nil && s.LostBecause == "" {
		s.LostBecause = b.err.Error()
	}
	for _, r := range b.takeUnansweredLocked() {
		s.Unanswered++
		if c != nil {
			c.recordUnanswered(r.key)
		}
	}
}

// config returns the options for the summary.
func (f *fleet) config() config {
	o, t := &f.opts, f.run.texts
	c := config{
		Addr: o.addr, TLS: f.run.dialer.tls != nil, SystemID: o.systemID, BindMode: bindModes[0], Idle: o.hold,
		Version: fmt.Sprintf("0x%02x", o.version), Duration: o.schedule.duration.Seconds(),
		Limit: o.schedule.messages, First: o.first, Texts: len(t.messages), DataCodings: make(map[string]int),
		Long: longForms[o.message.long], MostParts: t.maxPartCount(), Registered: o.message.registered,
		ReceiptsWithin: o.receipts.Seconds(), ExpectStates: o.expect.String(), Strict: o.strict,
		Reconnect: o.reconnect, Resubmit: o.resubmit,
	}
	if o.pair {
		c.BindMode = bindModes[1]
	}
	if p := o.schedule.plan; p != nil {
		c.Schedule, c.Duration = p.text, p.length().Seconds()
	}
	if t.random {
		c.Seed = &t.seed
	}
	for value, n := range t.codings {
		c.DataCodings[fmt.Sprintf("0x%02x", value)] = n
	}
	return c
}

// maxMissingIDs is the maximum length of receiptSummary.MissingIDs.
const maxMissingIDs = 5

// receiptSummaryLocked computes the receipt statistics. Call it only once, because it modifies
// the counters in l.checks.
func (l *ledger) receiptSummaryLocked(awaited bool) *receiptSummary {
	m := &l.matches
	r := &receiptSummary{
		Received: m.both, Missing: m.missing(), Awaited: awaited,
		Duplicate: m.duplicates, Unknown: m.unknown(), Odd: l.idMismatches, Incoming: l.incoming,
		States: make(map[string]uint64),
		P50:    ms(l.delay.quantile(0.5)), P90: ms(l.delay.quantile(0.9)), P99: ms(l.delay.quantile(0.99)),
		P999: ms(l.delay.quantile(0.999)), Max: ms(l.delay.max),
		EndToEnd: perSecond(m.both, l.lastDone), AllSeconds: l.lastDone.Seconds(),
	}
	for st, n := range l.states {
		// The counts are added up, because all non-standard states have the same name.
		r.States[st.String()] += n
	}
	c := l.checks
	if c == nil {
		r.Missing = 0 // This load test requested no receipts, so none can be missing.
		return r
	}
	r.MissingIDs = m.missingIDs(maxMissingIDs)
	r.OfUnanswered, r.Redelivered = c.countForLostResponses(), c.countRedelivered()
	r.Unknown -= r.OfUnanswered
	r.Duplicate -= r.Redelivered
	r.Early, r.Overtook, r.WrongAddresses, r.WrongState, r.Interim = c.early, c.overtook, c.wrongAddresses, c.wrongState, c.interim
	return r
}

// failed returns an error if the load test failed. Possible causes are a lost session, an
// unanswered submit_sm or a missing receipt. With --strict, any wrong receipt is also a
// failure.
func (s *summary) failed() error {
	switch {
	case s.Config.HTTP && s.Unanswered > 0:
		return fmt.Errorf("%d requests unanswered: %s", s.Unanswered, s.LostBecause)
	case s.SessionsLost > 0:
		return fmt.Errorf("%d sessions lost with %d submit_sm unanswered: %s", s.SessionsLost, s.Unanswered, s.LostBecause)
	case s.Unanswered > 0:
		return fmt.Errorf("%d submit_sm unanswered", s.Unanswered)
	case s.Receipts != nil && s.Receipts.Awaited && s.Receipts.Missing > 0:
		return fmt.Errorf("%d receipts missing", s.Receipts.Missing)
	case s.strict:
		return s.strictError()
	}
	return nil
}

// strictError runs the additional checks of --strict, and returns the first error.
func (s *summary) strictError() error {
	r := s.Receipts
	if r == nil {
		r = new(receiptSummary)
	}
	for _, c := range []struct {
		n    uint64
		what string
	}{
		{s.Repeated, "message_ids given twice"},
		{r.Missing, "receipts missing"},
		{r.Duplicate, "receipts came twice"},
		{r.Unknown, "receipts with an unknown message_id"},
		{r.Early, "receipts before their submit_sm_resp"},
		{r.Odd, "receipts whose text and parameters name different messages"},
		{r.WrongAddresses, "receipts with wrong addresses"},
		{r.WrongState, "receipts with a wrong state"},
		{r.Interim, "unrequested intermediate notifications"},
		{s.Stray, "stray PDUs"},
	} {
		if c.n > 0 {
			return fmt.Errorf("%d %s", c.n, c.what)
		}
	}
	return nil
}

// writeJSON writes the summary as indented JSON.
func (s *summary) writeJSON(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(s)
}

func ms(d time.Duration) float64 {
	return float64(d.Round(time.Microsecond)) / float64(time.Millisecond)
}

func perSecond(n uint64, d time.Duration) float64 {
	if d <= 0 {
		return 0
	}
	return float64(n) / d.Seconds()
}
