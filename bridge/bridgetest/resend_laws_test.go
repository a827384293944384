package bridgetest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/smpp"
	"smppbridge/store"
)

// After any sequence of failures, resends and stops, each reminder that the client meant reaches the phone once,
// and not before its time. Equal reminders that are overdue together may share one SMS.
const (
	lawReminderArrives = "each reminder arrives"
	lawReminderInTime  = "a reminder that is resent before its time arrives then"
	lawReminderOnce    = "no reminder arrives twice, or early"
	lawStopsOnlyCopies = "a stop cancels all waiting copies, and nothing else"
)

// TestLawsOfResends plays histories of equal reminders to one phone.
func TestLawsOfResends(t *testing.T) {
	lawTest{
		scenes:   200,
		generate: generateResendScene,
		withPlayer: func(t *testing.T, f func(scenePlayer)) {
			f(func(scene lawScene) verdict { return playResends(t, scene) })
		},
	}.run(t)
}

// reminderHours are the times of the reminders, from the start of a scene.
var reminderHours = []string{"now", "1h", "2h", "3h", "4h"}

func generateResendScene(seed uint64) lawScene {
	rnd := rand.New(rand.NewPCG(seed, 2))
	scene := lawScene{stepPattern{"site", "keep-all -", "rate -"}.draw(rnd)}
	for _, i := range rnd.Perm(len(reminderHours))[:1+rnd.IntN(4)] {
		scene = append(scene, stepPattern{"remind", reminderHours[i], "parts - -"}.draw(rnd))
	}
	patterns := []stepPattern{
		{"fail", "oldest newest - -"}, // the waiting messages, as by --end-waiting
		{"fail", "oldest newest - -"},
		{"resend", "oldest newest - -"},
		{"resend", "oldest newest - -"},
		{"hour", "phone-off -"},
		{"resubmit", "parts -"},
		{"stop"}, // cancel --copies
	}
	if rnd.IntN(4) == 0 { // The client resubmits while a copy waits, and that fails too.
		scene = append(scene[:2], sceneStep{"fail"}, sceneStep{"resend"}, stepPattern{"resubmit", "parts -"}.draw(rnd), sceneStep{"fail", "newest"})
	}
	if rnd.IntN(4) == 0 {
		scene = append(scene, sceneStep{"fail"}, sceneStep{"resend"}, patterns[rnd.IntN(len(patterns))].draw(rnd), sceneStep{"stop"})
	}
	if rnd.IntN(6) == 0 { // The provider corrects its report of a failure.
		scene = append(scene[:2], sceneStep{"hour", "phone-off"})
		patterns = append(patterns, stepPattern{"late-report", "oldest newest"}, stepPattern{"late-report", "oldest newest"})
	}
	for range 2 + rnd.IntN(8) {
		scene = append(scene, patterns[rnd.IntN(len(patterns))].draw(rnd))
	}
	return scene
}

// A resendStage plays one scene. Its times count in hours, and nothing is sent between two steps "hour".
type resendStage struct {
	*rig
	start     time.Time
	hour      int
	reminders []int // the hour of each
	arrivals  []int
	submitted store.Number // the client's latest message
	broken    verdict
}

func playResends(t *testing.T, scene lawScene) (v verdict) {
	inRig(t, func(_ *testing.T, r *rig) {
		settings := "dedupe: 0s"
		if scene[0].has("keep-all") {
			settings += ", keep_texts: true"
		}
		if scene[0].has("rate") {
			settings += ", rate: 20, window: 100"
		}
		r.setAny(settings)
		r.Pause()
		s := &resendStage{rig: r, start: r.node.Now(), broken: verdict{}}
		for _, step := range scene[1:] {
			s.play(step)
		}
		s.play(sceneStep{"resend"})
		resentAt := s.hour
		for end := max(s.hour+1, len(reminderHours)); s.hour < end; {
			s.play(sceneStep{"hour"})
		}
		v = s.judge(resentAt)
	})
	return v
}

func (s *resendStage) play(step sceneStep) {
	switch step[0] {
	case "remind":
		hour := slices.Index(reminderHours, step.oneOf(reminderHours...))
		if !slices.Contains(s.reminders, hour) {
			s.reminders = append(s.reminders, hour)
			s.submit(hour, step.has("parts"))
		}
	case "resubmit":
		// The manual says that a resubmit stands for all equal messages, and doubles a copy that was sent.
		if len(s.reminders) == 1 && len(s.arrivals) == 0 && s.status(s.submitted).Ending.HasFailed() {
			s.submit(s.reminders[0], step.has("parts"))
		}
	case "fail":
		s.failWaiting(s.choose(step, func(st store.Status) bool { return st.Action.Sends() })...)
	case "resend":
		failed := s.choose(step, func(st store.Status) bool { return st.Ending.HasFailed() && !st.Resent })
		s.resendCount(operator.AgainOptions{Copies: true}, failed...)
	case "stop":
		s.stop()
	case "late-report":
		s.reportLate(step)
	case "hour":
		s.sendDue(step.has("phone-off"))
		s.hour++
		s.jump(1, s.timeOf(s.hour).Sub(s.node.Now()))
	}
}

func (s *resendStage) stop() {
	waits := func(st store.Status) bool { return st.Action.Sends() }
	own := slices.DeleteFunc(s.choose(nil, waits), func(n store.Number) bool { return s.status(n).Action == store.ActionCopy })
	_, err := s.CancelMany(s.t.Context(), operator.Selection{Account: "any", Copies: true}, false)
	pass(time.Second)
	if left := s.choose(nil, waits); err != nil || !slices.Equal(left, own) {
		s.broken[lawStopsOnlyCopies] = fmt.Sprint("messages ", left, " wait instead of ", own, ": ", err)
	}
}

// reportLate lets an SMS arrive after all. The bridge cancels no message of the client's own, so that
// must not have resubmitted it.
func (s *resendStage) reportLate(step sceneStep) {
	failed := s.choose(step, func(st store.Status) bool { return st.Ending == store.EndUndeliverable })
	if len(failed) > 0 && len(s.arrivals) == 0 && s.status(s.submitted).Ending.HasFailed() {
		s.report(failed[0])
		pass(time.Second)
		s.arrivals = append(s.arrivals, s.hour)
	}
}

func (s *resendStage) timeOf(hour int) time.Time { return s.start.Add(time.Duration(hour) * time.Hour) }

func (s *resendStage) submit(hour int, inParts bool) {
	schedule := func(*smpp.SubmitSM) {}
	if hour > s.hour {
		schedule = scheduled(s.timeOf(hour))
	}
	e := s.bind("any", smpp.Transmitter)
	defer e.Close()
	if inParts {
		ref := byte(s.state.Store.LastNumber())
		e.accepted("hel", schedule, udh8(ref, 2, 1))
		e.accepted("lo", schedule, udh8(ref, 2, 2))
	} else {
		e.accepted("hello", schedule)
	}
	s.submitted = s.state.Store.LastNumber()
	pass(time.Second)
}

// choose returns the whole messages with a matching status, or the one of them that the step names.
func (s *resendStage) choose(step sceneStep, matches func(store.Status) bool) (numbers []store.Number) {
	for n := range s.state.Store.LastNumber() {
		if m, st, err := s.state.Store.Lookup(n + 1); err == nil && m.Segment.Total == 0 && matches(st) {
			numbers = append(numbers, n+1)
		}
	}
	switch {
	case len(numbers) > 0 && step.has("oldest"):
		return numbers[:1]
	case len(numbers) > 0 && step.has("newest"):
		return numbers[len(numbers)-1:]
	}
	return numbers
}

func (s *resendStage) sendDue(isPhoneOff bool) {
	s.Resume()
	pass(3 * time.Second)
	s.Pause()
	for _, n := range s.choose(nil, func(st store.Status) bool { return st.State == store.StateSent }) {
		if isPhoneOff {
			s.reportFailure(n, "101")
		} else {
			s.report(n)
			s.arrivals = append(s.arrivals, s.hour)
		}
	}
}

func (s *resendStage) judge(resentAt int) verdict {
	v := s.broken
	detail := fmt.Sprint("reminders ", s.reminders, ", arrivals ", s.arrivals)
	slices.Sort(s.reminders)
	for i, hour := range s.arrivals {
		if i >= len(s.reminders) || hour < s.reminders[i] {
			v[lawReminderOnce] = detail
		}
	}
	for _, hour := range s.reminders {
		switch {
		case len(s.arrivals) == 0 || slices.Max(s.arrivals) < hour:
			v[lawReminderArrives] = detail
		case hour > resentAt && !slices.Contains(s.arrivals, hour):
			v[lawReminderInTime] = detail
		}
	}
	return v
}

// The bridge cannot tell which of several equal reminders a client has meant. The manual states this limit.
func TestOneResubmitStandsForAllEqualReminders(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e, now := r.bind("any", smpp.Transmitter), r.node.Now()
		r.failWaiting(e.accepted("hello", scheduled(now.Add(time.Hour))), e.accepted("hello", scheduled(now.Add(2*time.Hour))))
		e.accepted("hello", scheduled(now.Add(time.Hour)))
		r.wantResend(operator.AgainOptions{}, "0 map[resent:2] map[]", 1, 2)
	})
}
