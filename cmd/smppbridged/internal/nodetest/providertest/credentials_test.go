package providertest

import (
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// stsSession is a temporary AccessKey that the simulator accepts. The node can get it only from
// fakeSTS.
var stsSession = aliyunsim.Key{ID: "STS.sms-role", Secret: SimSecret, SecurityToken: "a-security-token"}

// assumedRole configures a node to get temporary credentials from the AssumeRole API. The node
// signs that request with an AccessKey from a file.
const assumedRole = `
callback: {listen: ""}
credentials:
  default: {source: assume_role, base: first, role_arn: "acs:ram::1234567890123456:role/sms", sts_endpoint: "STS"}
  first: {source: file, file: key}
`

// A fakeSTS imitates Alibaba Cloud's Security Token Service and issues stsSession. It answers
// 503 until the test makes it available.
type fakeSTS struct {
	available atomic.Bool
	asked     atomic.Int32
}

func (s *fakeSTS) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.asked.Add(1)
	if !s.available.Load() || r.Header.Get("X-Acs-Action") != "AssumeRole" || !strings.Contains(r.Header.Get("Authorization"), "Credential=first-key,") {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintf(w, `{"Credentials":{"AccessKeyId":%q,"AccessKeySecret":%q,"SecurityToken":%q,"Expiration":%q}}`,
		stsSession.ID, stsSession.Secret, stsSession.SecurityToken, time.Now().Add(time.Hour).UTC().Format(time.RFC3339))
}

// loadCredentials writes a node configuration and an AccessKey file. It returns the parsed
// credentials section.
func loadCredentials(t *testing.T, config string) map[string]configs.Credential {
	t.Helper()
	dir := t.TempDir()
	Write(t, filepath.Join(dir, "key"), "first-key\n"+SimSecret+"\n")
	Write(t, filepath.Join(dir, "node.yaml"), config)
	cfg, err := configs.LoadNode(filepath.Join(dir, "node.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	return cfg.Credentials
}

// A node must start and accept messages even while STS is down. Once STS issues credentials,
// the node must send the messages. The credentials must not appear in the log.
func TestStartsWithoutSTS(t *testing.T) {
	NeedsRealTime(t)
	t.Parallel()
	cfg := aliyunsim.DevConfig()
	cfg.Accounts[0].Keys = []aliyunsim.Key{stsSession}
	cfg.Reports = aliyunsim.ReportConfig{Delay: 20 * time.Millisecond, Window: 5 * time.Millisecond, Retries: RetryEvery(50*time.Millisecond, 1000)}
	sim, err := aliyunsim.New(OnTestNetwork(cfg))
	if err != nil {
		t.Fatal(err)
	}
	sts := new(fakeSTS)
	srv := ServeHTTP(t, sts)
	s := NewSystem(t, sim, ServeSimulator(t, sim), func(o *node.Options) {
		o.Credentials, err = nodefiles.Credentials(loadCredentials(t, strings.ReplaceAll(assumedRole, "STS", srv.URL)), o.Log)
		if err != nil {
			t.Fatal(err)
		}
	})
	s.Start()
	s.EndWithTest()

	c := s.Bind("test", smpp.Transceiver)
	id := c.MustSubmit(Phone, "without keys")
	s.Eventually("the node retries the STS request", func() bool { return sts.asked.Load() >= 2 })
	if n := s.SMSCount(Phone); n != 0 {
		t.Errorf("%d SMS were sent without credentials, want 0", n)
	}
	sts.available.Store(true)
	s.Eventually("the message is sent", func() bool { return s.SMSCount(Phone) > 0 })
	if r := c.Receipt(id); r.State != smpp.StateDelivered {
		t.Errorf("receipt state = %v, want delivered", r.State)
	}
	if n := s.SMSCount(Phone); n != 1 {
		t.Errorf("SMS sent = %d, want 1", n)
	}
	for _, secret := range []string{stsSession.SecurityToken, stsSession.ID, "first-key"} {
		if strings.Contains(s.Logs.String(), secret) {
			t.Errorf("the log contains the credential %s", secret)
		}
	}
}

// Every kind of credential source can be configured. The error for an invalid source names the
// setting, such as "credentials.default".
func TestCredentialSources(t *testing.T) {
	t.Setenv("ALIBABA_CLOUD_ECS_METADATA_DISABLED", "") // The sources are only created, so none is asked.
	const role = `role_arn: "acs:ram::1:role/r"`
	for config, want := range map[string]string{
		"{source: file, file: key}":        "",
		"{source: file, file: none}":       "credentials.default: file ",
		"{source: env}":                    "credentials.default: environment",
		"{source: instance, role_name: r}": "",
		"{source: profile, file: none}":    "credentials.default: credentials profile",
		"{source: oidc, " + role + ", oidc_provider_arn: \"acs:ram::1:oidc-provider/p\", file: token, role_duration: 15m}": "",
		"{source: oidc, file: token}":                                        "credentials.default: oidc: the role must be an ARN",
		"{source: assume_role, base: other, session_name: n1, " + role + "}": "",
	} {
		cfg := loadCredentials(t, "callback: {listen: \"\"}\ncredentials:\n  default: "+config+"\n  other: {source: file, file: key}\n")
		m, err := nodefiles.Credentials(cfg, slog.New(slog.DiscardHandler))
		switch {
		case want == "" && (err != nil || m["default"] == nil || m["other"] == nil):
			t.Errorf("%s: %v", config, err)
		case want != "" && (err == nil || !strings.HasPrefix(err.Error(), want)):
			t.Errorf("%s: error = %v, want the prefix %s", config, err, want)
		}
	}
}
