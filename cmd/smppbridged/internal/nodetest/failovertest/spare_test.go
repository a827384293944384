package failovertest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/e2e/daemontest"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A fate says what an answer does to messages that have a spare route.
type fate string

const (
	allMove     fate = "all move"
	fifthMoves  fate = "four are rejected"
	fewAreLost  fate = "few are lost"
	noneMoves   fate = "none moves"
	spareCode        = "验证码" + PrivateCode
	rejectedFew      = 4
)

var (
	badSignature = ProviderError{Code: "isv.SMS_SIGNATURE_ILLEGAL"}
	vendorStatus = ProviderError{Status: 0x401}
)

// classesOfAnswers has one answer of each class, for each kind of route.
var classesOfAnswers = map[string]map[ProviderError]fate{
	configs.KindDysmsapi: {
		badSignature:                                         fifthMoves,
		{Code: "isv.SIGN_STATE_ILLEGAL"}:                     fifthMoves,
		{Code: "isv.UNHEARD"}:                                fifthMoves,
		{Code: "isv.AMOUNT_NOT_ENOUGH"}:                      allMove,
		{Status: 400, Code: "Throttling.User"}:               allMove,
		{Status: 400, Code: "EndpointRetired"}:               allMove,
		{Status: 403}:                                        allMove,
		{Code: "isp.SYSTEM_ERROR"}:                           fewAreLost,
		{Code: "isp.UNHEARD"}:                                fewAreLost,
		{Status: 502}:                                        fewAreLost,
		{Hangs: true}:                                        fewAreLost,
		{Code: "isv.BLACK_KEY_CONTROL_LIMIT"}:                noneMoves,
		{Code: "isv.CUSTOMER_REFUSED"}:                       noneMoves,
		{Code: "isv.MADE_PERMANENT"}:                         noneMoves,
		{Code: "isv.BUSINESS_LIMIT_CONTROL", Message: "分钟级"}: noneMoves,
	},
	configs.KindAliyunIntl: {
		{Code: "SMS_CONTENT_CODE_ILLEGAL"}:      fifthMoves,
		{Code: "Amount.NotEnough"}:              allMove,
		{Code: "QPS_LIMIT_CONTROL"}:             allMove,
		{Code: "SYSTEM_ERROR"}:                  fewAreLost,
		{Code: "UNHEARD"}:                       fifthMoves,
		{Hangs: true}:                           fewAreLost,
		{Code: "SMS_SECURITY_INTERCEPTED"}:      noneMoves,
		{Code: "BUSINESS_LIMIT_CONTROL_MINUTE"}: noneMoves,
	},
	configs.KindTencent: {
		{Code: "InvalidParameter"}:                               fifthMoves,
		{Code: "FailedOperation.SignatureIncorrectOrUnapproved"}: allMove,
		{Code: "AuthFailure.Unheard"}:                            allMove,
		{Code: "RequestLimitExceeded"}:                           allMove,
		{Code: "InternalError"}:                                  fewAreLost,
		{Code: "FailedOperation.Unheard"}:                        fewAreLost,
		{Hangs: true}:                                            fewAreLost,
		{Code: "FailedOperation.ContainSensitiveWord"}:           noneMoves,
		{Code: "LimitExceeded.PhoneNumberThirtySecondLimit"}:     noneMoves,
	},
	configs.KindSMPP: {
		vendorStatus:                         fifthMoves,
		{Status: int(smpp.StatusInvSrcAdr)}:  fifthMoves,
		{Status: int(smpp.StatusMsgQFul)}:    allMove,
		{Status: int(smpp.StatusSysErr)}:     allMove,
		{Status: int(smpp.StatusProhibited)}: allMove,
		{Hangs: true}:                        fewAreLost,
		{Status: int(smpp.StatusInvDstAdr)}:  noneMoves,
	},
}

// A spareSite is a node whose routes lead to scripted providers.
type spareSite struct {
	*System
	providers   []*ScriptedProvider
	phones, ids []string
	esme        *Client
}

func prepareSpareSite(t *testing.T, kinds ...string) *spareSite {
	s := &spareSite{}
	for _, kind := range kinds {
		s.providers = append(s.providers, startScripted(t, kind))
	}
	return s
}

func startSpareSite(t *testing.T, kinds ...string) *spareSite {
	s := prepareSpareSite(t, kinds...)
	s.begin(StartSystem(t, WithRoutes(t, s.providers...)))
	return s
}

// begin lets the main route send one code, and the site fall idle.
func (s *spareSite) begin(system *System) {
	s.System, s.esme = system, system.Bind("test", smpp.Transmitter)
	time.Sleep(time.Second)
	id := s.esme.MustSubmit("13900009999", spareCode)
	time.Sleep(3 * time.Second)
	Want(s.T, "state of the first code", s.State(id), store.StateSent)
}

// submit sends the text to n new phones.
func (s *spareSite) submit(text string, n int, gap time.Duration) {
	for range n {
		phone := fmt.Sprintf("139%08d", len(s.phones))
		s.phones, s.ids = append(s.phones, phone), append(s.ids, s.esme.MustSubmit(phone, text))
		time.Sleep(gap)
	}
}

// sentBy returns how many messages a route has sent. It checks that no message was sent twice.
func (s *spareSite) sentBy(route int) (n int) {
	s.T.Helper()
	for i, phone := range s.phones {
		total := 0
		for _, p := range s.providers {
			sent, _ := p.Counts(phone)
			total += sent
		}
		if total > 1 {
			s.T.Errorf("message %s was sent %d times", s.ids[i], total)
		}
		sent, _ := s.providers[route].Counts(phone)
		n += sent
	}
	return n
}

// wantNoCallAfterALostOne checks that no code was repeated after a call that may have sent it.
func (s *spareSite) wantNoCallAfterALostOne() {
	for i, phone := range s.phones {
		calls := 0
		for _, p := range s.providers {
			sent, failed := p.Counts(phone)
			calls += sent + failed
		}
		if calls > 1 {
			s.T.Errorf("message %s had %d calls", s.ids[i], calls)
		}
	}
}

func TestEveryAnswerWithAndWithoutASpare(t *testing.T) {
	for kind, answers := range classesOfAnswers {
		inQuickRun := kind == configs.KindDysmsapi || kind == configs.KindSMPP
		for answer, want := range answers {
			for gap, codes := range map[time.Duration]int{80 * time.Second: 8, time.Second: 20, 0: 20} {
				if testing.Short() && (gap != 0 || !inQuickRun) {
					continue
				}
				name := fmt.Sprintf("%s/%v/every %v/", kind, answer, gap)
				RunInFakeTime(t, name+"spare", func(t *testing.T) {
					s := startSpareSite(t, kind, configs.KindDysmsapi)
					s.providers[0].FailAfter(0, answer)
					s.submit(spareCode, codes, gap)
					time.Sleep(15 * time.Second)
					s.judgeWithSpare(want)
				})
				RunInFakeTime(t, name+"alone", func(t *testing.T) {
					s := startSpareSite(t, kind)
					s.providers[0].FailAfter(0, answer)
					s.submit(spareCode, codes, gap)
					time.Sleep(15 * time.Second)
					s.judgeAlone(want)
				})
			}
		}
	}
}

func (s *spareSite) judgeWithSpare(want fate) {
	missing := len(s.ids) - s.sentBy(1)
	switch want {
	case allMove:
		Want(s.T, "unsent codes", missing, 0)
	case fifthMoves:
		Want(s.T, "unsent codes", missing, rejectedFew)
	case noneMoves:
		Want(s.T, "unsent codes", missing, len(s.ids))
	case fewAreLost:
		if missing > failuresToOpen+1 {
			s.T.Errorf("%d codes are lost, want those that open the circuit and one probe at most", missing)
		}
		s.wantNoCallAfterALostOne()
	}
}

// judgeAlone ends the failure of an only route. Each code that still waits must then go.
func (s *spareSite) judgeAlone(want fate) {
	if want == fifthMoves {
		s.wantAllFinal()
	}
	s.providers[0].FailAfter(0, ProviderError{})
	s.submit(spareCode, 1, 70*time.Second)
	Want(s.T, "some code is sent", s.sentBy(0) > 0, true)
	for _, id := range s.ids {
		if state := s.State(id); state == store.StateAccepted || state == store.StateRetry {
			s.T.Errorf("message %s still waits", id)
		}
	}
	if want == fewAreLost {
		s.wantNoCallAfterALostOne()
	}
}

func (s *spareSite) wantAllFinal() {
	s.T.Helper()
	for _, id := range s.ids {
		Want(s.T, "state of message "+id, s.State(id), store.StateFinal)
	}
}

func TestThreeProviders(t *testing.T) {
	notApproved := ProviderError{Code: "FailedOperation.TemplateIncorrectOrUnapproved"}
	for name, tt := range map[string]struct {
		second, third ProviderError
		sent          int
	}{
		"the second rejects too": {second: vendorStatus, sent: 20 - 2*rejectedFew},
		"the second is full":     {second: ProviderError{Status: int(smpp.StatusMsgQFul)}, sent: 20 - rejectedFew},
		"all reject":             {second: vendorStatus, third: notApproved},
	} {
		RunInFakeTime(t, name, func(t *testing.T) {
			s := startSpareSite(t, configs.KindDysmsapi, configs.KindSMPP, configs.KindTencent)
			for i, answer := range []ProviderError{badSignature, tt.second, tt.third} {
				s.providers[i].FailAfter(0, answer)
			}
			s.submit(spareCode, 20, time.Second)
			Want(t, "codes by the third route", s.sentBy(2), tt.sent)
			for _, phone := range s.phones {
				_, rejections := s.providers[0].Counts(phone)
				Want(t, "calls of one code on the main route", rejections, 1)
			}
			if tt.sent == 0 {
				s.wantAllFinal()
			}
		})
	}
}

func TestRejectedBatchesTakeTheSpare(t *testing.T) {
	for answer, unsent := range map[ProviderError]int{
		badSignature:                            rejectedFew,
		{Status: 400, Code: "MissingSomething"}: 1,
		{Code: "isv.SMS_CONTENT_ILLEGAL"}:       60,
	} {
		RunInFakeTime(t, answer.Code, func(t *testing.T) {
			s := startSpareSite(t, configs.KindDysmsapi, configs.KindDysmsapi)
			s.providers[0].FailAfter(0, answer)
			for range 10 {
				s.submit("通知停水", 6, 0) // The first goes alone, and the others in a batch.
				time.Sleep(2 * time.Second)
			}
			time.Sleep(2 * time.Minute)
			Want(t, "unsent notices", len(s.ids)-s.sentBy(1), unsent)
		})
	}
}

func TestPartlySentTextTakesNoSpare(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startSpareSite(t, configs.KindSMPP, configs.KindDysmsapi)
		s.providers[0].FailAfter(0, vendorStatus)
		s.submit(spareCode, rejectedFew, time.Second)
		s.providers[0].FailAfter(1, vendorStatus)
		s.submit("通知"+strings.Repeat("长", 100), 1, time.Second)
		Want(t, "messages by the spare route", s.sentBy(1), 0)
		s.wantAllFinal()
	})
}

func TestResponseWaitsForTheMove(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startSpareSite(t, configs.KindDysmsapi, configs.KindTencent)
		s.providers[0].FailAfter(0, badSignature)
		s.esme = s.Bind("waits", smpp.Transmitter)
		for i := range rejectedFew {
			status, _ := s.esme.Submit(fmt.Sprint("1390000100", i), spareCode)
			Want(t, "status of a rejected code", status, smpp.StatusInvSrcAdr)
		}
		s.submit(spareCode, 1, 0)
		Want(t, "codes by the spare route", s.sentBy(1), 1)
	})
}

func TestNewLeaderCompletesAMove(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := prepareSpareSite(t, configs.KindDysmsapi, configs.KindTencent)
		f := StartThree(t, WithRoutes(t, s.providers...))
		s.begin(f.Nodes[2])
		s.providers[0].FailAfter(0, badSignature)
		s.submit(spareCode, rejectedFew, time.Second)
		s.providers[1].FailAfter(0, ProviderError{Hangs: true}) // Its caution lets the other codes wait.
		s.submit(spareCode, 20, 0)
		time.Sleep(time.Second)
		s.providers[1].FailAfter(0, ProviderError{})
		s.MoveLeadershipTo("n2")
		time.Sleep(15 * time.Second)
		Want(t, "codes by the spare route", s.sentBy(1), 20-failuresToOpen)
	})
}

func TestSpareHidesNoFault(t *testing.T) {
	daemontest.SkipIfShort(t)
	for _, answer := range []ProviderError{badSignature, {Status: 400, Code: "EndpointRetired"}, {Code: "isp.UNHEARD"}} {
		RunInFakeTime(t, answer.Code, func(t *testing.T) {
			s := startSpareSite(t, configs.KindDysmsapi, configs.KindTencent)
			s.providers[0].FailAfter(0, answer)
			s.submit(spareCode, 8, 6*time.Minute)
			AwaitProblem(s.System, "RouteFails", "r0")
			if _, where := s.Admin(http.MethodGet, "/v1/messages/"+s.ids[rejectedFew]); !strings.Contains(where, answer.Code) {
				t.Errorf("the message's history lacks the code: %s", where)
			}
			logged := false
			for line := range strings.Lines(s.Logs.String()) {
				logged = logged || strings.Contains(line, answer.Code) && !strings.Contains(line, "level=DEBUG")
			}
			Want(t, "the log has the code", logged, true)
		})
	}
}

func TestFailingCarrierStopsNoOther(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startSpareSite(t, configs.KindDysmsapi)
		s.providers[0].FailAfter(0, ProviderError{Code: "isp.GATEWAY_ERROR"})
		s.submit(spareCode, 20, time.Second)
		s.providers[0].FailAfter(0, ProviderError{})
		id := s.esme.MustSubmit("18600000000", spareCode)
		time.Sleep(time.Second)
		Want(t, "state of a code for another carrier", s.State(id), store.StateSent)
	})
}
