package bridgetest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/journal"
)

// The laws. bridge/policy/README.md explains them.
const (
	lawOfValues     = "each value is in its slot, and no slot is unfilled"
	lawOfSentences  = "a forwarded text is as the client wrote it"
	lawOfSignatures = "the signature is the accepted one or its replacement"
	lawOfRecords    = "the journal names the template that was sent"
	lawOfEdits      = "only an edit of its own variables stops a message"
)

// TestLawsOfContent checks what phones get if the policy changes while messages wait.
func TestLawsOfContent(t *testing.T) {
	sent := map[string]int{}
	withPlayer := func(t *testing.T, f func(scenePlayer)) {
		onContentStage(t, func(s *contentStage) {
			f(func(scene lawScene) verdict {
				v := s.play(scene)
				s.countPaths(sent)
				return v
			})
		})
	}
	test := lawTest{scenes: 150, generate: generateContentScene, withPlayer: withPlayer}
	test.run(t)

	// A judge that sees no SMS finds no fault.
	t.Logf("SMS by path: %v", sent)
	const enoughScenes = 100
	for _, path := range slices.Concat(contentKinds, contentRoutes, []string{"list", "abroad", "long", "values", "ascii", "gsm", "switched", "rolled back"}) {
		if sent[path] == 0 && test.count() >= enoughScenes {
			t.Errorf("no SMS took the path %q", path)
		}
	}
}

func TestBareValueIsNotResentInTheFallback(t *testing.T) {
	onContentStage(t, func(s *contentStage) {
		scene := lawScene{{"policy", "tlvs", "fallback"}, {"send", "pickup", "value", "rejected"}, {"edit", "no-pickup"}, {"resend"}}
		if broken := s.play(scene); len(broken) > 0 {
			t.Errorf("the scene %v breaks %v", scene, broken)
		}
	})
}

var (
	contentSitePattern = stepPattern{"policy", "alibaba tencent smsc intl", "- tlvs", "- - fallback", "- - - no-pickup", "- - - swapped", "- clouds", "- named-gsm"}
	contentSendPattern = stepPattern{
		"send",
		"visit visit visit visit many code code pickup bill alarm transfer transfer",
		"text text parts parts http params params tlv value value",
		"- - signed",
		"- - later later replaced",
		"- - - throttled unanswered rejected rejected",
		"- - - list",
		"- - - abroad",
		"- - wide",
		"- - twice",
		"- reversed",
		"- open",
	}
	contentEditPattern = stepPattern{
		"edit",
		"renamed swapped reworded extended turned turned moved moved remapped successor successor2 resigned resigned2 no-pickup",
		"- end-waiting",
	}
	contentPatterns = []stepPattern{
		contentSendPattern, contentSendPattern, contentSendPattern, contentASCIIPattern,
		contentEditPattern, contentEditPattern,
		contentSwitchPattern, contentSwitchPattern,
		{"pause failover resend wait"},
	}
)

func generateContentScene(seed uint64) lawScene {
	rnd := rand.New(rand.NewPCG(seed, 1))
	scene := lawScene{contentSitePattern.draw(rnd)}
	for range 3 + rnd.IntN(8) {
		pattern := contentPatterns[rnd.IntN(len(contentPatterns))]
		scene = append(scene, pattern.draw(rnd))
	}
	return append(scene, stepPattern{"resend wait"}.draw(rnd))
}

// countPaths adds the last scene's SMS to the counts of their paths.
func (s *contentStage) countPaths(counts map[string]int) {
	for _, sms := range s.sent {
		m := s.submits[sms.phone]
		counts[m.kind]++
		counts[sms.route]++
		s.countSwitch(counts, sms)
		for path, isTaken := range map[string]bool{"list": m.has("list"), "abroad": isAbroad(sms.phone), "long": m.isLong, "values": m.sentence == ""} {
			if isTaken {
				counts[path]++
			}
		}
	}
}

// judge compares an SMS with its submit. The caller must hold s.mu.
func (s *contentStage) judge(m *contentSubmit, sms contentSMS) {
	detail := fmt.Sprintf("sends %q by %s", sms.text, sms.route)
	isForwardedSentence := sms.isForwarded && m.sentence != ""
	isInFallback := sms.template == fmt.Sprint("SMS_", fallbackDigit) && m.sentence != ""
	switch {
	case isForwardedSentence:
		if withoutSignature(sms.text) != withoutSignature(m.sentence) {
			s.verdict[lawOfSentences] = detail
		}
	case isInFallback:
		if withoutSignature(sms.text) != "告警："+withoutSignature(m.sentence) {
			s.verdict[lawOfValues] = detail
		}
	case !s.hasValuesInSlots(m, sms.route, sms.text):
		s.verdict[lawOfValues] = detail
	}
	if !s.hasRightSignature(m, sms.text) {
		s.verdict[lawOfSignatures] = detail
	}
}

func withoutSignature(text string) string {
	if strings.HasPrefix(text, "【") {
		_, text, _ = strings.Cut(text, "】")
	}
	return text
}

func (s *contentStage) hasValuesInSlots(m *contentSubmit, route, text string) bool {
	for label, value := range m.values {
		if !strings.Contains(text, label+value.sentBy(route)+"；") {
			return false
		}
	}
	return !slices.ContainsFunc(s.site.slots(m.kind), func(place slot) bool {
		return strings.Contains(text, place.label+"；") || strings.Contains(text, place.label+asVariable(place)+"；")
	})
}

// judgeStop judges an edit that would end m with err 092. The caller must hold s.mu.
func (s *contentStage) judgeStop(m *contentSubmit, next contentSite) {
	if !m.hasOtherVariablesAt(next) {
		s.verdict[lawOfEdits] = fmt.Sprintf("stops %v", m.sceneStep)
	}
}

// hasOtherVariablesAt reports whether an edit since the submit has changed the variables of m's template.
func (m *contentSubmit) hasOtherVariablesAt(next contentSite) bool {
	hasOtherNames := m.kind == "visit" && m.site.differsIn(next, "renamed", "swapped", "extended", "reworded")
	isReadInOtherOrder := m.kind == "transfer" && m.site.differsIn(next, "turned", "moved")
	return hasOtherNames || isReadInOtherOrder
}

func (s *contentStage) hasRightSignature(m *contentSubmit, text string) bool {
	isSignedAs := func(name string) bool { return strings.HasPrefix(text, "【"+name+"】") }
	isRolledBack := m.site.replacements("resigned") > s.site.replacements("resigned")
	switch {
	case strings.Count(text, "【") != 1:
		return false
	case m.ownSign:
		return isSignedAs("药房")
	case isRolledBack && isSignedAs(m.site.signature()): // The message may keep the replacement.
		return true
	}
	return isSignedAs(s.site.signature())
}

// judgeJournal looks for each SMS of the scene in the journal.
func (s *contentStage) judgeJournal(since time.Time) {
	if err := s.journal.Sync(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	page, err := s.journal.Find(s.t.Context(), journal.Query{Filter: journal.Filter{Since: since}, Limit: sceneMessages, Unmasked: true})
	if err != nil {
		s.t.Fatal(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, sms := range s.sent {
		isItsRecord := func(r journal.Record) bool { return r.Phone == sms.phone && r.Template == sms.template }
		if !slices.ContainsFunc(page.Messages, isItsRecord) {
			s.verdict[lawOfRecords] = fmt.Sprintf("sends %s by %s", sms.template, sms.route)
		}
	}
}
