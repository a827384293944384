package membercheck

import (
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/configs"
)

// A keyFile stands for a node's source of keys, which an operator can change.
type keyFile struct{ id, secret string }

func (f *keyFile) Keys() (aliyun.Keys, error) {
	source, err := aliyun.Static(f.id, f.secret, "")
	if err != nil {
		return aliyun.Keys{}, errors.New("no key")
	}
	return source.Keys()
}

func newMonitor(key *keyFile, api *aliyun.Client, policy *configs.Policy) *Monitor {
	return New(Options{
		Config: new(configs.Node), Credentials: map[string]aliyun.Credentials{"k": key}, API: api,
		Policy: func() *configs.Policy { return policy }, Log: slog.New(slog.DiscardHandler),
	})
}

func newPolicy() *configs.Policy {
	return &configs.Policy{Signatures: []string{"甲公司", "乙公司"}, Routes: []configs.Route{
		{Name: "main", Kind: configs.KindDysmsapi, Credentials: "k"},
		{Name: "centre", Kind: configs.KindSMPP, Credentials: "k"},
	}}
}

// newAPI starts a simulator with three cloud accounts. It returns a client that uses the key.
func newAPI(t *testing.T, key *keyFile) (*aliyunsim.Server, *aliyun.Client) {
	t.Helper()
	account := func(name string, signs ...aliyunsim.Sign) aliyunsim.Account {
		return aliyunsim.Account{Name: name, Keys: []aliyunsim.Key{{ID: name, Secret: "right"}}, Signs: signs}
	}
	sim, err := aliyunsim.New(aliyunsim.Config{Accounts: []aliyunsim.Account{
		account("own", aliyunsim.Sign{Name: "乙公司"}),
		account("other", aliyunsim.Sign{Name: "丙公司"}, aliyunsim.Sign{Name: "甲公司", Status: aliyunsim.StatusNotPass}),
		account("empty"),
	}})
	if err != nil {
		t.Fatal(err)
	}
	l, err := faketime.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: sim.Handler()}}
	server.Start()
	t.Cleanup(server.Close)
	api, err := aliyun.New(aliyun.Config{Dial: faketime.DialContext, Routes: []aliyun.Route{
		{Name: "main", Endpoint: strings.TrimPrefix(server.URL, "http://"), Plain: true, Credentials: key, Workers: 1, Timeout: time.Minute},
	}})
	if err != nil {
		t.Fatal(err)
	}
	return sim, api
}

func TestVerdictsFollowTheAnswersOfTheAPI(t *testing.T) {
	key := new(keyFile)
	sim, api := newAPI(t, key)
	policy := newPolicy()
	m := newMonitor(key, api, policy)
	outage := aliyunsim.Fault{Kind: aliyunsim.FaultHTML502, Action: "*"}
	code := func(code string) aliyunsim.Fault {
		return aliyunsim.Fault{Kind: aliyunsim.FaultGateway, Action: "*", Code: code}
	}
	for _, step := range []struct {
		name       string
		key        keyFile
		fault      aliyunsim.Fault
		signatures []string // of the route
		want       result
	}{
		{name: "outage at the start", key: keyFile{"own", "right"}, fault: outage, want: unknown},
		{name: "right key", key: keyFile{"own", "right"}, want: works},
		{name: "outage after a success", key: keyFile{"own", "right"}, fault: outage, want: works},
		{name: "address not allowed", key: keyFile{"own", "right"}, fault: code("isv.DENY_IP_RANGE"), want: keyRefused},
		{name: "may not list", key: keyFile{"own", "right"}, fault: code("isp.RAM_PERMISSION_DENY"), want: works},
		{name: "mistyped secret", key: keyFile{"own", "wrong"}, want: keyRefused},
		{name: "outage after a refusal", key: keyFile{"own", "wrong"}, fault: outage, want: keyRefused},
		{name: "new key in an outage", key: keyFile{"other", "right"}, fault: outage, want: unknown},
		{name: "mistyped id", key: keyFile{"nobody", "right"}, want: keyRefused},
		{name: "other account", key: keyFile{"other", "right"}, want: noSignature},
		{name: "the route's own signatures", key: keyFile{"other", "right"}, signatures: []string{"丙公司"}, want: works},
		{name: "account without signatures", key: keyFile{"empty", "right"}, want: noSignature},
	} {
		var faults aliyunsim.Faults
		if step.fault.Kind != "" {
			faults = append(faults, step.fault)
		}
		if err := sim.SetFaults(faults); err != nil {
			t.Fatal(err)
		}
		changed := *key != step.key
		*key, policy.Routes[0].Signatures = step.key, step.signatures
		if changed && !m.isDue(m.probes()[0]) {
			t.Errorf("%s: a changed key is not due", step.name)
		}
		m.tryRoutes(t.Context(), named([]string{"main", "centre"}))
		if got := m.verdicts["main"].result; got != step.want || len(m.verdicts) != 1 {
			t.Errorf("%s: verdict = %q among %d, want only %q", step.name, got, len(m.verdicts), step.want)
		}
	}
	policy.Routes = nil
	if m.tryRoutes(t.Context(), m.isDue); len(m.faultyRoutes()) > 0 {
		t.Error("a route that has left the policy still makes the node unfit")
	}
}

func TestMemberIsFit(t *testing.T) {
	for _, tt := range []struct {
		name       string
		try        []string
		secret     string
		mayLead    bool
		otherFault bool
		want       bool
	}{
		{name: "its key works", try: []string{"main"}, secret: "right", mayLead: true, want: true},
		{name: "its key is refused", try: []string{"main"}, secret: "wrong", mayLead: true},
		{name: "it may not lead", try: []string{"main"}, secret: "right"},
		{name: "it was not asked to try", secret: "right", mayLead: true},
		{name: "its key for another route is refused", try: []string{"main"}, secret: "right", mayLead: true, otherFault: true},
	} {
		key := &keyFile{"own", tt.secret}
		_, api := newAPI(t, key)
		m := newMonitor(key, api, newPolicy())
		m.MayLead = func() bool { return tt.mayLead }
		if tt.otherFault {
			m.record(t.Context(), probe{route: "other"}, keyRefused, nil)
		}
		if got := m.Answer(t.Context(), Request{Try: tt.try}).Fit; got != tt.want {
			t.Errorf("%s: fit = %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestKeysAreTriedHourlyAndFaultsEachMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMonitor(&keyFile{"id", "secret"}, nil, newPolicy())
		p := m.probes()[0]
		for r, want := range map[result]time.Duration{works: time.Hour, keyRefused: time.Minute, unknown: time.Minute} {
			m.record(t.Context(), p, r, nil)
			time.Sleep(want - time.Second)
			early := m.isDue(p)
			time.Sleep(time.Second)
			if early || !m.isDue(p) {
				t.Errorf("after the result %q, the next try is not due after exactly %v", r, want)
			}
		}
	})
}

func TestAMissingKeyCountsAfterAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMonitor(new(keyFile), nil, newPolicy())
		for _, want := range []result{unknown, keyMissing} {
			m.tryRoutes(t.Context(), m.isDue)
			if got := m.verdicts["main"].result; got != want {
				t.Errorf("verdict = %q, want %q", got, want)
			}
			time.Sleep(time.Minute)
		}
	})
}

func TestUsualValue(t *testing.T) {
	for values, want := range map[string]string{"a,b,b": "b", "a,b": "a", "a,b,c": "a", ",,b": "b", "a,b,b,a": "a"} {
		if got := usual(strings.Split(values, ",")); got != want {
			t.Errorf("usual(%s) = %q, want %q", values, got, want)
		}
	}
}
