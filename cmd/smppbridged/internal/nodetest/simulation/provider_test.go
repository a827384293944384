package simulation

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/bridge/provider/sim/tencentsim"
)

// These are the routes. The first two lead to different accounts at Alibaba Cloud.
const (
	mainRoute    = "main"
	secondRoute  = "spare"
	tencentRoute = "tencent"
)

var routeAddrs = map[string]string{mainRoute: "127.0.2.1:1", secondRoute: "127.0.2.2:1", tencentRoute: "127.0.2.3:1"}

const (
	aliyunAddr      = "127.0.2.4:1" // the simulators, behind the gateways
	tencentAddr     = "127.0.2.5:1"
	providerSecret  = "sim-secret"
	tencentTemplate = 1000001
)

// A failed push of a reply is repeated for half of the retention, because the SMS that it answers
// may decide its owner. The real repetitions, too, end before the shortest retention that a node allows.
const (
	replyRetry   = 5 * sec
	replyRetries = int(retention / 2 / replyRetry)
)

// The last digits of a phone decide how the providers treat it.
const (
	goodSuffix    = "00"
	illegalSuffix = "44" // Alibaba Cloud refuses the call
	unluckySuffix = "66" // many calls are lost or throttled
	offSuffix     = "55" // Tencent Cloud's carrier fails
)

// These are the answers to a call that the judge tells apart. Any other answer is unusable.
const (
	answerOK         = "OK"
	answerLost       = "no answer"
	answerBlocked    = "a filter's 403 page"
	answerIllegal    = "isv.MOBILE_NUMBER_ILLEGAL"
	answerPhoneLimit = "isv.BUSINESS_LIMIT_CONTROL"
	answerArrears    = "isv.AMOUNT_NOT_ENOUGH"
	answerInternal   = "isp.SYSTEM_ERROR" // it is unusable too
	answerThrottled  = "Throttling.User"
	answerTooFast    = "RequestLimitExceeded"
)

// providers are the two simulated clouds. A gateway in front of each route records the calls, and
// loses requests and answers.
type providers struct {
	*simulation
	dice     *dice
	aliyun   *aliyunsim.Server
	tencent  *tencentsim.Server
	other    *aliyun.Client // the other program, which passes no gateway
	gateways map[string]http.Handler
	outage   map[string]string // by route: the answer to all calls; guarded by simulation.mu
	cutOff   string            // the node whose requests are all lost; guarded by simulation.mu
}

func (s *simulation) startProviders(ctx context.Context) *providers {
	p := &providers{simulation: s, dice: newDice(s.seed, "providers"), outage: map[string]string{}}
	p.aliyun = must(aliyunsim.New(p.aliyunConfig()))
	p.tencent = tencentsim.New(p.tencentConfig())
	check(os.WriteFile(s.tencentKeyFile(), []byte("sim-key\n"+providerSecret+"\n"), 0o600))
	http.DefaultTransport = p // tencentsim pushes with it.
	s.actors.Go(func() { check(p.aliyun.Run(ctx, must(s.outside.Listen("tcp", aliyunAddr)))) })
	direct := aliyun.Route{Name: mainRoute, Endpoint: aliyunAddr, Plain: true, Credentials: must(aliyun.Static(mainRoute, providerSecret, ""))}
	p.other = must(aliyun.New(aliyun.Config{Routes: []aliyun.Route{direct}, Dial: s.outside.Dial}))

	toTencent := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: tencentAddr})
	toTencent.Transport = s.transport
	toTencent.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	p.gateways = map[string]http.Handler{
		mainRoute:    p.gateway(mainRoute, p.aliyun.Handler()),
		secondRoute:  p.gateway(secondRoute, p.aliyun.Handler()),
		tencentRoute: p.gateway(tencentRoute, toTencent),
	}
	for route := range p.gateways {
		p.open(route)
	}
	return p
}

func (s *simulation) tencentKeyFile() string { return filepath.Join(s.dir, "tencent.key") }

func (p *providers) open(route string) {
	serveHTTP(p.outside, routeAddrs[route], p.gateways[route]) // It ends with HangUp or with the process.
}

// runTencent is separate, because that simulator would spend the days of a blackout polling.
func (p *providers) runTencent(ctx context.Context) {
	check(p.tencent.Run(ctx, must(p.outside.Listen("tcp", tencentAddr))))
}

func (p *providers) aliyunConfig() aliyunsim.Config {
	cfg := aliyunsim.Config{
		ReportURL: "http://balancer/callback/" + callbackSecret + "/smsreport", IncomingURL: "http://balancer/callback/" + callbackSecret + "/smsup",
		SkipURLCheck: true, Transport: p, Seed: p.seed, DetailLag: p.listLag, Partial: p.has(partialBatches),
		Limits:   aliyunsim.Limits{Off: !p.has(providerLimits)},
		Reports:  aliyunsim.ReportConfig{Delay: 200 * ms, Jitter: 2 * sec, Window: 200 * ms},
		Incoming: aliyunsim.IncomingConfig{Retries: slices.Repeat([]time.Duration{replyRetry}, replyRetries)},
		Outcomes: map[string]aliyunsim.Outcome{illegalSuffix: {Code: answerIllegal}},
	}
	for _, name := range []string{mainRoute, secondRoute} {
		a := aliyunsim.Account{Name: name, Keys: []aliyunsim.Key{{ID: name, Secret: providerSecret}}}
		for _, sign := range signs {
			a.Signs = append(a.Signs, aliyunsim.Sign{Name: sign})
		}
		for c, t := range templates {
			a.Templates = append(a.Templates, aliyunsim.Template{Code: t.code, Content: t.text, Type: aliyunsim.TemplateType(c)})
		}
		cfg.Accounts = append(cfg.Accounts, a)
	}
	return cfg
}

func (p *providers) tencentConfig() tencentsim.Config {
	cfg := tencentsim.DevConfig()
	cfg.CallbackURL = "http://balancer/callback/" + callbackSecret + "/tencent"
	cfg.Seed, cfg.NoLimits, cfg.QueryContext = p.seed, true, p.dice.percent(50)
	cfg.ForgetAfter = -1 // It would reset the idle connections of our gateway, not those of the nodes.
	cfg.Templates = []tencentsim.Template{{ID: tencentTemplate, Type: "otp", Text: strings.Replace(templates[otp].text, "${code}", "{1}", 1)}}
	cfg.Signatures = []tencentsim.Signature{{Name: signs[0]}, {Name: signs[1]}}
	cfg.Undeliverable = map[string]string{}
	for serial := range maxPhones {
		cfg.Undeliverable["+86"+phoneNumber(serial, offSuffix)] = "UNDELIV"
	}
	return cfg
}

// setFaults turns the simulators' own faults on or off.
func (p *providers) setFaults(on bool) {
	both, aliyun := aliyunsim.Faults{}, aliyunsim.Faults{{Kind: aliyunsim.FaultReportFail, Probability: 0.2}}
	if on && p.has(refusedCalls) {
		both = append(both,
			aliyunsim.Fault{Kind: aliyunsim.FaultThrottle, Probability: 0.04},
			aliyunsim.Fault{Kind: aliyunsim.FaultThrottle, Probability: 0.3, Suffix: unluckySuffix})
		aliyun = append(aliyun, aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: answerArrears, Probability: 0.04})
	}
	if on && p.has(lostCalls) {
		both = append(both,
			aliyunsim.Fault{Kind: aliyunsim.FaultError500, Probability: 0.02, Executed: true},
			aliyunsim.Fault{Kind: aliyunsim.FaultHTML502, Probability: 0.02})
		aliyun = append(aliyun, aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Probability: 0.02, Executed: true})
	}
	if on && p.has(failedQueries) {
		aliyun = append(aliyun, aliyunsim.Fault{Kind: aliyunsim.FaultError500, Action: "QuerySendDetails", Probability: 0.25})
	}
	if on && p.has(oddReports) {
		both = append(both,
			aliyunsim.Fault{Kind: aliyunsim.FaultReportLate, Probability: 0.3, DelayMS: 3000, JitterMS: 17000},
			aliyunsim.Fault{Kind: aliyunsim.FaultReportDuplicate, Probability: 0.1, JitterMS: 3000},
			aliyunsim.Fault{Kind: aliyunsim.FaultReportEarly, Probability: 0.1},
			aliyunsim.Fault{Kind: aliyunsim.FaultReportNoOutID, Probability: 0.2})
		// The manual's limit for a refused batch allows only a few seconds.
		aliyun = append(aliyun, aliyunsim.Fault{Kind: aliyunsim.FaultReportUnlisted, Probability: 0.3, DelayMS: 3500})
	}
	if on && p.has(lostReports) {
		both = append(both, aliyunsim.Fault{Kind: aliyunsim.FaultReportLose, Probability: 0.15})
	}
	check(p.aliyun.SetFaults(append(aliyun, both...)))
	check(p.tencent.SetFaults(both))
}

// otherProgramLead is the time between the other program's first SMS and the world's start.
const otherProgramLead = 40 * sec

// sendEarlierSMS lets the other program write to the first unlucky phones.
func (p *providers) sendEarlierSMS() {
	for serial := range 20 {
		p.sendOtherSMS(phoneNumber(serial, unluckySuffix), otp, notice)
	}
}

// sendOtherSMS sends the phone an SMS of each class, if the world has another program.
func (p *providers) sendOtherSMS(phone string, classes ...class) {
	if !p.has(otherProgram) {
		return
	}
	for _, c := range classes {
		to := provider.Recipient{Phone: phone, SignName: signs[0], Params: `{"code":"999999"}`}
		p.other.Send(context.Background(), provider.Call{
			Route: mainRoute, Template: templates[c].code, Recipients: []provider.Recipient{to}, Before: time.Now().Add(callTimeout),
		}) // The ledger tells whether it has worked.
	}
}

// refusedConnections is the outage in which the port is closed. Calls that are on their way are lost.
const refusedConnections = "refused connections"

// fail makes a route unusable for a time.
func (p *providers) fail(route, how string, length time.Duration) {
	defer p.record(&fault{kind: outages, victims: []string{route}, outage: how, what: "route " + route + " has only " + how})()
	p.locked(func() { p.outage[route] = how })
	defer p.locked(func() { delete(p.outage, route) })
	if how == refusedConnections {
		p.outside.HangUp(routeAddrs[route])
		defer p.open(route)
	}
	time.Sleep(length)
}

// outageFor returns the answer to all of a node's calls on a route, or "". The caller holds simulation.mu.
func (p *providers) outageFor(node, route string) string {
	if node == p.cutOff {
		return answerLost
	}
	return p.outage[route]
}

func (p *providers) gateway(route string, api http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		req := readRequest(route, r, body)
		req.node = nodeAt(r.RemoteAddr)
		var c *call
		var outage string
		p.locked(func() { c, outage = p.noteCall(route, &req), p.outageFor(req.node, route) })
		var code string
		defer p.locked(func() { p.noteEnd(route, &req, c, code) })
		risk := 6
		if c != nil && strings.HasSuffix(req.phones[0], unluckySuffix) {
			risk = 25
		}
		loses := func() bool { return c != nil && p.stormy() && p.has(lostCalls) && p.dice.percent(risk) }

		if outage == answerBlocked {
			p.noteAnswer(c, answerBlocked)
			http.Error(w, "<html>Forbidden</html>", http.StatusForbidden)
			return
		}
		if outage == answerInternal && c != nil { // Queries work.
			p.noteAnswer(c, answerInternal)
			fmt.Fprintf(w, `{"Code":%q,"RequestId":"00000000-0000-0000-0000-000000000000"}`, answerInternal)
			return
		}
		if outage == answerLost || outage == refusedConnections || loses() {
			p.lose(r)
		}
		time.Sleep(p.dice.duration(0, 30*ms))
		answer := httptest.NewRecorder()
		api.ServeHTTP(answer, r.WithContext(context.WithoutCancel(r.Context())))
		code = codeOf(answer.Body.Bytes())
		if req.queried != "" && code == answerOK {
			p.locked(func() { p.queries = append(p.queries, query{p.now(), req.node, route, req.queried, true}) })
		}
		if loses() {
			p.lose(r)
		}
		if !sleep(r.Context(), p.dice.duration(5*ms, pick(p.dice, 50*ms, 50*ms, 600*ms))) {
			return
		}
		p.locked(func() { outage = p.outage[route] })
		if outage == refusedConnections {
			return
		}
		p.noteAnswer(c, code)
		maps.Copy(w.Header(), answer.Header())
		w.WriteHeader(answer.Code)
		w.Write(answer.Body.Bytes())
	})
}

// lose ends a request without an answer, at once or when the node gives up.
func (p *providers) lose(r *http.Request) {
	if p.dice.percent(50) {
		<-r.Context().Done()
	}
	panic(http.ErrAbortHandler)
}

// A request is the content of a call or a query.
type request struct {
	node, outID, template string
	phones, signs, tokens []string
	queried               string // the phone of a QuerySendDetails
}

func readRequest(route string, r *http.Request, body []byte) request {
	if route == tencentRoute {
		return readTencentRequest(r, body)
	}
	form := must(url.ParseQuery(r.URL.RawQuery + "&" + string(body)))
	req := request{outID: form.Get("OutId"), template: form.Get("TemplateCode")}
	var params []struct{ Code string }
	switch r.Header.Get("x-acs-action") {
	case "QuerySendDetails":
		req.queried = form.Get("PhoneNumber")
	case "SendSms":
		req.phones, req.signs = []string{form.Get("PhoneNumbers")}, []string{form.Get("SignName")}
		check(json.Unmarshal([]byte("["+form.Get("TemplateParam")+"]"), &params))
	case "SendBatchSms":
		check(json.Unmarshal([]byte(form.Get("PhoneNumberJson")), &req.phones))
		check(json.Unmarshal([]byte(form.Get("SignNameJson")), &req.signs))
		check(json.Unmarshal([]byte(form.Get("TemplateParamJson")), &params))
	}
	for _, p := range params {
		req.tokens = append(req.tokens, p.Code)
	}
	return req
}

func readTencentRequest(r *http.Request, body []byte) request {
	if r.Header.Get("X-TC-Action") != "SendSms" {
		return request{}
	}
	var sent struct {
		SessionContext, SignName, TemplateID string
		PhoneNumberSet, TemplateParamSet     []string
	}
	check(json.Unmarshal(body, &sent))
	req := request{
		outID: sent.SessionContext, template: sent.TemplateID,
		phones: sent.PhoneNumberSet, signs: []string{sent.SignName}, tokens: sent.TemplateParamSet,
	}
	if sent.TemplateID == fmt.Sprint(tencentTemplate) {
		req.template = templates[otp].code
	}
	return req
}

// codeOf returns the code in an answer of either provider.
func codeOf(body []byte) string {
	type status struct{ Code string }
	var answer struct {
		status
		Response struct {
			Error         status
			SendStatusSet []status
		}
	}
	if json.Unmarshal(body, &answer) != nil {
		return "an unreadable page"
	}
	for _, s := range answer.Response.SendStatusSet {
		return strings.Replace(s.Code, "Ok", answerOK, 1)
	}
	return answer.Code + answer.Response.Error.Code
}

// bare returns a mainland number without its country code.
func bare(phone string) string { return phone[max(0, len(phone)-11):] }

// noteCall records a request to send. It returns nil for other requests.
func (p *providers) noteCall(route string, req *request) *call {
	if len(req.phones) == 0 {
		return nil
	}
	c := &call{
		at: p.now(), node: req.node, route: route, outID: req.outID, answer: answerLost,
		sms: map[*message]sms{}, tokens: map[*message]string{},
	}
	for i, phone := range req.phones {
		m := p.byToken[recipient{req.tokens[i], bare(phone)}] // With the template and the signature, that is the whole text.
		if m == nil {
			p.t.Errorf("at %v, call %s has the text %s for %s, which no client has submitted", c.at, c.outID, req.tokens[i], phone)
			continue
		}
		if req.template != templates[m.class].code || req.signs[i] != p.first.accounts[m.account].sign {
			p.t.Errorf("call %s has template %s and signature %s for this %s", c.outID, req.template, req.signs[i], p.story(m))
		}
		c.members, c.tokens[m], m.calls = append(c.members, m), req.tokens[i], append(m.calls, c)
	}
	p.calls = append(p.calls, c)
	return c
}

func (p *providers) noteAnswer(c *call, answer string) {
	if c != nil {
		p.locked(func() { c.answer = answer })
	}
}

// noteEnd records the end of a call, or a failed query. The code is the API's, if it was reached.
func (p *providers) noteEnd(route string, req *request, c *call, code string) {
	if c != nil {
		c.ended = p.now()
	}
	if req.queried != "" && code != answerOK {
		p.queries = append(p.queries, query{p.now(), req.node, route, req.queried, false})
	}
}

// readLedgers adds the SMS that the providers have sent to their calls.
func (p *providers) readLedgers() {
	byOutID := map[string]*call{}
	for _, c := range p.calls {
		if byOutID[c.outID] != nil {
			p.t.Errorf("two calls have the OutId %s; the second has this %s", c.outID, p.story(c.members[0]))
		}
		byOutID[c.outID] = c
	}
	add := func(outID, phone string, s sms) {
		c := byOutID[outID]
		for _, m := range c.members {
			if m.phone == bare(phone) {
				c.sms[m] = s
			}
		}
	}
	for _, e := range p.aliyun.Ledger() {
		if e.OutID == "" {
			p.otherSMS = append(p.otherSMS, otherSMS{e.Time.Sub(p.start), e.Phone, e.Template})
			continue
		}
		add(e.OutID, e.Phone, sms{e.ErrCode == "DELIVERED", p.reports[reportKey{e.BizID, e.Phone}]})
	}
	for _, e := range p.tencent.Ledger() {
		add(e.SessionContext, e.Phone, sms{e.Code == "DELIVRD", p.reports[reportKey{e.SerialNo, bare(e.Phone)}]})
	}
}

// RoundTrip is the manual's load balancer for pushes: it repeats a failed push on another node.
func (p *providers) RoundTrip(r *http.Request) (*http.Response, error) {
	body := must(io.ReadAll(r.Body))
	pushes := p.notePushes(body)
	nodes, first := p.members(), p.dice.number(0, 2)
	for i := 0; i < len(nodes) && p.now() > 0; i++ { // Before the start, there are no nodes.
		ctx, cancel := context.WithTimeout(r.Context(), 300*ms)
		addr := nodes[(first+i)%len(nodes)].addr(callbackPort)
		status, answer := p.fetch(must(http.NewRequestWithContext(ctx, r.Method, "http://"+addr+r.URL.Path, bytes.NewReader(body))))
		cancel()
		if status == http.StatusOK {
			p.locked(func() {
				for _, push := range pushes {
					push.taken = cmp.Or(push.taken, p.now())
				}
			})
			return &http.Response{StatusCode: status, Body: io.NopCloser(bytes.NewReader(answer))}, nil
		}
	}
	return nil, errors.New("no node takes the push")
}

func (p *providers) notePushes(body []byte) (pushes []*push) {
	var entries []struct {
		Phone       string `json:"phone_number"`
		BizID       string `json:"biz_id"`
		OutID       string `json:"out_id"`
		Dest        string `json:"dest_code"`
		Sid, Mobile string // Tencent Cloud's names
	}
	check(json.Unmarshal(body, &entries))
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range entries {
		if r := p.replyTo(e.Dest); r != nil {
			pushes = append(pushes, &r.push)
			continue
		}
		key := reportKey{e.BizID + e.Sid, e.Phone + e.Mobile}
		if p.reports[key] == nil {
			p.reports[key] = &push{offered: p.now(), hasOutID: e.OutID != ""}
		}
		pushes = append(pushes, p.reports[key])
	}
	return pushes
}
