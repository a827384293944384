package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/doctor"
	"smppbridge/configs/certs"
)

const doctorConfig = `
data_dir: DATA
smpp: {listen: "127.0.0.1:0", max_sessions: 1000}
http: {listen: "127.0.0.1:0"}
cluster: {listen: "127.0.0.1:0", tls: {cert_file: cert, key_file: key, ca_file: ca}}
callback: {listen: "127.0.0.1:0", secret_file: $CREDENTIALS_DIRECTORY/secret}
credentials: {default: {source: file, file: $CREDENTIALS_DIRECTORY/access_key}}
`

// writeNodeFiles writes a node's configuration, policy, keys and certificates. It returns the
// path of the configuration file. The replacements are pairs of old and new text, and apply to
// all files.
func writeNodeFiles(t *testing.T, endpoint string, replacements ...string) string {
	t.Setenv("CREDENTIALS_DIRECTORY", "")
	dir := t.TempDir()
	ca, err := certs.NewAuthority(time.Now(), 9000*time.Hour)
	cli.Must(err)
	root, err := ca.Pair()
	cli.Must(err)
	pair, err := ca.Issue("a", nil, time.Now(), 48*time.Hour)
	cli.Must(err)
	const hash = "$argon2id$v=19$m=65536,t=1,p=2$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
	edit := strings.NewReplacer(append(replacements, ": DATA", ": "+dir+"/new/data")...)
	for name, text := range map[string]string{
		"node.yaml": doctorConfig, "policy.yaml": fmt.Sprintf(pricedPolicy, endpoint, hash), "access_key": "sim-key\nsim-secret\n",
		"secret": "0123456789abcdef0123", "ca": string(root.Cert), "cert": string(pair.Cert), "key": string(pair.Key),
	} {
		cli.Must(os.WriteFile(dir+"/"+name, []byte(edit.Replace(text)), 0o600))
	}
	return dir + "/node.yaml"
}

var doctorCases = []struct {
	// The test replaces old with new in the node's files. "SIM" stands for the simulator's
	// address.
	old, new     string
	free         int64
	skew         time.Duration
	want, detail string
}{
	{want: "ok keys", detail: "the API accepts"},
	{want: "warn certificates", detail: "Renew"},
	{want: "warn clock", detail: "NTP"},
	{want: "warn notify", detail: "nobody is told"},
	{old: "max_sessions", new: "max_sesions", want: "fail configuration"},
	{old: "sign_name", new: "sign_nam", want: "fail policy"},
	{old: "sim-key", new: "bad-key", want: "fail keys", detail: "AccessKey ID"},
	{old: "sim-secret", new: "bad-secret", want: "fail keys", detail: "AccessKey secret"},
	{old: "/access_key", new: "/none", want: "fail keys", detail: "Save the AccessKey"},
	{old: "/secret", new: "/none", want: "fail keys", detail: "openssl"},
	{old: "key_file: key", new: "key_file: ca", want: "fail certificates"},
	{old: `127.0.0.1:0", max`, new: `SIM", max`, want: "fail ports", detail: "ss -ltnp"},
	{old: "SIM", new: "sms.invalid", want: "fail dns"},
	{old: "plain: true", new: "plain: false", want: "fail endpoint"},
	{free: 1 << 20, want: "fail disk"},
	{free: 1 << 30, want: "warn disk"},
	{skew: time.Hour, want: "fail clock"},
	{skew: -10 * time.Minute, want: "warn clock", detail: "differs"},
}

// The test runs the checks of "smppctl doctor" on the files of a node that has never started.
// One setup problem must not cause several checks to fail. Each warning or failure must include
// advice.
func TestDoctorNamesTheCause(t *testing.T) {
	for _, c := range doctorCases {
		cfg := aliyunsim.DevConfig()
		cfg.Now = func() time.Time { return time.Now().Add(c.skew) }
		sim, err := aliyunsim.New(cfg)
		cli.Must(err)
		api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Date", cfg.Now().UTC().Format(http.TimeFormat))
			sim.Handler().ServeHTTP(w, r)
		}))
		t.Cleanup(api.Close)
		withAddr := strings.NewReplacer("SIM", api.Listener.Addr().String()).Replace
		findings := doctor.Run(t.Context(), doctor.Options{
			File: writeNodeFiles(t, withAddr("SIM"), withAddr(c.old), withAddr(c.new)), Timeout: time.Minute,
			LookupHost:   func(context.Context, string) ([]string, error) { return nil, errors.New("no such host") },
			FreeBytes:    func(string) (int64, error) { return cmp.Or(c.free, 1<<40), nil },
			Synchronized: func() bool { return false },
		})
		found := false
		for _, f := range findings {
			wanted := f.Result+" "+f.Check == c.want && strings.Contains(f.Text+f.Advice, c.detail)
			found = found || wanted
			if !wanted && f.Result == doctor.Fail || (f.Result == doctor.OK) != (f.Advice == "") || strings.Contains(f.Text, "bad-secret") {
				t.Errorf("case %+v: unexpected finding %+v", c, f)
			}
		}
		if !found || len(sim.Ledger()) > 0 {
			t.Errorf("case %+v: findings = %v, sent SMS = %d; want the finding named in the case, and no SMS", c, findings, len(sim.Ledger()))
		}
	}
}

// The test runs smppctl's diagnostic commands against a running node. "doctor" reads the node's
// address from the configuration file. The other commands use SMPPCTL_HTTP.
func TestObserveRunningNode(t *testing.T) {
	n := startDevNode(t)
	n.usePricedPolicy()
	n.send("13800138000", "hello", "DELIVRD")
	n.eventually("count", "shop 1 1 1 ")
	t.Setenv(cli.HTTPEnv, n.addrs["HTTP"])
	setup, err := adminapi.GetSetup.Call(t.Context(), adminapi.Client{Addr: n.addrs["HTTP"]}, adminapi.Empty{}, nil)
	n.check(err)
	file := writeNodeFiles(t, n.addrs["simulator"], ": DATA", ": "+setup.DataDir, "name: simulator", "name: outdated",
		`http: {listen: "127.0.0.1:0`, `http: {listen: "`+n.addrs["HTTP"])
	for _, step := range [][]string{
		{"doctor --timeout 1m --config " + file, "dev is ready", "route simulator: the API accepts", "the running node can open", "smpp.listen 127.0.0.1:0 belongs", "-> Renew"},
		{"doctor " + file + ".none", "FAIL configuration", "at least one check failed"},
		{"loglevel debug --for 1h", "level debug until", "then at level warn"},
		{"loglevel loud", "must be debug"},
		{"loglevel info --for 25h", "1s to 24h"},
		{"loglevel", "level debug until"},
		{"loglevel reset", "dev logs at level warn\n"},
		{"top --every 100ms", "shop - - - 0 1 0\n", "shop 0.0 0.0 0.0 0 1 0\n"},
		{"__complete accounts s", "shop\n:4"},
		{"__complete optout list --account s", "shop\n:4"},
		{"__complete find --template S", "SMS_100000003\n:4"},
		{"__complete pause route s", "simulator\n:4"},
		{"__complete cluster transfer d", "dev\n:4"},
	} {
		out, err := runCommand(t, "", strings.Fields(step[0])...)
		wantParts(t, fmt.Sprint(out, err), step[1:]...)
	}
	wantParts(t, n.onTerminal("top --frames 1 --by route"), "\x1b[H", "ROUTE ACCEPTED/S")
}
