package operationtest

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A restarted node checks its clock against the Date header of the provider's API. If the API
// is reachable but sends no such header, the node must still send messages.
func TestClockAfterAStopWithoutDate(t *testing.T) {
	for name, head := range map[string]func(http.ResponseWriter){
		"no Date": func(w http.ResponseWriter) { w.Header()["Date"] = nil },
		"dropped": func(http.ResponseWriter) { panic(http.ErrAbortHandler) },
	} {
		RunInFakeTime(t, name, func(t *testing.T) {
			sim, addr := NewSimulator(t)
			api := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: addr})
			proxy := ServeHTTP(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodHead {
					head(w)
					return
				}
				api.ServeHTTP(w, r)
			}))
			clock := new(SettableClock)
			clock.Set(-time.Hour)
			s := NewSystem(t, sim, proxy.Listener.Addr().String(), clock.Option)
			s.Start()
			s.EndWithTest()
			s.Stop()
			clock.Set(0)
			s.Start()
			s.Cluster.AwaitClock(t.Context())
			if err := s.Cluster.ClockFault(); err != nil {
				t.Fatalf("ClockFault() after the first check = %v, want nil", err)
			}
			c := s.Bind("test", smpp.Transceiver)
			wantDeliveredOnce(s, c, map[string]string{Phone: c.MustSubmit(Phone, "hello")})
		})
	}
}

// A signed API request contains a timestamp, which the API checks. Here the machine's clock is
// two days behind the API's clock. The node must detect this and sign with the corrected time.
func TestClockOfTheMachineDoesNotSign(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		cfg, right := aliyunsim.DevConfig(), new(SettableClock)
		right.Set(48 * time.Hour)
		cfg.Now = right.Now
		sim, err := aliyunsim.New(OnTestNetwork(cfg))
		if err != nil {
			t.Fatal(err)
		}
		s := NewSystem(t, sim, ServeSimulator(t, sim), new(SettableClock).Option)
		s.Start()
		s.EndWithTest()
		awaitClockWarning(s, "behind the SMS API")
		if _, err := s.Sender.Find(t.Context(), "sim", "none", Phone, right.Now()); err != nil {
			t.Fatal(err)
		}
		s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "hello")
		s.Eventually("the SMS is sent", func() bool { return s.SMSCount(Phone) == 1 })
	})
}

// DingTalk refuses a signed post whose timestamp is off by over an hour.
func TestClockOfTheMachineDoesNotSignPosts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		api := NewDatedAPI(t)
		api.Set(-8 * time.Hour)
		var posts atomic.Int64
		robot := ServeHTTP(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			stamp, _ := strconv.ParseInt(r.FormValue("timestamp"), 10, 64)
			if api.Now().Sub(time.UnixMilli(stamp)).Abs() > time.Hour {
				fmt.Fprint(w, `{"errcode":310000}`)
				return
			}
			posts.Add(1)
			fmt.Fprint(w, `{"errcode":0}`)
		}))
		file := filepath.Join(t.TempDir(), "robot")
		Want(t, "error of WriteFile", os.WriteFile(file, []byte(robot.URL+"/robot/send?access_token=a\nSECb"), 0o600), nil)
		s := api.StartNode(t, new(SettableClock).Option, func(o *node.Options) {
			o.Notify.URLFile, o.NotifyEvery = file, 100*time.Millisecond
		})
		awaitClockWarning(s, "ahead of the SMS API")
		s.Eventually("the leader posts that the cluster is new", func() bool { return posts.Load() > 0 })
		if status, body := Request(t, http.MethodPost, "http://"+s.HTTPAddr.String()+"/v1/notifications", ""); status/100 != 2 {
			t.Errorf("test post = %d %s, want success", status, body)
		}
	})
}

// The policy can limit the sending of a message class to certain hours of the day. Here the
// node's clock wrongly jumps into these hours. The messages must keep waiting.
func TestClockLeapsIntoTheHours(t *testing.T) {
	for _, leap := range []time.Duration{8 * time.Hour, -16 * time.Hour, tenYears + 8*time.Hour} {
		RunInFakeTime(t, leap.String(), func(t *testing.T) {
			api, clock := NewDatedAPI(t), new(SettableClock)
			opens := time.Now().In(configs.ChinaTime).Add(7 * time.Hour)
			hours := fmt.Sprintf(`notice: {hours: "%s-%s", validity: 3h`, opens.Format("15:04"), opens.Add(3*time.Hour).Format("15:04"))
			s := api.StartNode(t, clock.Option, func(o *node.Options) {
				o.Policy = bytes.Replace(o.Policy, []byte("notice: {validity: 1h"), []byte(hours), 1)
			})
			c := s.Bind("test", smpp.Transceiver)
			ids := map[string]string{"13900139001": c.MustSubmit("13900139001", "before the leap")}
			clock.Set(leap)
			awaitClockWarning(s, "the SMS API")
			awaitRightTime(s)
			ids["13900139002"] = c.MustSubmit("13900139002", "after the leap")
			otp := s.Bind("otp", smpp.Transceiver)
			// One-time codes may be sent at any hour. This one shows that the node can still
			// send after the clock jump.
			otp.Receipt(otp.MustSubmit(Phone, "您的验证码是471147，5分钟内有效，请勿泄露。"))
			for to, id := range ids {
				if got := s.State(id); got != store.StateAccepted {
					t.Fatalf("state of the message to %s = %v, want accepted", to, got)
				}
			}
			api.Set(8*time.Hour + 10*time.Minute)
			clock.Set(8*time.Hour + 10*time.Minute)
			wantDeliveredOnce(s, c, ids)
		})
	}
}
