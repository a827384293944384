package bridgetest

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestCopyKeepsItsSchedule(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		n := r.bind("keep", smpp.Transmitter).accepted("hello", scheduled(r.node.Now().Add(time.Hour)))
		r.closeAs(n, store.EndRejected) // as by --end-waiting
		r.wantResend(operator.AgainOptions{}, "1 map[] map[]", n)
		r.jump(1, 59*time.Minute)
		wantRecipients(t, r.api, 0)
		r.jump(1, time.Minute)
		wantRecipients(t, r.api, 1)
	})
}

func TestEachScheduledReminderGetsOneCopy(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("keep", smpp.Transmitter)
		now := r.node.Now()
		var failed []store.Number
		for _, hours := range []time.Duration{1, 2, 2, 3} {
			failed = append(failed, e.accepted("hello", scheduled(now.Add(hours*time.Hour))))
		}
		pass(time.Second)
		for _, n := range failed {
			r.closeAs(n, store.EndRejected)
		}
		r.wantResend(operator.AgainOptions{}, "1 map[] map[]", failed[3])
		r.wantResend(operator.AgainOptions{}, "2 map[resent:2] map[]", failed...)
		r.wantResend(operator.AgainOptions{}, "0 map[resent:4] map[]", failed...)
		for hour := range 3 {
			r.jump(1, time.Hour)
			wantRecipients(t, r.api, hour+1)
		}
	})
}

// A client resubmits a failed message for "in one hour", and that fails too.
func TestRescheduledResubmitGetsNoCopyOfItsOwn(t *testing.T) {
	for _, firstDelay := range []time.Duration{0, time.Hour} {
		for _, requests := range [][][]store.Number{{{1, 2}}, {{1}, {2}}, {{2}, {1}}} {
			inRig(t, func(t *testing.T, r *rig) {
				e := r.bind("keep", smpp.Transmitter)
				r.Pause()
				for _, delay := range []time.Duration{firstDelay, time.Hour} {
					n := e.accepted("hello", scheduled(r.node.Now().Add(delay)))
					pass(time.Second)
					r.closeAs(n, store.EndRejected)
					pass(5 * time.Second)
				}
				r.Resume()
				for _, numbers := range requests {
					if _, err := r.Resender.Resend(t.Context(), numbers, operator.AgainOptions{}); err != nil {
						t.Fatal(err)
					}
				}
				r.jump(2, time.Hour)
				wantRecipients(t, r.api, 1)
			})
		}
	}
}

func (r *rig) resendCount(o operator.AgainOptions, numbers ...store.Number) int {
	r.t.Helper()
	result, err := r.Resender.Resend(r.t.Context(), numbers, o)
	if err != nil {
		r.t.Fatal(err)
	}
	pass(time.Second)
	return result.Count
}

// failWaiting ends waiting messages, as --end-waiting does.
func (r *rig) failWaiting(numbers ...store.Number) {
	pass(time.Second)
	for _, n := range numbers {
		r.closeAs(n, store.EndRejected)
	}
	pass(time.Second)
}

func TestFailedCopyAndRescheduledResubmitShareOneCopy(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("keep", smpp.Transmitter)
		r.failWaiting(e.accepted("hello", scheduled(r.node.Now().Add(time.Hour))))
		wantValue(t, "first copies", r.resendCount(operator.AgainOptions{}, 1), 1)
		r.failWaiting(2, e.accepted("hello", scheduled(r.node.Now().Add(time.Hour))))
		wantValue(t, "further copies", r.resendCount(operator.AgainOptions{Copies: true}, 1, 2, 3), 1)
	})
}

func TestEqualRemindersShareOneCopy(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("keep", smpp.Transmitter)
		first := e.accepted("hello", scheduled(r.node.Now().Add(time.Hour)))
		pass(5 * time.Second) // The client retries, with the same relative time.
		second := e.accepted("hello", scheduled(r.node.Now().Add(time.Hour)))
		r.failWaiting(first)
		wantValue(t, "copies while the second waits", r.resendCount(operator.AgainOptions{}, first), 0)
		r.failWaiting(second)
		wantValue(t, "copies of the first", r.resendCount(operator.AgainOptions{}, first), 1)
		wantValue(t, "copies of the second", r.resendCount(operator.AgainOptions{}, second), 0)
	})
}

func TestOverdueRemindersShareACopyThatServesNoFutureOne(t *testing.T) {
	for _, hours := range [][]time.Duration{{1, 2, 9}, {9, 1, 2}} {
		inRig(t, func(t *testing.T, r *rig) {
			e := r.bind("keep", smpp.Transmitter)
			number := map[time.Duration]store.Number{}
			for _, h := range hours {
				number[h] = e.accepted("hello", scheduled(r.node.Now().Add(h*time.Hour)))
			}
			r.failWaiting(1, 2, 3)
			r.jump(1, 3*time.Hour)
			wantValue(t, "counted copies", r.resendCount(operator.AgainOptions{DryRun: true}, 1, 2, 3), 2)
			wantValue(t, "copies of the overdue ones", r.resendCount(operator.AgainOptions{}, number[1], number[2]), 1)
			wantValue(t, "remaining copies", r.resendCount(operator.AgainOptions{}, 1, 2, 3), 1)
		})
	}
}

func TestScheduledCopyServesAKeptResubmit(t *testing.T) {
	inKept(t, "dedupe: 1s", func(t *testing.T, r *rig, e *esme) {
		r.putKept("dedupe: 1s", labTemplate)
		failed := e.accepted(labText, scheduled(r.node.Now().Add(time.Hour)))
		r.failWaiting(failed)
		r.putKept("dedupe: 1s", "")
		resubmit := e.accepted(labText)
		pass(5 * time.Second)
		r.putKept("dedupe: 1s", labTemplate)
		wantValue(t, "copies of the failed message", r.resendCount(operator.AgainOptions{}, failed), 1)
		wantValue(t, "copies of its resubmit", r.resendCount(operator.AgainOptions{}, resubmit), 0)
	})
}

func TestScheduledCopyOfAKeptTextServesNoOtherReminder(t *testing.T) {
	for name, meanwhile := range map[string]func(*testing.T, *rig, store.Number){
		"nothing happens": func(*testing.T, *rig, store.Number) {},
		"the copy is copied": func(t *testing.T, r *rig, kept store.Number) {
			r.failWaiting(r.state.Store.LastNumber())
			wantValue(t, "further copies", r.resendCount(operator.AgainOptions{Copies: true, EndedBy: r.node.Now()}, kept), 1)
		},
		"the kept text is purged": func(t *testing.T, r *rig, kept store.Number) {
			r.jump(3, retention/2)
			_, _, err := r.state.Store.Lookup(kept)
			wantValue(t, "the kept text is purged", errors.Is(err, store.ErrNotFound), true)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inKept(t, "dedupe: 1s", func(t *testing.T, r *rig, e *esme) {
				afterPurge := r.node.Now().Add(2 * retention)
				kept := e.accepted(labText, scheduled(afterPurge.Add(time.Hour)))
				pass(5 * time.Second)
				r.putKept("dedupe: 1s", labTemplate)
				other := e.accepted(labText, scheduled(afterPurge))
				wantValue(t, "copies of the kept text", r.resendCount(operator.AgainOptions{}, kept), 1)
				meanwhile(t, r, kept)
				r.failWaiting(other)
				wantValue(t, "copies of the other reminder", r.resendCount(operator.AgainOptions{}, other), 1)
			})
		})
	}
}

func TestScheduledCopyKeepsItsRefUntilADayAfterItsTime(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.setAny("keep_texts: true")
		request := helloRef + sendAtField(48*time.Hour)
		r.post(request, 200, 0)
		r.failWaiting(1)
		wantValue(t, "copies", r.resendCount(operator.AgainOptions{}, 1), 1)
		r.jump(2, 20*time.Hour)
		r.post(request, 200, 0)
		wantValue(t, "messages after the client's repeat", r.state.Store.LastNumber(), 2)
		r.failWaiting(2)
		wantValue(t, "further copies", r.resendCount(operator.AgainOptions{Copies: true}, 2), 1)
	})
}

// Two equal reminders wait together. One fails first, gets a copy, and is purged. Then the other fails.
func TestCopyStandsForItsPurgedOriginal(t *testing.T) {
	const firstDelay = 2 * retention
	for name, c := range map[string]struct {
		secondDelay, failsAfter, resentLater time.Duration
		wantSMS                              int
	}{
		"same time":                {firstDelay + 5*time.Second, firstDelay - time.Hour, 0, 1},
		"other time":               {firstDelay + 9*time.Hour, firstDelay - time.Hour, 0, 2},
		"other time, copy is sent": {firstDelay + 9*time.Hour, firstDelay + time.Hour, 0, 2},
		"overdue, copy came later": {firstDelay - time.Minute, firstDelay - time.Hour, 2 * time.Hour, 1},
		"overdue, copy came first": {firstDelay + time.Minute, firstDelay - time.Hour, 2 * time.Hour, 2},
	} {
		for _, copies := range []int{1, 2} {
			t.Run(fmt.Sprintf("%s, %d copies", name, copies), func(t *testing.T) {
				inRig(t, func(t *testing.T, r *rig) {
					e := r.bind("keep", smpp.Transmitter)
					now := r.node.Now()
					second := e.accepted("hello", scheduled(now.Add(c.secondDelay)))
					first := e.accepted("hello", scheduled(now.Add(firstDelay)))
					failing := first
					for range copies {
						r.failWaiting(failing)
						wantValue(t, "new copies", r.resendCount(operator.AgainOptions{Copies: true}, failing), 1)
						failing = r.state.Store.LastNumber()
					}
					r.jump(int(c.failsAfter/time.Hour), time.Hour)
					_, _, err := r.state.Store.Lookup(first)
					wantValue(t, "the first is purged", errors.Is(err, store.ErrNotFound), true)
					r.failWaiting(second)
					r.jump(int(c.resentLater/time.Hour), time.Hour)
					r.resendCount(operator.AgainOptions{}, second)
					r.jump(11, time.Hour)
					wantRecipients(t, r.api, c.wantSMS)
				})
			})
		}
	}
}

func TestCopyOfAPurgedOverdueReminderServesNoFutureOne(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("keep", smpp.Transmitter)
		first := e.accepted("hello", scheduled(r.node.Now().Add(time.Hour)))
		second := e.accepted("hello", scheduled(r.node.Now().Add(2*retention)))
		r.failWaiting(first)
		r.jump(1, retention/2)
		wantValue(t, "copies of the overdue message", r.resendCount(operator.AgainOptions{}, first), 1)
		r.jump(3, retention/4)
		_, _, err := r.state.Store.Lookup(first)
		wantValue(t, "the first is purged", errors.Is(err, store.ErrNotFound), true)
		r.failWaiting(second)
		wantValue(t, "copies of the future reminder", r.resendCount(operator.AgainOptions{}, second), 1)
	})
}

func TestOverdueMessageAndReminderGetACopyEach(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("keep", smpp.Transmitter)
		r.Pause()
		r.failWaiting(e.accepted("hello"), e.accepted("hello", scheduled(r.node.Now().Add(time.Hour))))
		r.Resume()
		wantValue(t, "copies", r.resendCount(operator.AgainOptions{}, 1, 2), 2)
		wantRecipients(t, r.api, 1)
		r.jump(1, time.Hour)
		wantRecipients(t, r.api, 2)
	})
}

func TestEarlyMessageServesNoReminder(t *testing.T) {
	for _, resentAfter := range []time.Duration{time.Minute, 2 * time.Hour} {
		inRig(t, func(t *testing.T, r *rig) {
			e := r.bind("keep", smpp.Transmitter)
			reminder := e.accepted("hello", scheduled(r.node.Now().Add(time.Hour)))
			e.accepted("hello")
			r.failWaiting(reminder)
			r.jump(1, resentAfter)
			wantValue(t, "copies", r.resendCount(operator.AgainOptions{}, reminder), 1)
		})
	}
}

func TestFailedCopiesOfRemindersGetACopyEach(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("keep", smpp.Transmitter)
		now := r.node.Now()
		r.failWaiting(e.accepted("hello", scheduled(now.Add(time.Hour))), e.accepted("hello", scheduled(now.Add(2*time.Hour))))
		wantValue(t, "first copies", r.resendCount(operator.AgainOptions{}, 1, 2), 2)
		r.failWaiting(3)
		wantValue(t, "copies while the other waits", r.resendCount(operator.AgainOptions{Copies: true}, 1, 2, 3), 1)
		r.failWaiting(4, 5)
		wantValue(t, "copies of both", r.resendCount(operator.AgainOptions{Copies: true}, 1, 2, 3, 4, 5), 2)
	})
}
