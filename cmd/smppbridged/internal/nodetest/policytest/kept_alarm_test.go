package policytest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A keepingSite is a node with a chat group, whose account "otp" has keep_unmatched.
type keepingSite struct {
	*System
	group    ChatGroup
	restarts bool // before each verdict
	phones   int  // that have had a submit
	read     int  // posts
}

// onKeepingSite plays a story. The long run plays it again, with a restart before each verdict.
func onKeepingSite(t *testing.T, retention time.Duration, story func(*keepingSite)) {
	for _, restarts := range []bool{false, true} {
		if restarts && testing.Short() {
			continue
		}
		RunInFakeTime(t, fmt.Sprint("restarts=", restarts), func(t *testing.T) {
			s := &keepingSite{restarts: restarts}
			s.System = StartSystem(t, s.group.Connect(t), func(o *node.Options) {
				o.NotifyEvery = 0
				o.Notify.Language = "en"
				o.Retention = configs.Duration(retention)
			})
			keepUnmatched(s.System)
			story(s)
		})
	}
}

func (s *keepingSite) submitEach(count int, submit func(esme *Client, phone string)) {
	esme := s.Bind("otp", smpp.Transmitter)
	for range count {
		submit(esme, keptPhone(s.phones))
		s.phones++
	}
	s.HangUp()
}

func (s *keepingSite) keep(count int, text string, change ...func(*smpp.SubmitSM)) {
	change = append(change, func(m *smpp.SubmitSM) { m.RegisteredDelivery = 0 }) // A waiting receipt delays the purge.
	s.submitEach(count, func(esme *Client, phone string) { esme.MustSubmit(phone, text, change...) })
}

func (s *keepingSite) keepLong(count int, text string) {
	s.submitEach(count, func(esme *Client, phone string) { submitLong(esme, phone, text) })
}

func validFor(minutes int) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.ValidityPeriod = fmt.Sprintf("00000000%02d00000R", minutes) }
}

func (s *keepingSite) admin() adminapi.Client { return adminapi.Client{Addr: s.HTTPAddr.String()} }

// sendShipped adds the template of ShippedText, and presses the button.
func (s *keepingSite) sendShipped(count int) {
	addShippedTemplate(UserAt(s.T, s.HTTPAddr.String())).Submit(200, fmt.Sprint("Send ", count))
}

func (s *keepingSite) discardAll() {
	list, err := adminapi.ListKept.Call(s.T.Context(), s.admin(), adminapi.KeptQuery{}, nil, "otp")
	Want(s.T, "error of ListKept", err, nil)
	var numbers []store.Number
	for _, w := range list.Wordings {
		numbers = append(numbers, w.Numbers...)
	}
	_, err = adminapi.DiscardKept.Call(s.T.Context(), s.admin(), adminapi.DiscardRequest{Numbers: numbers}, nil, "otp")
	Want(s.T, "error of DiscardKept", err, nil)
}

// expect lets the time for all posts pass. Each new post and each of the account's problems must then
// match one pattern, in this order. A problem reads like "warning: SENTENCE".
func (s *keepingSite) expect(patterns ...string) {
	s.T.Helper()
	time.Sleep(15 * time.Second)
	if s.restarts {
		s.Restart()
	}
	time.Sleep(195 * time.Second)
	var got []string
	s.group.Mu.Lock()
	for _, post := range s.group.Texts[s.read:] {
		got = append(got, strings.Split(post, "\n\n")[1:]...)
	}
	s.read = len(s.group.Texts)
	s.group.Mu.Unlock()
	for _, p := range Decoded[adminapi.Problems](s.System, "/v1/problems").Problems {
		got = append(got, p.Severity+": "+p.English)
	}
	got = slices.DeleteFunc(got, func(line string) bool { return !strings.Contains(line, "otp") })
	matches := func(line, pattern string) bool { return regexp.MustCompile("(?s)^" + pattern).MatchString(line) }
	if !slices.EqualFunc(got, patterns, matches) {
		s.T.Fatalf("posts and problems:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(patterns, "\n"))
	}
}

const (
	seriousPost = `\[Serious\] otp: `
	grownPost   = `\[Serious, and worse now\] otp: `
	allClear    = `\[No longer detected\] otp: `
	isSerious   = "serious: otp: "
	isWarning   = "warning: otp: "
)

func TestKeptAlarmLastsUntilTheTextsAreSent(t *testing.T) {
	onKeepingSite(t, 72*time.Hour, func(s *keepingSite) {
		s.keep(10, ShippedText(0))
		s.expect(seriousPost+"10 kept messages wait.*Next step: Open the console", isSerious+"10 kept messages wait.*lost at 20")
		s.submitEach(1, func(esme *Client, phone string) { esme.MustSubmit(phone, MarkedText) })
		s.expect(isSerious + "10 kept messages wait")
		s.sendShipped(10)
		s.expect(allClear + "10 kept messages wait")
	})
}

func TestKeptAlarmStartsAtFiveGrowsAndEndsWithADiscard(t *testing.T) {
	daemontest.SkipIfShort(t)
	onKeepingSite(t, 72*time.Hour, func(s *keepingSite) {
		s.keep(4, emergency)
		s.expect(isWarning + "kept messages still wait to be sent: 4")
		s.keep(1, emergency)
		s.expect(seriousPost+"5 kept", isSerious+"5 kept")
		s.keep(15, emergency)
		s.expect(grownPost+"20 kept", isSerious+"20 kept")
		s.discardAll()
		s.expect(allClear)
	})
}

func TestKeptAlarmEndsWhenItsRemainderIsDiscarded(t *testing.T) {
	daemontest.SkipIfShort(t)
	onKeepingSite(t, 72*time.Hour, func(s *keepingSite) {
		s.keep(7, ShippedText(0))
		s.keep(1, emergency)
		s.expect(seriousPost+"8 kept", isSerious)
		s.sendShipped(7)
		s.expect(isWarning + "kept messages still wait to be sent: 1")
		s.discardAll()
		s.expect(allClear + "8 kept")
	})
}

// The second batch comes before the all-clear of the first would be due.
func TestSecondBatchOfKeptTextsIsPosted(t *testing.T) {
	daemontest.SkipIfShort(t)
	for _, leftOver := range []int{0, 1} {
		onKeepingSite(t, 72*time.Hour, func(s *keepingSite) {
			s.keepLong(40, ShippedText(0))
			s.keep(leftOver, emergency)
			waiting := fmt.Sprint(40+leftOver, " kept messages wait")
			s.expect(seriousPost+waiting, isSerious+waiting)
			s.sendShipped(40)
			time.Sleep(15 * time.Second)
			if s.restarts {
				s.Restart()
			}
			s.keepLong(40, "因暴雪红色预警，明天全校停课一天。")
			s.expect(seriousPost+waiting, isSerious+waiting)
		})
	}
}

func TestKeptTextsThatExpireBeforeTheFirstPost(t *testing.T) {
	daemontest.SkipIfShort(t)
	onKeepingSite(t, 72*time.Hour, func(s *keepingSite) {
		const lost = "at least 12 kept messages expired unsent"
		s.keep(12, emergency, validFor(1))
		s.expect(seriousPost+lost+".*Next step: The expired texts.*only the lost", isSerious+lost)
		s.keep(10, emergency)
		s.expect(seriousPost+"10 kept messages wait", isSerious+"10 kept messages wait", isSerious+lost)
		s.discardAll()
		s.StopFor(23 * time.Hour)
		s.expect(isSerious + lost)
		s.StopFor(time.Hour)
		s.expect()
	})
}

// A restart cannot find these texts again, because they are deleted.
func TestKeptTextsThatAreDeleted(t *testing.T) {
	daemontest.SkipIfShort(t)
	for _, outage := range []time.Duration{57 * time.Minute, 7 * 24 * time.Hour} {
		onKeepingSite(t, time.Hour, func(s *keepingSite) {
			const lost = "at least 15 kept messages expired unsent"
			s.keep(15, emergency)
			s.expect(seriousPost+"15 kept messages wait", isSerious)
			s.StopFor(outage)
			time.Sleep(150 * time.Second)
			s.expect(seriousPost+lost, isSerious+lost)
			s.StopFor(23 * time.Hour)
			s.expect(isSerious + lost)
		})
	}
}

func TestFewLostTextsAreAWarningForADay(t *testing.T) {
	daemontest.SkipIfShort(t)
	onKeepingSite(t, 72*time.Hour, func(s *keepingSite) {
		const lost = isWarning + "kept messages expired .* at least 4"
		s.keep(4, emergency, validFor(4))
		s.keep(4, emergency)
		s.expect(seriousPost+"8 kept messages wait", isSerious)
		s.expect(lost, isWarning+"kept messages still wait to be sent: 4")
		s.discardAll()
		s.StopFor(23 * time.Hour)
		s.expect(lost)
		s.StopFor(time.Hour)
		s.expect()
	})
}

func TestBacklogThatWaversIsPostedOnce(t *testing.T) {
	daemontest.SkipIfShort(t)
	onKeepingSite(t, 72*time.Hour, func(s *keepingSite) {
		s.keep(5, emergency, validFor(4))
		s.keep(4, emergency)
		s.expect(seriousPost+"9 kept messages wait", isSerious)
		s.expect(seriousPost+"at least 5", isSerious+"at least 5", isWarning)
		s.keep(1, emergency)
		s.expect(isSerious+"5 kept messages wait", isSerious+"at least 5")
	})
}

func TestCopiesThatFailAtDeadPhonesAreAWarning(t *testing.T) {
	daemontest.SkipIfShort(t)
	onKeepingSite(t, 72*time.Hour, func(s *keepingSite) {
		s.keep(120, ShippedText(0), validFor(10))
		s.expect(seriousPost+"120 kept", isSerious)
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportFail, Suffix: "0", Code: "MOBILE_NOT_ON_SERVICE"})
		s.sendShipped(120)
		s.expect(isWarning + "kept messages still wait to be sent: 12")
		s.expect(isWarning + "kept messages expired .* at least 12")
	})
}

func TestCodesAreStillRefusals(t *testing.T) {
	daemontest.SkipIfShort(t)
	expectRefusal := func(s *keepingSite, sentence string) {
		time.Sleep(135 * time.Second) // A restart forgets refusals until their problem has fired.
		want := []string{seriousPost + sentence, isSerious + sentence, isWarning + "kept messages still wait to be sent: 1"}
		if !s.restarts {
			want = append(want, isWarning+".* matched no template")
		}
		s.expect(want...)
	}
	onKeepingSite(t, 72*time.Hour, func(s *keepingSite) {
		s.submitEach(10, func(esme *Client, phone string) { esme.Submit(phone, "另一种验证码482913") })
		s.keep(1, emergency) // It is no success that would end the row.
		expectRefusal(s, "at least 10 submits in a row were refused")
	})
	onKeepingSite(t, 72*time.Hour, func(s *keepingSite) {
		s.keep(1, emergency)
		s.submitEach(12, func(esme *Client, phone string) {
			time.Sleep(time.Second) // The last long text fails first, so the failures are not in a row.
			submitLong(esme, phone, "请勿泄露，另一种验证码482913")
		})
		expectRefusal(s, "12 of the latest concatenated messages were accepted but not sent")
	})
}
