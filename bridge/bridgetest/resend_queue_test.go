package bridgetest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/accept"
	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/smpp"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// lose lets that many notices of the account "any" fail without a call. Each has its own phone.
func (r *rig) lose(count int) (numbers []store.Number) {
	e := r.bind("any", smpp.Transmitter)
	r.Pause()
	for i := range count {
		numbers = append(numbers, e.accepted("lost", phoneOf(i)))
	}
	r.failWaiting(numbers...)
	r.Resume()
	return numbers
}

// sentTo returns the phone of each SMS that the provider has got, in order.
func (r *rig) sentTo() (phones []string) {
	for _, c := range r.api.called() {
		for _, to := range c.Recipients {
			phones = append(phones, to.Phone)
		}
	}
	return phones
}

func (r *rig) wantEachPhoneOnce(count int) {
	r.t.Helper()
	phones := slices.Sorted(slices.Values(r.sentTo()))
	if sent, distinct := len(phones), len(slices.Compact(phones)); sent != count || distinct != count {
		r.t.Errorf("%d phones got %d SMS, want %d and %d", distinct, sent, count, count)
	}
}

func TestClientsMessagesPassTheCopies(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		lost := r.lose(60)
		r.putPolicy(strings.NewReplacer("system_id: any,", "system_id: any, route: slow, window: 2,", "validity: 24h", "batch: 1").Replace(promisePolicy))
		r.wantResend(operator.AgainOptions{}, "60 map[] map[]", lost...)
		e := r.bind("any", smpp.Transmitter)
		for i := range 10 {
			e.delivered("own", phoneOf(100+i)) // It fails unless the message is sent within a second.
		}
		pass(time.Minute)
		r.wantEachPhoneOnce(70)
	})
}

func TestCopiesLeaveHalfOfAPhonesLimit(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(replaceOne(t, promisePolicy, "phone_limit: false, ", ""))
		e := r.bind("any", smpp.Transmitter)
		r.Pause()
		var lost []store.Number
		for i := range 70 {
			lost = append(lost, e.accepted(fmt.Sprint("alarm ", i)))
		}
		r.failWaiting(lost...)
		r.wantResend(operator.AgainOptions{}, "25 map[] map[phone_limit:45]", lost...)
		r.resendCount(operator.AgainOptions{}, lost...) // No meter shows the waiting copies yet.
		r.Resume()
		pass(time.Minute)
		wantRecipients(t, r.api, 25)
		e = r.bind("any", smpp.Transmitter)
		for i := range 25 {
			e.delivered(fmt.Sprint("own ", i))
		}
	})
}

func TestStoppedResendSparesTheClientAndCanBeRepeated(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		lost := r.lose(20)
		r.Pause()
		r.bind("any", smpp.Transmitter).accepted("own", phoneOf(100))
		r.wantResend(operator.AgainOptions{}, "20 map[] map[]", lost...)
		done, err := r.CancelMany(t.Context(), operator.Selection{Account: "any", Copies: true}, false)
		wantValue(t, "cancelled messages", fmt.Sprint(done.Cancelled, err), "20 <nil>")
		r.Resume()
		pass(time.Minute)
		r.wantEachPhoneOnce(1)
		r.wantResend(operator.AgainOptions{}, "20 map[] map[]", lost...)
		r.wantResend(operator.AgainOptions{Copies: true}, "0 map[resent:20] map[]", lost...)
		pass(time.Minute)
		r.wantEachPhoneOnce(21)
	})
}

func TestAdoptedCopyIsTheClientsOwn(t *testing.T) {
	overSMPP := func(r *rig) { r.bind("any", smpp.Transmitter).accepted("hello") }
	for name, tt := range map[string]struct {
		settings string
		submit   func(*rig)
	}{
		"SMPP": {"dedupe: 60s", overSMPP},
		"HTTP": {"dedupe: 60s", func(r *rig) { r.post(helloForm, 200, 0) }},
		"ref":  {"dedupe: 0s", func(r *rig) { r.post(helloRef, 200, 0) }},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.setAny(tt.settings)
				r.Pause()
				tt.submit(r)
				r.failWaiting(1)
				r.wantResend(operator.AgainOptions{}, "1 map[] map[]", 1)
				tt.submit(r)
				wantValue(t, "stored messages", r.state.Store.LastNumber(), 2)
				done, err := r.CancelMany(t.Context(), operator.Selection{Account: "any", Copies: true}, false)
				wantValue(t, "messages cancelled by a stop", fmt.Sprint(done.Cancelled, err), "0 <nil>")

				// Like any other cancelled resubmit, it is not resent.
				done, err = r.CancelMany(t.Context(), operator.Selection{Account: "any"}, false)
				wantValue(t, "messages cancelled in all", fmt.Sprint(done.Cancelled, err), "1 <nil>")
				r.wantResend(operator.AgainOptions{}, "0 map[resent:1] map[]", 1)
			})
		})
	}
}

func TestCopiesLeaveHalfOfTheBudget(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		lost := r.lose(12)
		r.putPolicy(strings.NewReplacer("validity: 24h", "cost: 1", "system_id: any,", "system_id: any, budget: {day: 10},").Replace(promisePolicy))
		pass(time.Second)
		r.Pause()
		r.wantResend(operator.AgainOptions{}, "5 map[] map[budget:7]", lost...)
		r.wantResend(operator.AgainOptions{}, "0 map[resent:5] map[budget:7]", lost...) // The first copies are not charged yet.
		r.Resume()
		pass(time.Minute)
		e := r.bind("any", smpp.Transmitter)
		for i := range 5 {
			e.delivered("own", phoneOf(100+i))
		}
	})
}

func TestCopyOfAKeptTextCancelsNoNewerNotice(t *testing.T) {
	inKept(t, "", func(t *testing.T, r *rig, e *esme) {
		old := e.accepted(labText)
		r.putPolicy(strings.NewReplacer("KEYS", "", "MORE", labTemplate, "cost: 1", "newest_only: true").Replace(keptPolicy))
		pass(time.Second)
		r.Pause()
		newer := e.accepted("报告8已出，请查收")
		r.resendCount(operator.AgainOptions{}, old)
		r.Resume()
		pass(time.Minute)
		wantValue(t, "state of the newer notice", r.status(newer).State, store.StateSent)
		r.wantSMS(1)
	})
}

func TestFailedResubmitOutdatesNoCopy(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(replaceOne(t, promisePolicy, "validity: 24h", "newest_only: true"))
		pass(time.Second)
		e := r.bind("any", smpp.Transmitter)
		first := e.failed("hello")
		e.failed("hello")
		r.wantResend(operator.AgainOptions{}, "1 map[] map[]", first)
		pass(time.Minute)
		wantRecipients(t, r.api, 3)
	})
}

func TestLateReportEndsTheResend(t *testing.T) {
	for name, meanwhile := range map[string]func(r *rig){
		"the copy waits": func(*rig) {},
		"it has failed":  func(r *rig) { r.failWaiting(2) },
		"its own copy waits": func(r *rig) {
			r.failWaiting(2)
			r.wantResend(operator.AgainOptions{Copies: true}, "1 map[] map[]", 2)
		},
	} {
		for _, isStopped := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", stopped: ", isStopped), func(t *testing.T) {
				inRig(t, func(t *testing.T, r *rig) {
					n := r.bind("any", smpp.Transmitter).failed("hello")
					r.Pause()
					r.wantResend(operator.AgainOptions{}, "1 map[] map[]", n)
					meanwhile(r)
					r.report(n)
					if isStopped {
						_, _ = r.CancelMany(t.Context(), operator.Selection{Account: "any", Copies: true}, false)
					}
					r.Resume()
					pass(time.Minute)
					wantValue(t, "further copies", r.resendCount(operator.AgainOptions{Copies: true}, 1, 2, 3), 0)
					r.wantEachPhoneOnce(1)
				})
			})
		}
	}
}

// The search for resubmits reads only the 4,096 messages before a copy, and so misses this original.
func TestLateReportEndsTheCopyOfAnOldMessage(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		n := r.bind("any", smpp.Transmitter).failed("hello")
		for list := range 21 {
			var phones []string
			for i := range 200 {
				phones = append(phones, fmt.Sprint(13700000000+200*list+i))
			}
			r.post("content=later&phone="+strings.Join(phones, ",")+sendAtField(time.Hour), 200, 0)
		}
		r.Pause()
		r.wantResend(operator.AgainOptions{}, "1 map[] map[]", n)
		r.report(n)
		r.Resume()
		pass(time.Minute)
		r.wantEachPhoneOnce(1)
	})
}

func TestLateReportStandsForAFailedResubmit(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		first, resubmit := e.failed("hello"), e.failed("hello")
		r.report(first)
		pass(time.Second)
		r.wantResend(operator.AgainOptions{}, "0 map[delivered:1 resent:1] map[]", first, resubmit)
		r.wantResend(operator.AgainOptions{}, "1 map[] map[]", e.failed("hello")) // This one came after the report.
	})
}

func TestRefusedMessagesStayMissed(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		lost := slices.Concat(r.lose(3), r.lose(1)) // The last one repeats the first.
		r.bind("any", smpp.Transmitter).delivered("lost", phoneOf(1))
		r.halt(policy.PauseAccount, "any", policy.PauseRefuse)
		result := r.wantResend(operator.AgainOptions{}, "0 map[account_paused:3 resent:1] map[]", lost...)
		wantValue(t, "missed messages", len(result.Missed), 2)
	})
}

func TestNewSignNameMakesNoOtherSMS(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		twoSignatures := replaceOne(t, promisePolicy, "[测试]", "[测试, 新名]")
		r.putPolicy(twoSignatures)
		pass(time.Second)
		r.postFailed(helloForm)
		r.putPolicy(strings.ReplaceAll(twoSignatures, "sign_name: 测试", "sign_name: 新名"))
		pass(time.Second)
		r.post(helloForm, 200, 0)
		r.wantResend(operator.AgainOptions{}, "0 map[resent:1] map[]", 1)
	})
}

// The resend learns of the cancel only from the store, so that can run on any node.
func TestCancelCatchesTheLaterBatchesOfAResend(t *testing.T) {
	const count, batchTime = 8 * accept.MaxDrafts, 6 * time.Second
	for name, c := range map[string]struct {
		confirmAfter time.Duration
		nodeStops    bool
	}{
		"at once":                    {},
		"confirmed after the resend": {confirmAfter: 2 * time.Minute},
		"the resending node stops":   {nodeStops: true, confirmAfter: batchTime},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				lost := r.lose(count)
				r.Pause()
				ctx, stop := context.WithCancel(t.Context())
				defer stop()
				r.node.Decide(func(cmd store.Command) fate {
					if _, isAccept := cmd.(*store.Accept); isAccept {
						time.Sleep(batchTime)
					}
					return applied
				})
				var resend sync.WaitGroup
				resend.Go(func() { _, _ = r.Resender.Resend(ctx, lost, operator.AgainOptions{}) })
				pass(batchTime + time.Second)
				counted, _ := r.CancelMany(t.Context(), operator.Selection{Account: "any", Copies: true}, true)
				wantValue(t, "counted copies", counted.Messages, accept.MaxDrafts)
				if c.nodeStops {
					stop()
				}
				pass(c.confirmAfter)
				_, err := r.CancelMany(t.Context(), operator.Selection{Account: "any", Copies: true, Before: counted.Before}, false)
				resend.Wait()
				wantValue(t, "waiting copies", fmt.Sprint(r.count(operator.Selection{Account: "any"}), err), "0 <nil>")
				r.wantResend(operator.AgainOptions{DryRun: true}, fmt.Sprint(count, " map[] map[]"), lost...)
			})
		})
	}
}

func TestResubmitBetweenTheSearchAndTheCommitEndsTheCopy(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		lost := r.lose(2)
		r.Pause()
		resubmit, _, _ := r.state.Store.Lookup(lost[0])
		r.node.Decide(func(cmd store.Command) fate {
			if _, isAccept := cmd.(*store.Accept); isAccept && r.state.Store.LastNumber() == lost[1] {
				_, _ = r.node.Apply(&store.Accept{Messages: []store.Submission{{Message: resubmit, Charges: -1}}})
			}
			return applied
		})
		r.wantResend(operator.AgainOptions{}, "2 map[] map[]", lost...)
		r.Resume()
		pass(time.Minute)
		r.wantEachPhoneOnce(2)
	})
}

func TestResubmitEndsAWaitingCopy(t *testing.T) {
	last := phoneOf(9)
	for name, c := range map[string]struct {
		meanwhile func(r *rig, e *esme)
		copyEnds  bool
	}{
		"same text": {func(_ *rig, e *esme) { e.accepted("lost", last) }, true},
		"in parts": {func(r *rig, e *esme) {
			e.accepted("lo", last, udh8(1, 2, 1))
			e.accepted("st", last, udh8(1, 2, 2))
		}, true},
		"scheduled": {func(_ *rig, e *esme) { e.accepted("lost", last, inAnHour) }, true},
		"before a new leader": {func(r *rig, e *esme) {
			e.accepted("lost", last)
			r.stopRun()
			r.stopRun = r.runSuccessor()
		}, true},
		"without a trace, before a new leader": {func(r *rig, _ *esme) {
			r.setAny("keep_texts: false")
			n := r.bind("any", smpp.Transmitter).accepted("lost", last)
			_, _ = r.node.Apply(&store.Close{Items: []store.CloseItem{{Number: n, Revision: r.status(n).Revision, Ending: store.EndUnknown}}})
			r.stopRun()
			r.stopRun = r.runSuccessor()
		}, true},
		"failed, and resent": {func(r *rig, e *esme) {
			resubmit := e.accepted("lost", last)
			r.failWaiting(resubmit)
			r.wantResend(operator.AgainOptions{}, "0 map[resent:1] map[]", resubmit)
		}, false},
		"scheduled, failed, and resent": {func(r *rig, e *esme) {
			resubmit := e.accepted("lost", last, inAnHour)
			r.failWaiting(resubmit)
			r.wantResend(operator.AgainOptions{}, "1 map[] map[]", resubmit)
		}, true},
		"failed":       {func(r *rig, e *esme) { r.failWaiting(e.accepted("lost", last)) }, false},
		"another text": {func(_ *rig, e *esme) { e.accepted("other", last) }, false},
		"a test": {func(r *rig, _ *esme) {
			r.setAny("dry_run: true")
			r.bind("any", smpp.Transmitter).accepted("lost", last)
			r.setAny("dry_run: false")
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				lost := r.lose(10)
				r.Pause()
				r.wantResend(operator.AgainOptions{}, "10 map[] map[]", lost...)
				lastCopy := r.state.Store.LastNumber()
				c.meanwhile(r, r.bind("any", smpp.Transmitter))
				r.Resume()
				pass(2 * time.Minute)
				s := r.status(lastCopy)
				wantValue(t, "the copy is superseded", s.Err == errcode.Superseded, c.copyEnds)
				wantValue(t, "the copy is sent", s.Attempt != 0, !c.copyEnds)
			})
		})
	}
}

func TestCopyStandsForAResubmitThatFailedBeforeItWasSent(t *testing.T) {
	for _, delay := range []time.Duration{0, time.Hour} {
		t.Run(fmt.Sprint("due in ", delay), func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.setAny("keep_texts: true, dedupe: 0s")
				submitAndFail := func() store.Number {
					e := r.bind("any", smpp.Transmitter)
					defer e.Close()
					n := e.accepted("hello", scheduled(r.node.Now().Add(delay)))
					r.failWaiting(n)
					return n
				}
				r.Pause()
				lost := submitAndFail()
				r.wantResend(operator.AgainOptions{}, "1 map[] map[]", lost)
				resubmit := submitAndFail()
				r.wantResend(operator.AgainOptions{DryRun: true}, "0 map[resent:1] map[]", resubmit)
				r.jump(1, max(0, delay-time.Minute))
				r.Resume()
				pass(2 * time.Minute)
				r.report(lost + 1)
				r.wantResend(operator.AgainOptions{}, "0 map[resent:1] map[]", resubmit)
				r.wantResend(operator.AgainOptions{}, "0 map[resent:2] map[]", lost, resubmit)

				// One that comes after the copy was sent may be the next reminder. The manual states this limit.
				r.Pause()
				r.wantResend(operator.AgainOptions{}, "1 map[] map[]", submitAndFail())
			})
		})
	}
}

func TestScheduledCopyGivesWayOnlyToItsOwnTime(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e, now := r.bind("any", smpp.Transmitter), r.node.Now()
		at := func(hours time.Duration) store.Number {
			return e.accepted("hello", scheduled(now.Add(hours*time.Hour)))
		}
		r.failWaiting(at(1), at(2))
		r.wantResend(operator.AgainOptions{}, "2 map[] map[]", 1, 2)
		at(2)
		at(3)
		for hour := range 3 {
			r.jump(1, time.Hour)
			wantRecipients(t, r.api, hour+1)
		}
	})
}

func TestTwinsInTwoRunsShareAWaitingCopy(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		first, twins := r.lose(5), r.lose(5)
		r.Pause()
		r.wantResend(operator.AgainOptions{}, "5 map[] map[]", first...)
		r.wantResend(operator.AgainOptions{}, "0 map[resent:5] map[]", twins...)
		r.Resume()
		pass(3 * time.Minute)
		r.wantEachPhoneOnce(5)
	})
}
