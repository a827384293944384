package nodetest

import (
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
)

// A SettableClock runs at an offset from the machine's clock.
type SettableClock struct{ offset atomic.Int64 }

// Set replaces the clock's offset.
func (c *SettableClock) Set(d time.Duration) { c.offset.Store(int64(d)) }

// Now returns the current time plus the offset.
func (c *SettableClock) Now() time.Time { return time.Now().Add(time.Duration(c.offset.Load())) }

// Option makes a node use the clock.
func (c *SettableClock) Option(o *node.Options) { o.Now = c.Now }

// A DatedAPI wraps the SMS API simulator and sets the HTTP Date header from an adjustable
// clock. Nodes check their own clocks against that header. A DatedAPI can also delay a SendSms
// request.
type DatedAPI struct {
	SettableClock
	Sim  *aliyunsim.Server
	Addr string
	Hold chan func() // holds an optional function that runs before the next SendSms call
}

// NewDatedAPI serves the API until the test ends.
func NewDatedAPI(t *testing.T) *DatedAPI {
	a := &DatedAPI{Hold: make(chan func(), 1)}
	a.Sim, _ = NewSimulator(t)
	server := ServeHTTP(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Acs-Action") == "SendSms" {
			select {
			case f := <-a.Hold:
				f()
			default:
			}
		}
		w.Header().Set("Date", a.Now().UTC().Format(http.TimeFormat))
		a.Sim.Handler().ServeHTTP(w, r)
	}))
	a.Addr = server.Listener.Addr().String()
	return a
}

// StartNode runs a node that calls the API, until the test ends.
func (a *DatedAPI) StartNode(t *testing.T, change ...func(*node.Options)) *System {
	s := NewSystem(t, a.Sim, a.Addr, change...)
	s.Start()
	s.EndWithTest()
	return s
}

// ScheduledIn sets a submit's schedule_delivery_time to d from now.
func ScheduledIn(d time.Duration) func(*smpp.SubmitSM) {
	return func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = smpp.FormatTime(time.Now().Add(d)) }
}
