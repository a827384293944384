package providertest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// These are validity periods for messages that must expire during the test.
const (
	validBriefly    = "000000000001000R" // 1 s
	validForOneCall = "000000000010000R" // 10 s, enough for one API call
	// validPastAck is 4 s. The message expires after its submit_sm_resp is due, but before the
	// node asks the provider about an unanswered API call.
	validPastAck = "000000000004000R"
)

// An outcomeRun tests one kind of API failure (an apiCase). It submits two messages, from
// different ESME accounts.
//
// The first account has "ack: stored", so the node responds as soon as the message is stored.
// For this message, only the first API call fails.
//
// The second account has "ack: submitted", so the node responds only after the API has
// answered. The setting ack_within limits this wait. For this message, all API calls fail.
type outcomeRun struct {
	apiCase
	n                 int
	stored, waits     *Client
	id                string
	seq               uint32
	status            smpp.Status
	waitedID          string
	answered          bool
	toStored, toWaits string
}

// closedAddress refuses connections in the network of a bubble.
const closedAddress = "127.0.0.1:1"

// TestEveryOutcome makes the simulator produce every API error code and every kind of failed API
// call. The ESME must get the expected result, and a message must never be sent twice.
func TestEveryOutcome(t *testing.T) {
	for name, cases := range map[string][]apiCase{
		"service": serviceCases(), "gateway": gatewayCases(), "silence": silentCases(closedAddress),
	} {
		RunInFakeTime(t, name, func(t *testing.T) {
			runOutcomeCases(t, cases)
		})
	}
}

func runOutcomeCases(t *testing.T, cases []apiCase) {
	sim, addr := NewSimulator(t)
	s := NewSystem(t, sim, addr, func(o *node.Options) {
		o.Policy = outcomePolicy(t, addr, cases)
		// A client reads only in its turn. After a timeout, its receipt would return to the outbox.
		o.SMPP.ResponseTimeout = configs.Duration(time.Hour)
	})
	s.Start()
	s.EndWithTest()

	runs := make([]*outcomeRun, len(cases))
	var faults []aliyunsim.Fault
	for i, c := range cases {
		w := &outcomeRun{apiCase: c, n: i, toStored: fmt.Sprintf("1391000%03d0", i), toWaits: fmt.Sprintf("1391000%03d1", i)}
		runs[i] = w
		if c.fault.Kind == "" {
			continue
		}
		always, once := c.fault, c.fault
		always.Suffix, once.Suffix = w.toWaits[7:], w.toStored[7:]
		if c.treatment != treatSent {
			once.Count = 1
		}
		faults = append(faults, once, always)
	}
	s.Fault(faults...)
	for _, w := range runs {
		w.begin(s)
	}
	for _, w := range runs {
		w.awaitAnswer()
	}
	for _, w := range runs {
		Subtest(t, strings.ReplaceAll(w.name, " ", "_"), func(t *testing.T) { w.check(t, s) })
	}
	// Check that the refused messages got no receipts. The test clients read only the expected
	// receipts. An extra receipt would therefore stay in the node's queue, the outbox.
	s.Eventually("the outbox is empty", func() bool { return s.Store.Figures().Outbox == 0 })
	if sum := s.Sim.Summary(); sum.Extra != 0 || sum.RepeatedOutIDs != 0 {
		t.Errorf("duplicate SMS = %d, repeated OutIds = %d; want 0 and 0", sum.Extra, sum.RepeatedOutIDs)
	}
}

// outcomePolicy returns a policy that isolates the test cases from each other. Each case has
// its own route and its own Alibaba Cloud account.
func outcomePolicy(t *testing.T, addr string, cases []apiCase) []byte {
	var routes, accounts strings.Builder
	for i, c := range cases {
		endpoint, plain := `endpoint: "`+addr+`"`, "plain: true"
		switch {
		case strings.HasPrefix(c.route, "endpoint"):
			endpoint = c.route
		case c.route != "":
			plain = c.route
		}
		timeout := "15s" // A refusal must not become a timeout.
		if c.treatment == treatUncertain || c.treatment == treatSent {
			timeout = "1s"
		}
		fmt.Fprintf(&routes, "  - {name: r%03d, %s, %s, account: x%03d, only_named: true, workers: 2, timeout: %s}\n", i, endpoint, plain, i, timeout)
		const form = "  - {system_id: %c%03d, password_hash: \"HASH\", sign_name: 阿里云测试, templates: [SMS_100000003], route: r%03d, ack: %s, ack_within: %s}\n"
		within := "20s" // long enough for an API call
		if c.treatment == treatUncertain {
			// After an uncertain API call, the node waits until ack_within has passed. A short
			// value keeps the test fast.
			within = "2s"
		}
		fmt.Fprintf(&accounts, form, 's', i, i, "stored", within)
		fmt.Fprintf(&accounts, form, 'w', i, i, "submitted", within)
	}
	head, tail, found := strings.Cut(SystemPolicy, "accounts:\n")
	if !found {
		t.Fatal("the policy has no accounts")
	}
	doc := head + routes.String() + "accounts:\n" + accounts.String() + tail
	return []byte(strings.NewReplacer("ENDPOINT", addr, "HASH", HashOf(t, Password)).Replace(doc))
}

// begin submits both messages. It waits only for the response to the first message.
func (w *outcomeRun) begin(s *System) {
	w.stored = s.Bind(fmt.Sprintf("s%03d", w.n), smpp.Transceiver)
	w.waits = s.Bind(fmt.Sprintf("w%03d", w.n), smpp.Transceiver)
	w.id = w.stored.MustSubmit(w.toStored, fmt.Sprintf("private %d stored", w.n), w.validity)
	w.seq = w.waits.Send(&smpp.SubmitSM{SourceAddr: "1069", DestinationAddr: w.toWaits, ValidityPeriod: w.secondValidity(),
		RegisteredDelivery: smpp.RegisteredDeliveryAlways, ShortMessage: fmt.Sprintf("private %d waits", w.n)})
}

// retryCanSucceed reports whether a retry can deliver the first message during the test.
func (w *outcomeRun) retryCanSucceed() bool { return w.treatment != treatPhoneLimit && w.route == "" }

// validity gives the first message a short validity period if retries cannot succeed.
func (w *outcomeRun) validity(m *smpp.SubmitSM) {
	if !w.retryCanSucceed() {
		m.ValidityPeriod = validForOneCall
	}
}

// secondValidity returns the validity period of the second message. The period is short in test
// cases that must wait for the message to expire.
func (w *outcomeRun) secondValidity() string {
	switch w.treatment {
	case treatPhoneLimit:
		return validForOneCall
	case treatRetry:
		return validBriefly
	case treatUncertain:
		return validPastAck
	}
	return ""
}

// awaitAnswer waits for the second message's submit_sm_resp. The node delays that response
// until the API has answered.
func (w *outcomeRun) awaitAnswer() {
	for !w.answered {
		h, p := w.waits.Take()
		if resp, is := p.(*smpp.SubmitSMResp); is && h.Sequence == w.seq {
			w.status, w.waitedID, w.answered = h.Status, resp.MessageID, true
		}
	}
}

// check compares the results of both messages with the expectations in w.apiCase.
func (w *outcomeRun) check(t *testing.T, s *System) {
	r := w.stored.Receipt(w.id)
	state, err, sent := w.wantStored()
	Want(t, "receipt state", r.State, state)
	Want(t, "err field of the receipt", r.Err, err)
	Want(t, "SMS sent", s.SMSCount(w.toStored), sent)
	s.Eventually("the message is final", func() bool { return s.State(w.id) == store.StateFinal })

	Want(t, "command_status", w.status, w.wantStatus())
	if w.treatment != treatUncertain && w.treatment != treatSent {
		Want(t, "command_status that the receipt error maps to", smpp.Status(s.Sender.Outcomes().StatusOfErr(w.err)), w.stat)
	}
	sent = 0
	if w.treatment == treatSent {
		sent = 1
	}
	if w.status == smpp.StatusOK {
		state := smpp.StateExpired
		if w.treatment == treatSent {
			state = smpp.StateDelivered
		}
		Want(t, "receipt state of the second message", w.waits.Receipt(w.waitedID).State, state)
	} else {
		Want(t, "message_id of a refused submit", w.waitedID, "")
	}
	Want(t, "SMS sent for the second message", s.SMSCount(w.toWaits), sent)
}

// wantStatus returns the expected command_status of the second message. A message that is
// retried until it expires gets ESME_RINVEXPIRY.
func (w *outcomeRun) wantStatus() smpp.Status {
	if w.treatment == treatRetry {
		return smpp.StatusInvExpiry
	}
	return w.stat
}

// wantStored returns the expected result of the first message.
func (w *outcomeRun) wantStored() (state smpp.MessageState, err string, sent int) {
	switch {
	case w.treatment == treatRejected, w.treatment == treatPhoneLimit:
		return smpp.StateRejected, w.err, 0
	case !w.retryCanSucceed():
		return smpp.StateExpired, w.err, 0
	}
	return smpp.StateDelivered, "000", 1
}

// The policy's "outcomes" section maps API error codes to the stat and err fields of receipts.
// /v1/outcomes lists these mappings.
func TestOutcomesInForce(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = append(o.Policy, `
outcomes:
  isv.BLACK_KEY_CONTROL_LIMIT: {stat: UNDELIV, err: "0B1"}
  isv.NEW: {class: permanent, status: ESME_RINVSERTYP, err: "0B2"}
`...)
		})
		c := s.Bind("test", smpp.Transceiver)
		for code, wants := range map[string]smpp.Receipt{
			"isv.BLACK_KEY_CONTROL_LIMIT": {State: smpp.StateUndeliverable, Err: "0B1"},
			"isv.NEW":                     {State: smpp.StateRejected, Err: "0B2"},
			"isv.CUSTOMER_REFUSED":        {State: smpp.StateRejected, Err: "107"},
		} {
			s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: code})
			r := c.Receipt(c.MustSubmit(Phone, "private"))
			Want(t, code+": stat", r.State, wants.State)
			Want(t, code+": err", r.Err, wants.Err)
		}
		shown := Decoded[adminapi.Outcomes](s, "/v1/outcomes")
		for _, line := range []adminapi.Outcome{
			{Code: "isv.NEW", Class: "permanent", Status: "ESME_RINVSERTYP", Stat: "REJECTD", Err: "0B2", Policy: true},
			{Code: "isv.BLACK_KEY_CONTROL_LIMIT", Class: "permanent", Status: "ESME_RSUBMITFAIL", Stat: "UNDELIV", Err: "0B1", Policy: true},
			{Code: "isv.CUSTOMER_REFUSED", Class: "permanent", Status: "ESME_RSUBMITFAIL", Stat: "REJECTD", Err: "107"},
		} {
			if !slices.Contains(shown.Outcomes, line) {
				t.Errorf("/v1/outcomes lacks the entry %+v", line)
			}
		}
	})
}

// A policy can specify a command_status by name, such as ESME_RSYSERR. The packages configs and
// smpp must agree on the numeric value of each name.
func TestOutcomeStatusesAreTheStandards(t *testing.T) {
	for _, name := range []string{"ESME_RSUBMITFAIL", "ESME_RSYSERR", "ESME_RTHROTTLED", "ESME_RMSGQFUL", "ESME_RINVSRCADR",
		"ESME_RINVDSTADR", "ESME_RINVMSGLEN", "ESME_RINVNUMDESTS", "ESME_RINVDFTMSGID", "ESME_RINVSYSTYP", "ESME_RINVSERTYP",
		"ESME_RUNKNOWNERR"} {
		p, err := configs.ParsePolicy("test", []byte("outcomes: {isv.NEW: {status: "+name+"}}"))
		if err != nil {
			t.Fatal(err)
		}
		table, err := node.OutcomeTable(p)
		if err != nil {
			t.Fatal(err)
		}
		Want(t, name, smpp.Status(*table.Lines()[0].Status).String(), name)
	}
}
