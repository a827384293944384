package filing

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/onboard/drafts"
)

// A rig is a test fixture that connects a Filer to the Alibaba Cloud simulator. They share a
// fake clock, which advances when the Filer waits.
type rig struct {
	Filer
	t       *testing.T
	sim     *aliyunsim.Server
	path    string
	out     bytes.Buffer
	elapsed atomic.Int64
	onCall  atomic.Pointer[func(action string)]
}

// newRig returns a rig with n drafts (proposed SMS templates) in drafts.yaml. All drafts are
// ready to be submitted for approval.
func newRig(t *testing.T, n int, filing aliyunsim.FilingConfig) *rig {
	t.Parallel()
	r := &rig{t: t, path: filepath.Join(t.TempDir(), "drafts.yaml")}
	cfg := aliyunsim.DevConfig()
	cfg.Filing, cfg.AnyTime = filing, true
	cfg.Accounts[0].Signs = append(cfg.Accounts[0].Signs, aliyunsim.Sign{Name: "验证专用", CodeOnly: true})
	cfg.Now = func() time.Time {
		return time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC).Add(time.Duration(r.elapsed.Load()))
	}
	var err error
	r.sim, err = aliyunsim.New(cfg)
	r.must(err)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if hook := r.onCall.Load(); hook != nil {
			(*hook)(req.Header.Get("X-Acs-Action"))
		}
		r.sim.Handler().ServeHTTP(w, req)
	}))
	t.Cleanup(server.Close)
	r.Filer = Filer{Endpoint: server.Listener.Addr().String(), Simulator: true, Quota: DailyQuota, Interval: MinInterval,
		ListLag: time.Hour, Out: &r.out, Confirm: func() bool { return true }}
	r.must(r.Connect())
	r.now, r.after = cfg.Now, func(d time.Duration) <-chan time.Time { r.advance(d); return time.After(0) }
	r.edit(func(c *drafts.Content) {
		for i := range n {
			text := fmt.Sprintf("${name}您好，您预订的图书已到%d号柜台，请及时领取。", i+1)
			c.Drafts = append(c.Drafts, &drafts.Draft{Text: text, Class: drafts.Notice, Signature: "速通银行", Agreed: true,
				Variables: []drafts.Variable{{Name: "name", Attribute: "name", Values: []string{"欧阳真"}}},
				Samples:   []string{strings.Replace(text, "${name}", "欧阳真", 1)}})
		}
	})
	return r
}

func (r *rig) advance(d time.Duration) { r.elapsed.Add(int64(d)) }

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatalf("%v\n%s", err, &r.out)
	}
}

func (r *rig) wantError(err error, text string) {
	r.t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		r.t.Fatalf("error = %v, want an error that contains %q\n%s", err, text, &r.out)
	}
}

func (r *rig) withFile(use func(*drafts.File) error) error {
	file, err := drafts.OpenOrCreate(r.path)
	r.must(err)
	defer file.Close()
	return use(file)
}

func (r *rig) edit(change func(*drafts.Content)) {
	r.must(r.withFile(func(f *drafts.File) error { change(&f.Content); return f.Save() }))
}

func (r *rig) run() error {
	return r.withFile(func(f *drafts.File) error { return r.Templates(r.t.Context(), f) })
}

func (r *rig) failOnce(action string, f aliyunsim.Fault) {
	f.Action, f.Count = action, 1
	r.must(r.sim.SetFaults(aliyunsim.Faults{f}))
}

// want checks how many approval requests the simulator has recorded. It also checks the states
// of the drafts, which the caller gives as a comma-separated list.
func (r *rig) want(applications int, states string) {
	r.t.Helper()
	c, err := drafts.Load(r.path)
	r.must(err)
	var got []string
	for _, d := range c.Drafts {
		got = append(got, string(d.State))
	}
	if n := len(r.sim.Applications()); n != applications || strings.Join(got, ",") != states {
		r.t.Fatalf("approval requests = %d, draft states = %q; want %d and %q\n%s", n, got, applications, states, &r.out)
	}
}
