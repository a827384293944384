// Package assumptions tries what the bridge assumes about Alibaba Cloud, with a real account and
// at most three SMS. It serves "smppctl doctor --send". README.md has the rules.
//
//	assumptions.go  the assumptions, their verdicts, and the order of the steps
//	sends.go        the steps that send, and look for their rows
//	reads.go        the queue, the lists and idle connections
//	transcript.go   the record of all calls
//	redact.go       what may stay in that record
package assumptions

import (
	"context"
	"crypto/rand"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/httpcall"
	"smppbridge/bridge/state"
	"smppbridge/cmd/smppctl/internal/doctor"
)

// These are the assumptions. words/doctor.yaml states each, and what follows if it is wrong.
const (
	maySend      = "send"
	isListed     = "listed"
	hasOutID     = "out_id"
	getsFinal    = "final"
	batchIsClear = "batch"
	batchOutID   = "batch_out_id"
	nonceIsKept  = "nonce"
	queueOpens   = "queue"
	reportOutID  = "report_out_id"
	templateList = "templates"
	signList     = "signatures"
	registration = "registration"
	statistics   = "statistics"
	wholeMonth   = "month"
	staysOpen    = "idle"
	isDelivered  = "delivered"
)

// all lists the assumptions in the order of the output. Callers rely on the first and the last.
var all = [...]string{maySend, isListed, hasOutID, getsFinal, batchIsClear, batchOutID, nonceIsKept,
	queueOpens, reportOutID, templateList, signList, registration, statistics, wholeMonth, staysOpen, isDelivered}

// A Verdict says what a run has shown about an assumption.
type Verdict string

// These are the verdicts.
const (
	Holds    Verdict = "holds"
	Refuted  Verdict = "refuted"
	NotTried Verdict = "not tried"
)

// A Result is the verdict on one assumption.
type Result struct {
	Assumption string
	Verdict    Verdict
	Why        string // a key of words/doctor.yaml without "why.", or ""
	Detail     string // the argument of that key
	Cure       string // the key of the advice for a refusal, or ""
	// Err and BizID are set if the SMS has a result other than a delivery. Err is the error code
	// of a receipt, and Detail is then Alibaba Cloud's code.
	Err, BizID string
	// Message is the API's explanation for rejecting the first SMS, quoted for a terminal, or "".
	// It can contain the SMS's values, so it must stay out of the transcript.
	Message string
}

// Options describe the account and the message.
type Options struct {
	Route     aliyun.Route
	Queue     *aliyun.Queue // the queue of the route's reports, or nil
	NodeReads bool          // a running node reads that queue

	Phone          string // as provider.BareNumber returns it
	Sign, Template string
	Params         map[string]string
	IsCode         bool          // the template is a one-time code, so a phone gets one a minute
	ResendAfter    time.Duration // the policy's shortest

	Progress func(step string) // optional; it is called as each step begins
}

// A run is one try of all assumptions. It makes one call at a time.
type run struct {
	Options
	dial    func(ctx context.Context, network, address string) (net.Conn, error) // nil except in tests
	client  *aliyun.Client
	began   time.Time
	results map[string]Result

	step  string
	calls []call

	countedDays []provider.DayTotal // from the query of a single day

	sends
}

// Run tries the assumptions. If ctx ends, the remaining ones are not tried.
func Run(ctx context.Context, o Options) ([]Result, Transcript, error) { return newRun(o).try(ctx) }

func newRun(o Options) *run {
	r := &run{Options: o, began: time.Now(), results: map[string]Result{}}
	// No cluster has these OutIds, so a node that gets their reports matches them to no message.
	prefix := "doctor" + strings.ToLower(rand.Text()[:8]) + "-1-"
	for i := range r.outIDs {
		r.outIDs[i] = prefix + strconv.Itoa(i+1)
	}
	return r
}

func (r *run) try(ctx context.Context) (results []Result, t Transcript, err error) {
	if r.client, err = r.newClient(time.Now); err != nil {
		return nil, nil, err
	}
	defer closeClient(r.client)
	// A client whose clock stands still never finds a connection too old.
	frozen := func() time.Time { return r.began }
	patient, err := r.newClient(frozen)
	if err != nil {
		return nil, nil, err
	}
	defer closeClient(patient)

	ctx = httpcall.WithObserver(ctx, func(x httpcall.Exchange) { r.calls = append(r.calls, r.newCall(x)) })
	idle := idleProbe{run: r, client: patient}
	for _, step := range []struct {
		name string
		do   func(context.Context)
	}{
		{stepConnect, idle.connect},
		{stepBefore, r.countOlderRows},
		{stepSend, r.sendOnce},
		{stepWatch, r.watchRow},
		{stepBatch, r.sendBatch},
		{stepRepeat, r.repeatRequest},
		{stepQueue, r.readQueue},
		{stepLists, r.readLists},
		{stepSign, r.readSign},
		{stepStatistics, r.readStatistics},
		{stepMonth, r.readMonth},
		{stepIdle, idle.reuse},
		{stepRecheck, r.recheckRows},
		{stepValidBatch, r.sendValidBatch},
	} {
		if ctx.Err() != nil {
			break
		}
		if r.step = step.name; r.Progress != nil {
			r.Progress(step.name)
		}
		step.do(ctx)
	}
	for _, name := range all {
		if r.results[name].Verdict == "" {
			r.judge(name, NotTried, "depends", "")
		}
		if result := r.results[name]; result.Verdict == NotTried && ctx.Err() != nil {
			r.judge(name, NotTried, "interrupted", "")
		}
		results = append(results, r.results[name])
	}
	return results, r.transcript(), nil
}

func (r *run) newClient(now func() time.Time) (*aliyun.Client, error) {
	return aliyun.New(aliyun.Config{Routes: []aliyun.Route{r.Route}, Now: now, Dial: r.dial})
}

// closeClient closes a client's connections.
func closeClient(c *aliyun.Client) { _ = c.SetRoutes(nil) } // An empty list is valid.

func (r *run) judge(name string, v Verdict, why, detail string) {
	r.results[name] = Result{Assumption: name, Verdict: v, Why: why, Detail: detail}
}

func (r *run) holds(name string) bool { return r.results[name].Verdict == Holds }

func (r *run) mainland() bool { return provider.IsMainlandMobile(r.Phone) }

// last returns the latest call of this step, or the zero value.
func (r *run) last() call {
	if n := len(r.calls); n > 0 && r.calls[n-1].step == r.step {
		return r.calls[n-1]
	}
	return call{}
}

// judgeFailure gives the verdict after a failed query. Only a lasting answer about this very query
// refutes: a wrong key would otherwise refute every assumption.
func (r *run) judgeFailure(name string, err error) {
	result := Result{Assumption: name, Verdict: NotTried, Why: "failed", Detail: doctor.Describe(err), Cure: doctor.Cure(err)}
	aboutQuery := slices.Contains([]string{"", "cure.denied", "cure.refused", "cure.other_api", "cure.odd_answer"}, result.Cure)
	if r.last().lasting() && (aboutQuery || r.holds(maySend)) {
		result.Verdict = Refuted
	}
	r.results[name] = result
}

// lasting reports whether the API has answered the call, and would answer a second one alike.
func (c call) lasting() bool {
	status := c.Response.Status
	answered := c.Failure == nil && status > 0 && status < http.StatusInternalServerError
	fromProxy := c.code() == "" && httpcall.Page(status) != nil
	return answered && !fromProxy && doctor.CureOfCode(c.code()) != "cure.later"
}

// sleepUntil waits until the given time, or until ctx ends.
func sleepUntil(ctx context.Context, t time.Time) { state.Sleep(ctx, time.Until(t)) }

func seconds(d time.Duration) string { return strconv.Itoa(int(d.Round(time.Second).Seconds())) }
