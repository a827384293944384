package bridgetest

import (
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/journal"
	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/smpptext"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// A contentStage plays the operator and four providers for TestLawsOfContent.
type contentStage struct {
	*rig
	journal   *journal.Journal
	client    *esme
	serial    int      // of the last phone or value
	reference uint8    // of the last long message
	lastParts []func() // submit what the open messages lack
	paused    map[contentPause]bool

	mu      sync.Mutex // guards the fields below against the providers' calls
	site    contentSite
	submits map[string]*contentSubmit // by phone
	sent    []contentSMS              // in this scene
	verdict verdict
}

type contentPause struct{ kind, name string }

// A contentSMS is what a provider has sent.
type contentSMS struct {
	phone, route string
	template     string // its code in the policy
	text         string
	isForwarded  bool // whether the route has got the text, instead of values
}

func onContentStage(t *testing.T, f func(*contentStage)) {
	inRig(t, func(t *testing.T, r *rig) {
		j, err := journal.Open(journal.Config{Dir: t.TempDir(), Now: r.node.Now})
		if err != nil {
			t.Fatal(err)
		}
		defer j.Close()
		store.ReportSteps(r.state.Store, false, j.Append)
		defer store.ReportSteps(r.state.Store, false, func(*store.StepBatch) error { return nil })

		s := &contentStage{rig: r, journal: j, paused: map[contentPause]bool{}, submits: map[string]*contentSubmit{}}
		r.onCall(s.call)
		r.putPolicy(s.site.policy())
		pass(10 * time.Second)
		s.client = r.bind("a", smpp.Transmitter)
		f(s)
	}, func(c *bridge.Config) {
		c.Session.EnquireLink = 1000 * time.Hour
		c.Log = slog.New(slog.DiscardHandler)
	})
}

func (s *contentStage) play(scene lawScene) verdict {
	first, began := s.state.Store.LastNumber()+1, s.node.Now()
	s.mu.Lock()
	s.verdict = verdict{}
	s.sent = nil
	s.mu.Unlock()
	s.use(contentSite{scene[0]})
	for _, step := range scene[1:] {
		s.take(step, first)
		pass(100 * time.Millisecond)
	}
	s.drain()
	s.judgeJournal(began)
	s.node.ForgetProposals()
	return s.verdict
}

// take plays one step of the scene that began with message number first.
func (s *contentStage) take(step sceneStep, first store.Number) {
	switch step[0] {
	case "send":
		s.send(step)
		if step.has("twice") {
			s.send(step)
		}
	case "edit":
		s.edit(step)
		s.sendLastParts()
	case "pause":
		s.toggle(contentPause{policy.PauseAccount, "a"})
	case "failover":
		s.toggle(contentPause{policy.PauseRoute, s.site.oneOf(contentRoutes...)})
	case "resend":
		s.resendFrom(first)
	case "wait":
		s.jump(1, 25*time.Second)
	}
}

// drain lets the scene's messages go out, and cancels the rest, so that none waits for the next scene.
func (s *contentStage) drain() {
	s.sendLastParts()
	for pause := range s.paused {
		s.toggle(pause)
	}
	s.jump(1, 25*time.Second)
	s.jump(3, 6*time.Minute)
	if _, err := s.CancelMany(s.t.Context(), operator.Selection{Account: "a"}, false); err != nil {
		s.t.Fatal(err)
	}
}

func (s *contentStage) toggle(pause contentPause) {
	if s.paused[pause] {
		delete(s.paused, pause)
		s.letGo(pause.kind, pause.name)
		return
	}
	s.paused[pause] = true
	s.halt(pause.kind, pause.name, policy.PauseHold)
}

func (s *contentStage) use(site contentSite) {
	s.mu.Lock()
	s.site = site
	s.putPolicy(site.policy())
	s.mu.Unlock()
	pass(100 * time.Millisecond)
}

// edit makes or undoes a change, unless policy apply would refuse it.
func (s *contentStage) edit(step sceneStep) {
	if len(step) < 2 { // The step was shrunk.
		return
	}
	site := s.site.toggled(step[1])
	hash, _ := rigHash() // putPolicy has checked it.
	next, err := configs.ParsePolicy("test", []byte(strings.ReplaceAll(site.policy(), "HASH", hash)))
	if err != nil {
		s.t.Fatal(err)
	}
	endOf, err := s.PolicyHistory().EndOfMessage(s.policy.Load().Doc, next)
	if err != nil {
		s.t.Fatal(err)
	}
	items, _, _, err := s.state.Store.Waiting("a", store.WaitCursor{}, sceneMessages, func(*store.Message) bool { return true })
	if err != nil {
		s.t.Fatal(err)
	}
	isRefused := false
	s.mu.Lock()
	for _, it := range items {
		end := endOf(&it.Message)
		isRefused = isRefused || end != nil
		if end != nil {
			s.judgeSwitch(s.submits[it.Message.Phone], site)
		}
		if end != nil && end.Err == errcode.TemplateEdited {
			s.judgeStop(s.submits[it.Message.Phone], site)
		}
	}
	s.mu.Unlock()
	// Here, end-waiting ends nothing, and so stands for the messages that the check misses.
	if !isRefused || step.has("end-waiting") {
		s.use(site)
	}
}

// sceneMessages is more than the number of messages in any scene.
const sceneMessages = 1000

// resendFrom resends each failed message from number first on.
func (s *contentStage) resendFrom(first store.Number) {
	if pause := (contentPause{policy.PauseAccount, "a"}); !s.paused[pause] { // No copy is sent before it is noted.
		s.toggle(pause)
		defer s.toggle(pause)
	}
	last := s.state.Store.LastNumber()
	for n := first; n <= last; n++ {
		_, _ = s.Resender.Resend(s.t.Context(), []store.Number{n}, operator.AgainOptions{}) // A refusal breaks no law.
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for n := last + 1; n <= s.state.Store.LastNumber(); n++ {
		message, _, err := s.state.Store.Lookup(n)
		if err == nil && message.Resends != 0 {
			s.submits[message.Phone].site = s.site
		}
	}
}

// call is the providers' send API. The failure that a step asks for concerns only the first call.
func (s *contentStage) call(c provider.Call) provider.Answer {
	s.mu.Lock()
	defer s.mu.Unlock()
	rejection := provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "051", Whole: true}
	m := s.submits[c.Recipients[0].Phone]
	isFirstCall := !m.wasCalled
	m.wasCalled = true
	switch {
	case isFirstCall && m.has("rejected"):
		return rejection
	case isFirstCall && m.has("throttled"):
		return provider.Answer{Kind: store.OutcomeRetry, After: 3 * time.Minute, Whole: true}
	case isFirstCall && m.has("unanswered"):
		return provider.Answer{Kind: store.OutcomeUncertain}
	}
	var sent []contentSMS
	for _, to := range c.Recipients {
		text, isComplete := s.render(&c, &to)
		if !isComplete {
			return rejection
		}
		sent = append(sent, contentSMS{phone: to.Phone, route: c.Route, template: s.templateOf(&c), text: text, isForwarded: to.Original != nil})
	}
	for _, sms := range sent {
		s.judge(s.submits[sms.phone], sms)
	}
	s.sent = append(s.sent, sent...)
	return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz" + c.OutID}
}

// kindOf returns the kind of a call's template, or "" for the fallback template.
func kindOf(c *provider.Call) string {
	digit := int(c.Template[len(c.Template)-1] - '0')
	if digit == fallbackDigit {
		return ""
	}
	return contentKinds[digit]
}

// templateOf returns the policy's code of a call's template. A counterpart has an ID of its own.
func (s *contentStage) templateOf(c *provider.Call) string {
	if c.Kind == configs.KindTencent || c.Kind == configs.KindAliyunIntl {
		return s.site.code(kindOf(c))
	}
	return c.Template
}

// render returns the SMS, unless the provider misses a value. The providers have the wordings of the
// policy in force, and sign a text that has no signature.
func (s *contentStage) render(c *provider.Call, to *provider.Recipient) (text string, isComplete bool) {
	if to.Original != nil {
		return smpptext.Sign(s.forwardedText(to), to.SignName), true
	}
	sign, kind := "【"+to.SignName+"】", kindOf(c)
	var params map[string]string
	if json.Unmarshal([]byte(to.Params), &params) != nil {
		return "", false
	}
	if kind == "" {
		return sign + "告警：" + params["text"], true
	}
	if c.Kind == configs.KindTencent { // It has only numbers, and accepts an empty value.
		slots := s.site.tencentSlots(kind)
		if len(slots) != len(to.Values) {
			return "", false
		}
		return sign + labelledText(slots, func(place slot) string { return to.Values[slices.Index(slots, place)] }), true
	}
	slots := s.site.calledSlots(c)
	if slices.ContainsFunc(slots, func(place slot) bool { return params[place.name] == "" }) {
		return "", false
	}
	return sign + labelledText(slots, func(place slot) string { return params[place.name] }), true
}
