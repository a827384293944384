package assumptions

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/httpcall"
	"smppbridge/cmd/smppctl/internal/doctor"
	"smppbridge/store"
)

const (
	queryEvery  = time.Second
	maxListWait = 5 * time.Minute // the default of resend_after
	finalWithin = time.Minute
	// batchWatch is how much longer than for the first SMS we wait for a row of a refused batch.
	batchWatch = 20 * time.Second
	// lateAfter is how much later than other rows a node expects one of a refused batch, plus one
	// queryEvery for our own error.
	lateAfter = 5 * time.Second

	maxMessage = 200 // characters of the API's Message that are shown

	malformedNumber = "123" // no country has such a number
	codeLimit       = "isv.BUSINESS_LIMIT_CONTROL"
	codeNonceUsed   = "SignatureNonceUsed"
)

// These are the indexes of a run's OutIds.
const (
	single = iota
	firstBatch
	validBatch
)

// The type sends holds what the steps of this file have learnt.
type sends struct {
	outIDs [3]string
	// strangers counts the phone's rows that fit our template without one of our OutIds, as far as
	// they are explained. A further one is ours. It is -1 if the older rows are unknown.
	strangers int

	request *http.Request // of the first SMS
	bizID   string
	sentAt  time.Time
	lag     time.Duration // until its row came

	batchUnsent bool // the batch was refused, and its good number has no row
	repeatedAt  time.Time
	repeatCode  string
}

// The type rows holds the result of one QuerySendDetails.
type rows struct {
	named     [3][]provider.SentSMS // by the index of their OutId
	strangers int
}

func (r *run) query(ctx context.Context) (got rows, err error) {
	sent, err := r.client.Sent(ctx, r.Route.Name, r.Phone, r.began, time.Time{})
	for _, s := range sent {
		if i := slices.Index(r.outIDs[:], s.OutID); i >= 0 {
			got.named[i] = append(got.named[i], s)
		} else if s.Template == "" || s.Template == r.Template {
			got.strangers++
		}
	}
	return got, err
}

// newStrangers returns how many rows have come that are ours, but lack their OutId.
func (r *run) newStrangers(got rows) int {
	if r.strangers < 0 {
		return 0
	}
	return max(got.strangers-r.strangers, 0)
}

// poll calls done each second until it returns true, the deadline passes, or the API refuses for
// good. It returns the results of the last call.
func (r *run) poll(ctx context.Context, deadline time.Time, done func() (bool, error)) (bool, error) {
	for {
		ok, err := done()
		refused := err != nil && r.last().lasting() && r.last().code() != "OK"
		if ok || refused || ctx.Err() != nil || !time.Now().Before(deadline) {
			return ok, cmp.Or(ctx.Err(), err)
		}
		sleepUntil(ctx, time.Now().Add(queryEvery))
	}
}

// awaitRow waits for the row of one of our calls, and reports whether it came and has its OutId.
func (r *run) awaitRow(ctx context.Context, id int, deadline time.Time) (came, named bool, err error) {
	came, err = r.poll(ctx, deadline, func() (bool, error) {
		got, err := r.query(ctx)
		named = len(got.named[id]) > 0
		return named || r.newStrangers(got) > 0, err
	})
	if came && !named {
		r.strangers++
	}
	return came, named, err
}

func (r *run) listWait() time.Duration { return min(r.ResendAfter, maxListWait) }

func (r *run) countOlderRows(ctx context.Context) {
	r.strangers = -1
	_, _ = r.poll(ctx, time.Now().Add(2*queryEvery), func() (bool, error) { // watchRow judges a failure
		got, err := r.query(ctx)
		if err == nil {
			r.strangers = got.strangers
		}
		return err == nil, err
	})
}

func (r *run) callFor(id int, phones ...string) provider.Call {
	c := provider.Call{OutID: r.outIDs[id], Route: r.Route.Name, Template: r.Template}
	params, _ := json.Marshal(r.Params) // Strings always encode.
	if len(r.Params) == 0 {
		params = []byte("{}")
	}
	for _, phone := range phones {
		c.Recipients = append(c.Recipients, provider.Recipient{Phone: phone, SignName: r.Sign, Params: string(params)})
	}
	return c
}

// judgeRefusal gives a verdict with the code of the step's last call.
func (r *run) judgeRefusal(name string, v Verdict) {
	code := r.last().code()
	r.results[name] = Result{Assumption: name, Verdict: v, Why: "answers", Detail: code, Cure: doctor.CureOfCode(code)}
}

// provesNothing reports whether the last call ended in a way that says nothing about an assumption.
// It then gives the verdict.
func (r *run) provesNothing(name string, a provider.Answer) bool {
	switch last := r.last(); {
	case a.Kind == store.OutcomeAccepted:
		return false
	case last.code() == codeLimit:
		r.judge(name, NotTried, "limit", "")
	case last.code() == "":
		r.judge(name, NotTried, "no_answer", a.Code)
	case !last.lasting() || a.Kind == store.OutcomeUncertain:
		r.judgeRefusal(name, NotTried)
	default:
		return false
	}
	return true
}

func (r *run) sendOnce(ctx context.Context) {
	r.sentAt = time.Now()
	a := r.client.Send(ctx, r.callFor(single, r.Phone))
	switch {
	case r.provesNothing(maySend, a):
	case a.Kind == store.OutcomeAccepted:
		r.request, r.bizID = r.last().Request, a.BizID
		r.judge(maySend, Holds, "", "")
	case a.Kind == store.OutcomeRejected:
		r.judge(maySend, NotTried, "bad_message", r.last().code())
	default:
		r.judgeRefusal(maySend, Refuted)
	}
	result := r.results[maySend]
	result.Message = r.last().rejectionMessage()
	r.results[maySend] = result
}

// rejectionMessage returns the quoted Message of a rejection, or "". A response with a status other
// than 200 comes from the API's gateway, whose Message can contain the AccessKey ID.
func (c call) rejectionMessage() string {
	message, _ := c.fields()["Message"].(string)
	rejectedByAPI := c.Response.Status == http.StatusOK && c.code() != "" && c.code() != "OK"
	if !rejectedByAPI || message == "" {
		return ""
	}
	return fmt.Sprintf("%.*q", maxMessage, provider.MaskNumbersIn(message))
}

func (r *run) watchRow(ctx context.Context) {
	if !r.holds(maySend) {
		return
	}
	came, named, err := r.awaitRow(ctx, single, r.sentAt.Add(r.listWait()))
	r.lag = time.Since(r.sentAt)
	switch {
	case err != nil:
		r.judgeFailure(isListed, err)
	case !came && (r.listWait() < r.ResendAfter || r.strangers < 0):
		r.judge(isListed, NotTried, "no_row", seconds(r.lag))
	case !came:
		r.judge(isListed, Refuted, "no_row", seconds(r.lag))
	default:
		r.judge(isListed, Holds, "after", seconds(r.lag))
		r.judgeOutID(hasOutID, named)
		r.watchResult(ctx, named)
	}
}

func (r *run) judgeOutID(name string, named bool) {
	if named {
		r.judge(name, Holds, "", "")
	} else {
		r.judge(name, Refuted, "", "")
	}
}

// watchResult asks for the first SMS as a node would.
func (r *run) watchResult(ctx context.Context, named bool) {
	var found provider.Found
	final, err := r.poll(ctx, time.Now().Add(finalWithin), func() (_ bool, err error) {
		if named {
			found, err = r.client.Find(ctx, r.Route.Name, r.outIDs[single], r.Phone, r.sentAt)
		} else {
			found, err = r.client.FindBizID(ctx, r.Route.Name, r.bizID, r.Phone, r.sentAt)
		}
		return found.Final, err
	})
	switch {
	case err != nil:
		r.judgeFailure(getsFinal, err)
	case final:
		r.judge(getsFinal, Holds, "result", cmp.Or(found.Code, found.Err))
		r.judgeDelivery(found.Ending, found.Err, found.Code)
	default:
		r.judge(getsFinal, Refuted, "no_result", seconds(time.Since(r.sentAt)))
	}
}

// judgeDelivery takes a result of the first SMS, from a row or a report. As in a node, the first
// final one counts.
func (r *run) judgeDelivery(ending store.Ending, errCode, code string) {
	if ending == 0 || r.results[isDelivered].Verdict != "" {
		return
	}
	result := Result{Assumption: isDelivered, Verdict: Refuted, Why: "reported", Detail: cmp.Or(code, errCode), Err: errCode, BizID: r.bizID}
	switch ending {
	case store.EndDelivered:
		result = Result{Assumption: isDelivered, Verdict: Holds}
	case store.EndUnknown:
		result.Verdict = NotTried
	}
	r.results[isDelivered] = result
}

// sendBatch sends a batch that the API should refuse, and watches its good number.
func (r *run) sendBatch(ctx context.Context) {
	if !r.holds(isListed) {
		return
	}
	if r.IsCode && r.mainland() { // The limit goes by the minute of the API's clock.
		sleepUntil(ctx, r.sentAt.Add(time.Minute+2*time.Second).Truncate(time.Minute).Add(2*time.Second))
	}
	began := time.Now()
	a := r.client.Send(ctx, r.callFor(firstBatch, r.Phone, malformedNumber))
	code, accepted := r.last().code(), a.Kind == store.OutcomeAccepted
	switch {
	case r.provesNothing(batchIsClear, a):
		return
	case a.BatchDenied:
		r.judgeRefusal(batchIsClear, Refuted)
		return
	case a.Account:
		r.judgeRefusal(batchIsClear, NotTried)
		return
	}
	wait := r.lag + r.lag/2 + batchWatch
	if accepted {
		wait = r.listWait()
	}
	came, named, err := r.awaitRow(ctx, firstBatch, began.Add(wait))
	took := time.Since(began)
	switch {
	case err != nil:
		r.judge(batchIsClear, NotTried, "failed", doctor.Describe(err))
	case !came && accepted:
		r.judge(batchIsClear, Refuted, "batch_lost", seconds(took))
	case !came:
		r.batchUnsent = true
		r.judge(batchIsClear, Holds, "batch_unsent", code)
	case !accepted && a.Whole:
		r.judge(batchIsClear, Refuted, "batch_not_whole", code)
	case !accepted && took > r.lag+max(lateAfter, r.lag/2):
		r.judge(batchIsClear, Refuted, "batch_late", seconds(took))
	default:
		r.judge(batchIsClear, Holds, "batch_sent", code)
	}
	if came && r.holds(hasOutID) {
		r.judgeOutID(batchOutID, named)
	}
}

// repeatRequest writes the first request once more, as a faulty gateway would.
func (r *run) repeatRequest(ctx context.Context) {
	if !r.holds(isListed) {
		return
	}
	proxy, _ := httpcall.ProxyFor(r.request.URL) // The route's client has checked the proxy.
	client := httpcall.New(httpcall.Config{Proxy: proxy, Dial: r.dial, Timeout: cmp.Or(r.Route.Timeout, 5*time.Second)})
	defer client.CloseIdleConnections()
	r.repeatedAt = time.Now()
	_, failure := client.Do(ctx, r.request.Clone(ctx), time.Time{})
	switch r.repeatCode = r.last().code(); {
	case failure != nil:
		r.judge(nonceIsKept, NotTried, "no_answer", failure.Code)
	case r.repeatCode == "OK":
		r.judge(nonceIsKept, Refuted, "answers", r.repeatCode)
	case r.repeatCode == codeLimit:
		r.judge(nonceIsKept, NotTried, "limit", "")
	case r.repeatCode != codeNonceUsed: // recheckRows judges that code
		r.judge(nonceIsKept, NotTried, "answers", cmp.Or(r.repeatCode, http.StatusText(r.last().Response.Status)))
	}
}

// recheckRows looks for the rows that must not come: of the repeat, and of an unsent batch.
func (r *run) recheckRows(ctx context.Context) {
	if r.repeatedAt.IsZero() {
		return
	}
	sleepUntil(ctx, r.repeatedAt.Add(r.lag+r.lag/2+lateAfter))
	var got rows
	if _, err := r.poll(ctx, time.Now().Add(lateAfter), func() (_ bool, err error) {
		got, err = r.query(ctx)
		return err == nil, err
	}); err != nil {
		if r.repeatCode == codeNonceUsed {
			r.judge(nonceIsKept, NotTried, "failed", doctor.Describe(err))
		}
		return
	}
	for _, row := range got.named[single] { // The result may have come late.
		r.judgeDelivery(row.Found.Ending, row.Found.Err, row.Found.Code)
	}
	strangers := r.newStrangers(got)
	doubled := len(got.named[single]) > 1
	// If single SMS lack their OutIds too, a new row is the repeat's, unless the batch explains it better.
	if !r.holds(hasOutID) && strangers > 0 && (r.repeatCode != codeNonceUsed || !r.batchUnsent) {
		doubled, strangers = true, strangers-1
	}
	if named := len(got.named[firstBatch]) > 0; r.batchUnsent && (named || strangers > 0) {
		r.batchUnsent = false
		r.judge(batchIsClear, Refuted, "batch_late", seconds(r.lag+batchWatch))
		if r.holds(hasOutID) {
			r.judgeOutID(batchOutID, named)
		}
	}
	switch {
	case doubled:
		r.judge(nonceIsKept, Refuted, "doubled", "")
	case r.repeatCode == codeNonceUsed:
		r.judge(nonceIsKept, Holds, "", "")
	}
}

// sendValidBatch gets a row of a batch if the first batch had none. That batch counts as an SMS
// nevertheless, so this one needs the proof that the repeat was none.
func (r *run) sendValidBatch(ctx context.Context) {
	if !r.batchUnsent || !r.holds(hasOutID) {
		return
	}
	if !r.holds(nonceIsKept) {
		r.judge(batchOutID, NotTried, "fourth_sms", "")
		return
	}
	began := time.Now()
	a := r.client.SendBatch(ctx, r.callFor(validBatch, r.Phone))
	switch {
	case r.provesNothing(batchOutID, a):
		return
	case a.Account:
		r.judgeRefusal(batchOutID, NotTried)
		return
	case a.Kind != store.OutcomeAccepted: // So the malformed number did not cause the first refusal.
		r.judgeRefusal(batchIsClear, Refuted)
		return
	}
	switch came, named, err := r.awaitRow(ctx, validBatch, began.Add(r.listWait())); {
	case err != nil:
		r.judge(batchOutID, NotTried, "failed", doctor.Describe(err))
	case !came:
		r.judge(batchIsClear, Refuted, "batch_lost", seconds(time.Since(began)))
	default:
		r.judgeOutID(batchOutID, named)
	}
}
