package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"smppbridge/configs"
)

const (
	ms  = time.Millisecond
	sec = time.Second
	day = 24 * time.Hour
)

// dice make the choices of one actor. Each actor has its own, so that its choices do not depend on
// the order in which the actors run.
type dice struct {
	mu   sync.Mutex
	rand *rand.Rand
}

func newDice(seed uint64, actor string) *dice {
	var key [32]byte
	copy(key[:], fmt.Sprint(seed, " ", actor))
	return &dice{rand: rand.New(rand.NewChaCha8(key))}
}

// fork returns the dice for a new actor.
func (d *dice) fork(actor string) *dice { return newDice(uint64(d.number(0, 1<<30)), actor) }

// number returns a number from low to high, both included.
func (d *dice) number(low, high int) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return low + d.rand.IntN(high-low+1)
}

func (d *dice) percent(p int) bool { return d.number(0, 99) < p }

func (d *dice) duration(low, high time.Duration) time.Duration {
	return time.Duration(d.number(int(low/ms), int(high/ms))) * ms
}

func pick[T any](d *dice, list ...T) T { return list[d.number(0, len(list)-1)] }

// sometimes returns the value with a chance of p percent, and otherwise the zero value.
func sometimes[T any](d *dice, p int, value T) (none T) {
	if d.percent(p) {
		return value
	}
	return none
}

// A feature is a kind of traffic, fault or operation that a world can leave out.
type feature string

const (
	// Traffic.
	parts        feature = "parts"
	groups       feature = "groups"
	schedules    feature = "schedules"
	cancels      feature = "cancels"
	replaces     feature = "replaces"
	repeats      feature = "repeats"
	replies      feature = "replies"
	optOuts      feature = "opt-outs"
	sharedPhones feature = "shared phones"
	badPhones    feature = "bad phones"
	keptTexts    feature = "kept texts" // half of the accounts have keep_unmatched

	// Habits of the clients with long texts.
	fixedReference  feature = "a fixed reference" // in half of the accounts
	equalBeginnings feature = "equal beginnings"
	wholeRepeats    feature = "whole repeats"
	mixedAlphabets  feature = "mixed alphabets"

	// Faults of the nodes.
	kills      feature = "kills"
	restarts   feature = "restarts"
	freezes    feature = "freezes"
	cuts       feature = "cuts"
	transfers  feature = "transfers"
	clockSteps feature = "clock steps"
	drains     feature = "drains"
	newMember  feature = "a new member"
	blackout   feature = "a blackout"
	apiCut     feature = "a cut from the API" // of the leader alone
	shortLog   feature = "a short log"
	slowDisks  feature = "slow disks"  // and a client that sends lists with a window of 1
	longCalm   feature = "a long calm" // the nodes run until the last report has come

	// Faults of the clients.
	vanishing  feature = "vanishing clients"
	unanswered feature = "unanswered receipts"

	// Faults of the providers.
	lostCalls      feature = "lost calls"
	refusedCalls   feature = "refused calls"
	failedQueries  feature = "failed queries"
	oddReports     feature = "odd reports"
	lostReports    feature = "lost reports"
	outages        feature = "outages"
	longOutage     feature = "a long outage"   // at a quiet time, with codes that can wait
	internalErrors feature = "internal errors" // in outages, the API answers each call with its own error
	otherProgram   feature = "another program" // it uses the same cloud account, without OutIds
	partialBatches feature = "partial batches"
	providerLimits feature = "the provider's limits"
	slowRoutes     feature = "slow routes" // and floods, so that backlogs form

	// Operators.
	policyChanges feature = "policy changes"
	pauses        feature = "pauses"
	massCancels   feature = "mass cancels"
	spareRoute    feature = "a spare route"
	spareProvider feature = "a spare provider" // accounts without second_way have Tencent Cloud too
)

// chances lists the percentage of the worlds that have each feature.
var chances = []struct {
	feature
	percent int
}{
	{parts, 70}, {groups, 70}, {schedules, 80}, {cancels, 80}, {replaces, 70},
	{repeats, 85}, {replies, 60}, {optOuts, 60}, {sharedPhones, 85}, {badPhones, 70},

	{fixedReference, 70}, {equalBeginnings, 70}, {wholeRepeats, 70}, {mixedAlphabets, 60},

	{kills, 65}, {restarts, 30}, {freezes, 50}, {cuts, 60}, {transfers, 50}, {clockSteps, 30},
	{drains, 25}, {newMember, 15}, {blackout, 20}, {shortLog, 25}, {longCalm, 20},

	{vanishing, 60}, {unanswered, 60},

	{lostCalls, 80}, {refusedCalls, 60}, {failedQueries, 50}, {oddReports, 85},
	{lostReports, 25}, {outages, 40}, {partialBatches, 50}, {providerLimits, 25},
	{longOutage, 40}, {otherProgram, 50},

	{policyChanges, 50}, {pauses, 50}, {massCancels, 25}, {spareRoute, 35}, {spareProvider, 35},
}

// A world is all that a seed decides before the nodes start.
type world struct {
	seed     uint64
	start    time.Time
	features []feature
	latency  time.Duration // between nodes
	listLag  time.Duration // until the provider's queries show a call
	first    settings
}

func (w *world) has(f feature) bool { return slices.Contains(w.features, f) }

// settings are the keys of one version of the policy.
type settings struct {
	accounts [4]accountKeys
	classes  [len(templates)]classKeys
	qps      int
}

// accountKeys are the keys of an account. Zero turns a key off.
type accountKeys struct {
	name, sign  string
	idFormat    string
	ack         bool // ack: submitted
	keep        bool // keep_unmatched
	webhook     bool // the account submits by HTTP, and has no binds
	dedupe      time.Duration
	secondWay   time.Duration
	rate, burst int
	window      int
	quota       int
}

type classKeys struct {
	validity    time.Duration
	resendAfter time.Duration
	resend      bool // on_uncertain: resend
	newestOnly  bool
	batch       int
	phoneLimit  int
	phonePeriod time.Duration
}

// A class is an index of templates: each class has one template.
type class int

const (
	otp class = iota
	notice
	promotion
)

var templates = [...]struct{ class, code, text string }{
	otp:       {"otp", "SMS_100000001", "您的验证码是${code}，请勿泄露。"},
	notice:    {"notice", "SMS_100000002", "您的订单${code}已发货，请注意查收。"},
	promotion: {"promotion", "SMS_100000003", "您的优惠券${code}已到账，拒收请回复R"},
}

var signs = [...]string{"速通银行", "速通商城"}

const (
	stormLength     = 10 * sec // how long new faults begin
	calmLength      = 10 * sec
	responseTimeout = 3 * sec // for a deliver_sm_resp
	retention       = time.Minute
	partsTimeout    = 5 * time.Minute // the default
	ackWithin       = 3 * sec
	callTimeout     = 2 * sec
	password        = "secret"
	slowSync        = 15 * ms
	listAccount     = 3
)

func drawWorld(seed uint64) *world {
	d := newDice(seed, "world")
	w := &world{seed: seed, latency: pick(d, 1*ms, 3*ms, 10*ms, 25*ms), listLag: pick(d, 0, 500*ms, 1500*ms)}
	noon, midnight, newYear := chinaTime(2027, 3, 10, 12), chinaTime(2027, 3, 11, 0), chinaTime(2028, 1, 1, 0)
	w.start = pick(d, noon, midnight, newYear).Add(-d.duration(10*sec, 40*sec).Truncate(sec))
	for _, c := range chances {
		if d.percent(c.percent) {
			w.features = append(w.features, c.feature)
		}
	}
	if seed%3 == 1 {
		w.features = append(w.features, internalErrors)
	}
	if seed%4 == 2 {
		w.features = append(w.features, apiCut)
	}
	w.first.qps = 1000
	if seed%4 == 3 { // By chance, thirty seeds could have too few backlogs.
		w.features, w.first.qps = append(w.features, slowRoutes), 8
	}
	for i := range w.first.accounts {
		w.first.accounts[i] = drawAccount(d, i)
	}
	if seed%5 == 2 {
		w.features = append(w.features, keptTexts)
		w.first.accounts[1].keep, w.first.accounts[2].keep = true, true
	}
	if seed%8 == 5 { // never with slowRoutes, whose deadlines assume that a commit needs no disk time
		w.addSlowDisks()
	}
	for c := range w.first.classes {
		w.first.classes[c] = drawClass(d, class(c))
	}
	if w.has(longOutage) { // Only a code that cannot be resent waits, and not in its last minute.
		codes := &w.first.classes[otp]
		codes.validity, codes.resend = 2*time.Minute, codes.resend && d.percent(30)
	}
	return w
}

// addSlowDisks also removes what would prevent a stream of submits: a network that is slower than
// the disks, responses that wait for the provider, and the limits of the list's account.
func (w *world) addSlowDisks() {
	w.features = append(w.features, slowDisks)
	w.latency = min(w.latency, 3*ms)
	for i := range w.first.accounts {
		w.first.accounts[i].ack = false
	}
	sender := &w.first.accounts[listAccount]
	sender.rate, sender.window, sender.quota = 0, 0, 0
}

func chinaTime(year int, month time.Month, day, hour int) time.Time {
	return time.Date(year, month, day, hour, 0, 0, 0, configs.ChinaTime)
}

func drawAccount(d *dice, i int) accountKeys {
	return accountKeys{
		name:      fmt.Sprint("account", i),
		sign:      pick(d, signs[:]...),
		idFormat:  pick(d, "hex10", "hex8", "dec10"),
		ack:       d.percent(30),
		webhook:   i == 0 && d.percent(70),
		dedupe:    sometimes(d, 50, 15*sec),
		secondWay: sometimes(d, 45, pick(d, 3*sec, 6*sec)),
		rate:      sometimes(d, 25, d.number(2, 4)),
		burst:     d.number(4, 7),
		window:    sometimes(d, 25, d.number(8, 20)),
		quota:     sometimes(d, 25, d.number(20, 60)),
	}
}

func drawClass(d *dice, c class) classKeys {
	k := classKeys{
		validity:    pick(d, 20*sec, 45*sec, 70*sec),
		resendAfter: pick(d, 8*sec, 12*sec),
		resend:      d.percent(65),
		newestOnly:  d.percent(35),
		batch:       pick(d, 1, 4, 100, 100),
		phoneLimit:  sometimes(d, 50, d.number(1, 3)),
		phonePeriod: pick(d, time.Minute, time.Minute, time.Hour, day),
	}
	if c == otp {
		k.batch = 1
	}
	return k
}

// changed returns the settings with one change, as an operator would make it.
func (s settings) changed(d *dice) settings {
	a, c := &s.accounts[d.number(0, len(s.accounts)-1)], &s.classes[d.number(0, len(s.classes)-1)]
	switch d.number(0, 2) {
	case 0:
		c.resend = !c.resend
	case 1:
		a.window += sometimes(d, 100*min(a.window, 1), pick(d, -1, 3))
		a.quota += sometimes(d, 100*min(a.quota, 1), pick(d, -3, 10))
	case 2:
		if a.idFormat != "dec10" { // its ids could equal those of hex10
			a.idFormat = pick(d, "hex10", "hex8")
		}
	}
	return s
}

// passwordHash is a cheap argon2id hash of the password.
const passwordHash = "$argon2id$v=19$m=8,t=1,p=1$9OXBk3CAPaY$YKE/tsFqYJ6sX7sqC5qYmg"

func (w *world) policy(s *settings) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	line("sync: {every: 1m}\nsignatures: [%s]\ntemplates:", strings.Join(signs[:], ", "))
	for c, t := range templates {
		kind, counterpart := "digits, min: 6, max: 6", ""
		switch class(c) {
		case otp:
			counterpart = fmt.Sprintf(`, tencent: {id: "%d"}`, tencentTemplate)
		case notice:
			kind = "any" // A misread value then reaches the phone.
		}
		line(`- {code: %s, class: %s, text: "%s", vars: {code: {kind: %s}}%s}`, t.code, t.class, t.text, kind, counterpart)
	}
	line("classes:")
	for c, k := range s.classes {
		limits, onUncertain := "", "report"
		if k.phoneLimit > 0 {
			per := map[time.Duration]string{time.Minute: "minute", time.Hour: "hour", day: "day"}[k.phonePeriod]
			limits = fmt.Sprintf("{per: %s, limit: %d}", per, k.phoneLimit)
		}
		if k.resend {
			onUncertain = "resend"
		}
		line("  %s: {validity: %v, on_uncertain: %s, resend_after: %v, newest_only: %t, batch: %d, off_hours: count, phone_limits: [%s]}",
			templates[c].class, k.validity, onUncertain, k.resendAfter, k.newestOnly, k.batch, limits)
	}
	line("routes:")
	const common = "plain: true, query_qps: 200, timeout: %v, qps: %d}"
	line("- {name: main, endpoint: %q, credentials: main, "+common, routeAddrs[mainRoute], callTimeout, s.qps)
	line("- {name: spare, endpoint: %q, credentials: spare, priority: %d, "+common, routeAddrs[secondRoute], w.seed%2, callTimeout, s.qps)
	line(`- {name: tencent, kind: tencent, endpoint: %q, credentials: tencent, tencent: {app_id: "1400000000"}, priority: 2, `+common,
		routeAddrs[tencentRoute], callTimeout, s.qps)
	line("accounts:")
	for i := range s.accounts {
		a := &s.accounts[i]
		line("- {system_id: %s, sign_name: %s, routes: [%s], message_id: %s, dedupe: %v, second_way: %v,",
			a.name, a.sign, strings.Join(w.routesOf(a), ", "), a.idFormat, a.dedupe, a.secondWay)
		line("  window: %d, daily_quota: %d, session: {response_timeout: %v},", a.window, a.quota, responseTimeout)
		if a.rate > 0 {
			line("  rate: %d, burst: %d,", a.rate, a.burst)
		}
		if a.ack {
			line("  ack: submitted, ack_within: %v,", ackWithin)
		}
		if a.keep {
			line("  keep_unmatched: true,")
		}
		if a.webhook {
			line(`  webhook: "http://%s/%s", bind: {types: [http]},`, webhookAddr, a.name)
		}
		line(`  incoming: {dest_codes: ["%s*"]}, password_hash: "%s"}`, destCode(i), passwordHash)
	}
	return b.String()
}

func (w *world) routesOf(a *accountKeys) []string {
	routes := []string{mainRoute}
	if w.has(spareRoute) {
		routes = append(routes, secondRoute)
	}
	if a.secondWay > 0 || w.has(spareProvider) {
		routes = append(routes, tencentRoute)
	}
	return routes
}

// destCode returns the prefix of the numbers at which an account receives replies.
func destCode(account int) string { return fmt.Sprint("1069", account) }

func (w *world) String() string {
	return fmt.Sprintf("start %s, latency between nodes %v, calls are listed after %v\nfeatures: %q\nthe first policy:\n%s",
		w.start.Format(time.RFC3339), w.latency, w.listLag, w.features, w.policy(&w.first))
}
