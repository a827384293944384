package dispatch

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

const (
	modelTimeout = 5 * time.Second // the default timeout of a route
	listingLag   = 2 * time.Second // from an SMS to its appearance in queries
	switchedOff  = 0.03            // the share of phones that no route can reach

	// The phones of the model belong to three carriers, which have one prefix each.
	failingCarrier = "186"
	// The main route always responds with an internal error for this phone.
	failingPhone = "13999999999"
)

// Responses that the model's providers can give, in addition to the API's codes.
const (
	accepts  = "OK"
	hangs    = "timeout"
	tooLate  = "timeout, but sent"
	internal = "isp.SYSTEM_ERROR"
	revoked  = "isv.SMS_TEMPLATE_ILLEGAL"
)

// The values of a scene's columns "main" and "spare", with their responses.
var (
	mainResponses = map[string]string{
		"healthy": accepts, "hangs": hangs, "late": tooLate, "fails": internal,
		"throttles": "Throttling.User", "arrears": "isv.AMOUNT_NOT_ENOUGH", "revoked": revoked,
	}
	spareResponses = map[string]string{
		"none": accepts, "healthy": accepts, "lapsed": accepts, "hangs": hangs, "rejects": "isv.SMS_SIGNATURE_ILLEGAL",
	}
)

type responseKey struct {
	response string
	batch    bool
}

// modelAnswers asks the real client how it classifies each response. It needs real time.
func modelAnswers(t *testing.T) map[responseKey]provider.Answer {
	answers := make(map[responseKey]provider.Answer)
	for _, responses := range []map[string]string{mainResponses, spareResponses} {
		for _, response := range responses {
			for _, recipients := range []int{1, 2} {
				a := provider.Answer{Kind: store.OutcomeUncertain, Code: "timeout", Err: "099", Outage: true, Whole: true}
				if response != hangs && response != tooLate {
					a = apiAnswer(t, response, http.StatusOK, recipients)
					a.RequestID = "1"
				}
				answers[responseKey{response, recipients > 1}] = a
			}
		}
	}
	return answers
}

// chance returns a number in [0, 1) that depends only on its arguments. Unlike a random source, it
// gives a message the same luck under all rules, and in any order of the goroutines.
func chance(of ...any) float64 {
	sum := sha256.Sum256(fmt.Appendln(nil, of...))
	return float64(binary.BigEndian.Uint32(sum[:])) / (1 << 32)
}

func between(least, most time.Duration, share float64) time.Duration {
	return least + time.Duration(share*float64(most-least))
}

// A modelSMS is an SMS that a provider has sent.
type modelSMS struct {
	route, outID string
	sentAt       time.Time
	result       provider.Found // known from result.DoneAt on
}

// A modelProvider plays the providers of both routes of a scene.
type modelProvider struct {
	scene       *scene
	seed        int
	answers     map[responseKey]provider.Answer
	from, until time.Time // the main route's outage
	report      func(provider.IncomingReport)
	querier     provider.Querier // of the main route, if that is like Tencent Cloud's

	mu    sync.Mutex
	calls map[string]int        // by phone, guarded by mu
	sent  map[string][]modelSMS // by phone, guarded by mu
}

func (p *modelProvider) querierOf(route string) provider.Querier {
	if route != "main" {
		return nil
	}
	return p.querier
}

func (p *modelProvider) inOutage() bool {
	now := time.Now()
	return !now.Before(p.from) && now.Before(p.until)
}

// inExtent reports whether the scene's extent includes a phone. luck is in [0, 1).
func (s *scene) inExtent(phone string, luck float64) bool {
	switch s.extent {
	case "10%":
		return luck < 0.1
	case "30%":
		return luck < 0.3
	case "carrier":
		return phone[:3] == failingCarrier
	}
	return true
}

// response returns the response that one recipient of a call causes.
func (p *modelProvider) response(c *provider.Call, phone string, luck float64) string {
	fault := mainResponses[p.scene.main]
	switch {
	case c.Route == "spare":
		return spareResponses[p.scene.spare]
	case phone == failingPhone:
		return internal
	case !p.inOutage():
		return accepts
	case fault == revoked && c.Template == revokedTemplates[p.scene.class]:
		return revoked
	case fault != revoked && p.scene.inExtent(phone, luck):
		return fault
	}
	return accepts
}

// Send implements provider.Sender.
func (p *modelProvider) Send(_ context.Context, c provider.Call) provider.Answer {
	first := c.Recipients[0].Phone
	p.mu.Lock()
	p.calls[first]++
	turn := p.calls[first]
	p.mu.Unlock()

	luck := chance(p.seed, "fault", first, turn)
	response := accepts
	var unaffected []provider.Recipient
	for _, to := range c.Recipients {
		if own := p.response(&c, to.Phone, luck); own == accepts {
			unaffected = append(unaffected, to)
		} else {
			response = own
		}
	}
	switch response {
	case accepts, tooLate:
		p.execute(&c, c.Recipients)
	case internal: // A batch that fails may be partly sent.
		p.execute(&c, unaffected)
	}

	if response == hangs || response == tooLate {
		time.Sleep(modelTimeout)
	} else {
		time.Sleep(between(50*time.Millisecond, 150*time.Millisecond, chance(p.seed, "latency", first, turn)))
	}
	a := p.answers[responseKey{response, len(c.Recipients) > 1}]
	if response == accepts {
		a.BizID = c.OutID + "^0"
	}
	return a
}

func (p *modelProvider) reachable(phone string) bool {
	return chance(p.seed, "off", phone) >= switchedOff
}

// execute sends one SMS to each recipient, and schedules its delivery report.
func (p *modelProvider) execute(c *provider.Call, recipients []provider.Recipient) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, to := range recipients {
		result := provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", Code: "DELIVERED"}
		switch {
		case c.Route == "spare" && p.scene.spare == "lapsed":
			result.Ending, result.Err, result.Code = store.EndRejected, "111", "PORT_NOT_REGISTERED"
		case !p.reachable(to.Phone):
			result.Ending, result.Err, result.Code = store.EndUndeliverable, "101", "MOBILE_NOT_ON_SERVICE"
		}
		result.DoneAt = time.Now().Add(between(2*time.Second, 8*time.Second, chance(p.seed, "report", to.Phone)))
		p.sent[to.Phone] = append(p.sent[to.Phone], modelSMS{route: c.Route, outID: c.OutID, sentAt: time.Now(), result: result})
		p.report(provider.IncomingReport{
			OutID: c.OutID, BizID: c.OutID + "^0", Phone: to.Phone,
			Ending: result.Ending, Err: result.Err, Code: result.Code, DoneAt: result.DoneAt,
		})
	}
}

// Sent implements provider.Sender.
func (p *modelProvider) Sent(ctx context.Context, route, phone string, _, _ time.Time) ([]provider.SentSMS, error) {
	mainIsDown := route == "main" && p.scene.queries == "down" && p.inOutage()
	spareIsDown := route == "spare" && p.scene.spare == "hangs"
	if mainIsDown || spareIsDown {
		state.Sleep(ctx, modelTimeout)
		return nil, errors.New("timeout")
	}
	state.Sleep(ctx, between(50*time.Millisecond, 150*time.Millisecond, chance(p.seed, "query", phone)))

	p.mu.Lock()
	defer p.mu.Unlock()
	var list []provider.SentSMS
	for _, sms := range p.sent[phone] {
		if sms.route != route || time.Since(sms.sentAt) < listingLag {
			continue
		}
		found := sms.result
		if time.Now().Before(found.DoneAt) {
			found = provider.Found{Known: true}
		}
		list = append(list, provider.SentSMS{OutID: sms.outID, Found: found})
	}
	return list, nil
}

// Find implements provider.Sender.
func (p *modelProvider) Find(ctx context.Context, route, outID, phone string, begun time.Time) (provider.Found, error) {
	list, err := p.Sent(ctx, route, phone, begun, time.Time{})
	at := slices.IndexFunc(list, func(sms provider.SentSMS) bool { return sms.OutID == outID })
	if at < 0 {
		return provider.Found{}, err
	}
	return list[at].Found, nil
}
