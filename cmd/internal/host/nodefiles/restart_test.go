package nodefiles

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/configs"
	"smppbridge/configs/certs"
)

const (
	siteConfig = `
node_id: n1
api: {listen: "127.0.0.1:1", tls: {cert_file: api.crt, key_file: api.key}}
notify: {url_file: robot}
callback: {listen: ""}
http:
  tls: {cert_file: console.crt, key_file: $CREDENTIALS_DIRECTORY/console.key}
credentials:
  default: {source: file, file: $CREDENTIALS_DIRECTORY/access_key}
  spare: {source: file, file: spare_key}
`
	sitePolicy = "routes: [{name: main}]\n"
	follow     = "echo 'policy: {follow: true}' >>node.yaml"
	oidc       = `sed -i 's|^http:|&\n  oidc: {issuer: "https://id.example", client_id: sms, client_secret_file: oidc_secret, roles: {ops: admin}}|' node.yaml`
)

// A site is a directory with a node's files. Its subdirectory "copies" is $CREDENTIALS_DIRECTORY.
type site struct {
	testing.TB
	dir string
}

func newSite(t testing.TB) site {
	s := site{t, t.TempDir()}
	daemontest.ClearEnvironment()
	t.Setenv("HOME", s.dir)
	t.Setenv("ALIBABA_CLOUD_ECS_METADATA_DISABLED", "true")
	t.Setenv("CREDENTIALS_DIRECTORY", s.dir+"/copies")
	s.write("node.yaml", siteConfig)
	s.write("policy.yaml", sitePolicy)
	s.write("access_key", "ID\nSECRET\n")
	s.write("spare_key", "ID\nSECRET\n")
	s.write("robot", "http://127.0.0.1:1/robot/send?access_token=1")
	authority, err := certs.NewAuthority(time.Now(), 48*time.Hour)
	s.check(err)
	for _, name := range []string{"api", "console", "new"} {
		pair, err := authority.Issue(name, []string{"127.0.0.1"}, time.Now(), 24*time.Hour)
		s.check(err)
		s.write(name+".crt", string(pair.Cert))
		s.write(name+".key", string(pair.Key))
	}
	s.shell("mkdir copies; cp access_key console.key copies")
	return s
}

func (s site) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s site) write(name, text string) { daemontest.WriteFile(s, filepath.Join(s.dir, name), text) }

func (s site) shell(script string) {
	s.Helper()
	cmd := exec.Command("sh", "-ec", "umask 077; "+script)
	cmd.Dir = s.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		s.Fatalf("%s: %v\n%s", script, err, out)
	}
}

func (s site) start() *RestartCheck {
	cfg, err := configs.LoadNode(s.dir + "/node.yaml")
	s.check(err)
	return NewRestartCheck(s.dir+"/node.yaml", cfg)
}

func TestRestartCheck(t *testing.T) {
	const profile = `mkdir .alibabacloud; printf '[default]\ntype=access_key\naccess_key_id=ID\naccess_key_secret=SECRET\n' >.alibabacloud/credentials
		echo '  home: {source: profile}' >>node.yaml`
	seen := func(policy string) string {
		return fmt.Sprintf(`%s; echo "data_dir: $PWD" >>node.yaml; echo %s 2 >%s`, follow, PolicyDigest([]byte(policy)), SeenPolicyName)
	}
	inUse, err := configs.ParsePolicy("policy", []byte("routes: [{name: main}, {name: spare, credentials: spare}]"))
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name, before, change string
		copies               *string // replaces $CREDENTIALS_DIRECTORY; "." is the site
		want                 string  // a part of the fault, or "" for none
	}{
		{name: "valid edit", change: "echo 'retention: 48h' >>node.yaml"},
		{name: "typo", change: "echo 'retension: 48h' >>node.yaml", want: "retension"},
		{name: "no configuration", change: "rm node.yaml", want: "node.yaml"},
		{name: "open robot", change: "chmod 644 robot", want: "robot: readable by"},
		{name: "certificate without its key", change: "cp new.crt api.crt", want: "api.tls"},
		{name: "certificate without its copied key", change: "cp new.crt console.crt", want: "http.tls"},
		{name: "certificate with its copied key", change: "cp new.crt console.crt; cp new.key console.key"},
		{name: "certificate with a key from elsewhere", before: "rm console.key", change: "cp new.crt console.crt"},
		{name: "OIDC secret", change: oidc},

		{name: "empty policy file", change: ": >policy.yaml"},
		{name: "empty followed file", before: follow, change: ": >policy.yaml", want: "policy.yaml"},
		{name: "empty file that will be followed", change: ": >policy.yaml; " + follow, want: "policy.yaml"},
		{name: "lost credentials", change: "sed -i /spare/d node.yaml", want: "routes[1].credentials"},
		{name: "credentials that a newly followed file drops", change: "sed -i /spare/d node.yaml; " + follow},
		{name: "credentials that the changed file drops", before: seen("routes: []\n"), change: "sed -i /spare/d node.yaml"},
		{name: "credentials of a version after the followed file", before: seen(sitePolicy), change: "sed -i /spare/d node.yaml", want: "routes[1].credentials"},

		{name: "deleted source", change: "rm access_key", want: "access_key is missing or empty"},
		{name: "emptied source", change: ": >access_key", want: "access_key is missing or empty"},
		{name: "modes of sources", change: "chmod 644 access_key; chmod 0 console.key"},
		{name: "source elsewhere", before: "rm access_key"},
		{name: "source elsewhere, empty namesake", before: ": >access_key"},
		{name: "source from a pipe", before: "rm access_key; mkfifo access_key"},
		{name: "credential for the next start", change: "mv access_key next; sed -i s/access_key/next/ node.yaml"},
		{name: "old systemd, open key", copies: new(""), change: "chmod 644 access_key", want: "access_key: key file: readable by"},
		{name: "old systemd, no key", copies: new(""), change: "rm access_key", want: "access_key"},
		{name: "no copies", copies: new("."), change: "sed -i s/spare_key/absent/ node.yaml", want: "absent"},

		{name: "default chain without a key", change: "sed -i 's/default:.*/default: {}/' node.yaml", want: "credentials chain"},
		{name: "default that awaits its variables", change: "sed -i 's/default:.*/default: {source: env}/' node.yaml"},
		{name: "chain that awaits its variables", change: "echo '  next: {source: chain}' >>node.yaml"},
		{name: "deleted profile", before: profile, change: "rm -r .alibabacloud", want: "credentials.home"},

		{name: "removed pipe", before: "rm api.key; mkfifo api.key", change: "rm api.key"},
		{name: "new pipe", change: "rm api.key; mkfifo api.key"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newSite(t)
			if tt.copies != nil {
				t.Setenv("CREDENTIALS_DIRECTORY", strings.Replace(*tt.copies, ".", s.dir, 1))
			}
			s.shell(tt.before)
			check := s.start()
			s.check(check.Run(inUse))
			s.shell(tt.change)
			err := check.Run(inUse)
			if (err == nil) != (tt.want == "") || !strings.Contains(fmt.Sprint(err), tt.want) {
				t.Errorf("after %q: got %v, want %q", tt.change, err, tt.want)
			}
		})
	}
}

func TestConfigurationFromAPipeIsNotRechecked(t *testing.T) {
	s := newSite(t)
	s.shell("mkfifo pipe")
	if NewRestartCheck(s.dir+"/pipe", new(configs.DefaultNode())) != nil {
		t.Error("got a check, want none")
	}
}

// The secret may be on a mount that hangs. A pipe stands for it, because the check records each pipe that it sees.
func TestStartDoesNotTouchTheOIDCSecret(t *testing.T) {
	s := newSite(t)
	s.shell("mkfifo oidc_secret; " + oidc)
	if seen := s.start().pipes; len(seen) > 0 {
		t.Errorf("the check has examined %v, want no access", seen)
	}
}

// The policy is followed, and has 1,000 accounts with a template each.
func BenchmarkRestartCheck(b *testing.B) {
	s := newSite(b)
	hash := daemontest.HashOf(b, daemontest.Password)
	var accounts, templates strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&accounts, "  - {system_id: a%d, password_hash: %q, sign_name: 青禾书店, templates: [SMS_1%08[1]d]}\n", i, hash)
		fmt.Fprintf(&templates, "  - {code: SMS_1%08d, class: notice, text: '%[1]d号门店的订单${order}已发货。'}\n", i)
	}
	s.write("policy.yaml", sitePolicy+"signatures: [青禾书店]\naccounts:\n"+accounts.String()+"templates:\n"+templates.String())
	s.shell(follow)
	check := s.start()
	for b.Loop() {
		s.check(check.Run(new(configs.Policy)))
	}
}
