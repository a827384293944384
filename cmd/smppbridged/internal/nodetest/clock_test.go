package nodetest

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
)

const tenYears = 10 * 365 * 24 * time.Hour

// A settableClock runs at an offset from the machine's clock.
type settableClock struct{ offset atomic.Int64 }

func (c *settableClock) set(d time.Duration)    { c.offset.Store(int64(d)) }
func (c *settableClock) now() time.Time         { return time.Now().Add(time.Duration(c.offset.Load())) }
func (c *settableClock) option(o *node.Options) { o.Now = c.now }

// A datedAPI wraps the SMS API simulator and sets the HTTP Date header from an adjustable
// clock. Nodes check their own clocks against that header. A datedAPI can also delay a SendSms
// request.
type datedAPI struct {
	settableClock
	sim  *aliyunsim.Server
	addr string
	hold chan func() // holds an optional function that runs before the next SendSms call
}

func newDatedAPI(t *testing.T) *datedAPI {
	a := &datedAPI{hold: make(chan func(), 1)}
	a.sim, _ = newSimulator(t)
	server := serveHTTP(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Acs-Action") == "SendSms" {
			select {
			case f := <-a.hold:
				f()
			default:
			}
		}
		w.Header().Set("Date", a.now().UTC().Format(http.TimeFormat))
		a.sim.Handler().ServeHTTP(w, r)
	}))
	a.addr = server.Listener.Addr().String()
	return a
}

func (a *datedAPI) startNode(t *testing.T, change ...func(*node.Options)) *System {
	s := NewSystem(t, a.sim, a.addr, change...)
	s.Start()
	s.EndWithTest()
	return s
}

func awaitClockWarning(s *System, text string) {
	s.T.Helper()
	s.Eventually("the log reports a wrong clock, and /readyz contains: "+text, func() bool {
		_, body := s.admin(http.MethodGet, "/readyz")
		return strings.Contains(body, text) && s.Cluster.Figures().ClockWrong && strings.Contains(s.Logs.String(), "clock is wrong")
	})
}

func awaitRightTime(s *System) {
	s.T.Helper()
	s.Eventually("the node and the store have the correct time", func() bool {
		return time.Since(s.Cluster.Now().Round(0)).Abs() < time.Minute && time.Until(store.FromMillis(s.Store.Clock())) < time.Minute
	})
}

func wantDeliveredOnce(s *System, c *client, ids map[string]string) {
	s.T.Helper()
	for to, id := range ids {
		if r := c.Receipt(id); !strings.Contains(string(r.pdu.ShortMessage), "stat:DELIVRD") || s.SMSCount(to) != 1 {
			s.T.Errorf("%s: SMS sent = %d, receipt = %s; want 1 and DELIVRD", to, s.SMSCount(to), r.pdu.ShortMessage)
		}
	}
}

func scheduledIn(d time.Duration) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = smpp.FormatTime(time.Now().Add(d)) }
}

// checkClockJump checks that a clock jump affects no message. Before the jump, it creates four
// messages: one final, one scheduled, one in flight and one waiting. Node s must initially be
// the leader.
func checkClockJump(s *System, api *datedAPI, clock *settableClock, leap time.Duration) {
	c := s.Bind("test", smpp.Transmitter)
	ids := map[string]string{}
	submit := func(to string) { ids[to] = c.MustSubmit(to, "hello") }
	submit("13900139001")
	s.Eventually("the first message is final", func() bool { return s.State(ids["13900139001"]) == store.StateFinal })
	scheduled := c.MustSubmit("13900139002", "hello", scheduledIn(6*time.Hour))
	called, leapt := make(chan struct{}), make(chan struct{})
	api.hold <- func() { close(called); <-leapt }
	submit("13900139003")
	MustReceive(s.T, called, "SendSms call")
	s.Bridge.Pause()
	submit("13900139004")
	clock.set(leap)
	s.Bridge.Resume()
	close(leapt)
	if leap.Abs() > time.Minute {
		awaitClockWarning(s, "the SMS API")
	}
	awaitRightTime(s)
	submit("13900139005")
	wantDeliveredOnce(s, s.Bind("test", smpp.Receiver), ids)
	if got := s.State(scheduled); got != store.StateAccepted {
		s.T.Errorf("state of the scheduled message = %v, want accepted", got)
	}
}

func TestClockLeapOnOneNode(t *testing.T) {
	for _, leap := range []time.Duration{5 * time.Second, -5 * time.Second, 12 * time.Minute, 8 * time.Hour, -8 * time.Hour, tenYears, -tenYears} {
		RunInFakeTime(t, leap.String(), func(t *testing.T) {
			api, clock := newDatedAPI(t), new(settableClock)
			s := api.startNode(t, clock.option)
			checkClockJump(s, api, clock, leap)
			clock.set(0)
			s.Eventually("the clock warning is cleared", func() bool { return s.Cluster.ClockFault() == nil })
		})
	}
}

// The clocks of one, two or all three nodes jump. Unless all three clocks are wrong, a node
// with a correct clock must become the leader.
func TestClockLeapOnThreeNodes(t *testing.T) {
	for wrong, leap := range map[int]time.Duration{1: -tenYears, 2: 8 * time.Hour, 3: tenYears} {
		RunInFakeTime(t, fmt.Sprint(wrong, " by ", leap), func(t *testing.T) {
			api, clock := newDatedAPI(t), new(settableClock)
			f := prepareThreeAt(t, api.sim, api.addr)
			for _, s := range f.Nodes[:wrong] {
				clock.option(&s.Opts)
			}
			f.start()
			checkClockJump(f.Nodes[0], api, clock, leap)
			f.Nodes[0].Eventually("the leader has a correct clock", func() bool { return wrong == 3 || f.awaitLeader().Opts.Now == nil })
		})
	}
}

// A node's clock is far ahead, so the node writes a future time into its store. The option
// HoldVersion keeps the store in the format of the first release. The test then restarts the
// node with a correct clock and without HoldVersion. The node must correct the stored time.
func TestClockOfTheStateRecovers(t *testing.T) {
	for _, lead := range []time.Duration{8 * time.Hour, tenYears} {
		RunInFakeTime(t, lead.String(), func(t *testing.T) {
			api := newDatedAPI(t)
			api.set(lead)
			s := api.startNode(t, api.option, func(o *node.Options) { o.Cluster.HoldVersion = true })
			c := s.Bind("test", smpp.Transmitter)
			ids := map[string]string{"13900139001": c.MustSubmit("13900139001", "reported")}
			s.Eventually("the first message is final", func() bool { return s.State(ids["13900139001"]) == store.StateFinal })
			s.Bridge.Pause()
			ids["13900139002"] = c.MustSubmit("13900139002", "waits")
			for _, out := range []bool{true, false} {
				if _, err := s.Bridge.SetOptOuts(t.Context(), "test", []string{"13900139001"}, out); err != nil {
					t.Fatal(err)
				}
			}
			s.HangUp()
			s.Stop()
			api.set(0)
			s.Opts.Cluster.HoldVersion = false
			s.Start()
			awaitRightTime(s)
			c = s.Bind("test", smpp.Transceiver)
			scheduled := c.MustSubmit("13900139003", "later", scheduledIn(6*time.Hour))
			ids["13900139004"] = c.MustSubmit("13900139004", "fresh", func(m *smpp.SubmitSM) {
				m.ValidityPeriod = smpp.FormatTime(time.Now().Add(time.Hour))
			})
			wantDeliveredOnce(s, c, ids)
			if got := s.State(scheduled); got != store.StateAccepted {
				t.Errorf("state of the scheduled message = %v, want accepted", got)
			}
			if err := s.Bridge.Incoming(t.Context(), []provider.IncomingMessage{{Phone: "13900139001", Text: "TD", SentAt: time.Now()}}); err != nil {
				t.Fatal(err)
			}
			if list, _, err := s.Bridge.OptOuts("test", "", 10); len(list) != 1 {
				t.Errorf("opt-outs = %v, error = %v; want one opt-out from the incoming message", list, err)
			}
		})
	}
}

// The node and the API have the same wrong time, so the node trusts that time and stores it.
// When both clocks are put back, the node must correct the stored time without a restart.
func TestClockIsPutBackWhileRunning(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		api := newDatedAPI(t)
		api.set(8 * time.Hour)
		s := api.startNode(t, api.option)
		c := s.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit("13900139001", "hello"))
		api.set(0)
		awaitRightTime(s)
		scheduled := c.MustSubmit("13900139002", "hello", scheduledIn(6*time.Hour))
		wantDeliveredOnce(s, c, map[string]string{"13900139003": c.MustSubmit("13900139003", "hello")})
		if got := s.State(scheduled); got != store.StateAccepted {
			t.Errorf("state of the scheduled message = %v, want accepted", got)
		}
	})
}

// When a suspended machine wakes up, its clock jumps to the correct time. The node must accept
// this jump. It must not send a message that expired while the machine was suspended.
func TestClockOfASuspendedMachine(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		api := newDatedAPI(t)
		s := api.startNode(t, api.option)
		c := s.Bind("test", smpp.Transceiver)
		old := c.MustSubmit("13900139001", "hello", scheduledIn(time.Hour))
		due := c.MustSubmit("13900139002", "hello", scheduledIn(3*time.Hour))
		api.set(3 * time.Hour)
		wantDeliveredOnce(s, c, map[string]string{"13900139002": due}) // The node has now accepted the jump.
		wantDeliveredOnce(s, c, map[string]string{"13900139003": c.MustSubmit("13900139003", "hello")})
		if r := c.Receipt(old); !strings.Contains(string(r.pdu.ShortMessage), "stat:EXPIRED") {
			t.Errorf("receipt %s, want EXPIRED", r.pdu.ShortMessage)
		}
	})
}

func TestClockWrongAtAStart(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		api, clock := newDatedAPI(t), new(settableClock)
		clock.set(12 * time.Minute)
		s := api.startNode(t, clock.option)
		c := s.Bind("test", smpp.Transceiver)
		scheduled := c.MustSubmit("13900139001", "hello", scheduledIn(6*time.Hour))
		c.Receipt(c.MustSubmit("13900139002", "hello"))
		awaitClockWarning(s, "ahead of the SMS API")
		userAt(t, s.HTTPAddr.String()).with(adminapi.LanguageHeader, "zh").browse(http.StatusOK, "/readyz").shows("本节点的时钟比短信服务商快 ")
		for to, offset := range map[string]time.Duration{"13900139003": 8 * time.Hour, "13900139004": -tenYears} {
			awaitRightTime(s)
			s.HangUp()
			s.Stop()
			clock.set(offset)
			s.Start()
			c = s.Bind("test", smpp.Transceiver)
			wantDeliveredOnce(s, c, map[string]string{to: c.MustSubmit(to, "hello")})
			if got := s.State(scheduled); got != store.StateAccepted {
				t.Errorf("offset %v: state of the scheduled message = %v, want accepted", offset, got)
			}
		}
	})
}
