package manualtest

import (
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
)

// doctor returns the findings without the checks of the network. Its exit code depends on the machine.
func (s server) doctor() string {
	out, _ := s.tryShell("env -u CREDENTIALS_DIRECTORY smppctl doctor --offline --timeout 1m /etc/smppbridge/smppbridged.yaml")
	return out
}

func TestDoctorWarnsUntilTheNodeHasTheNewKey(t *testing.T) {
	daemontest.SkipIfShort(t)
	const warning = "the running node uses another AccessKey"
	s := install(t, newSimulator(t))
	t.Setenv("CREDENTIALS_DIRECTORY", s.root+"/etc/passed")
	start := func() func() {
		s.shell("mkdir -p /etc/passed; cp -p /etc/smppbridge/{access_key,callback_secret} /etc/passed") // as LoadCredential does
		return s.start()
	}
	kill := start()
	daemontest.WriteFile(t, s.root+"/etc/smppbridge/access_key", "new-key\nnew-secret\n")
	if out := s.doctor(); !strings.Contains(out, warning) || strings.Contains(out, "sim-key") {
		t.Errorf("before the restart, want a warning without the key:\n%s", out)
	}
	kill()
	if out := s.doctor(); strings.Contains(out, warning) {
		t.Errorf("while the node is stopped, want no warning:\n%s", out)
	}
	start()
	if out := s.doctor(); strings.Contains(out, warning) || !strings.Contains(out, "is ready") {
		t.Errorf("after the restart, want no warning:\n%s", out)
	}
}

func TestDoctorsAdviceForAPolicyInGit(t *testing.T) {
	daemontest.SkipIfShort(t)
	const skipped = "clinic.yml is not part of the policy"
	s := install(t, newSimulator(t))
	s.shell(`cd /etc/smppbridge; mkdir policy.d; mv policy.yaml policy.d; touch policy.d/clinic.yml
sed -i 's/file: policy.yaml/file: policy.d, follow: true/' smppbridged.yaml`)
	s.start()
	for _, command := range []string{"policy check policy.d", "policy diff policy.d", "policy apply policy.d", "config check smppbridged.yaml"} {
		if out := s.shell("cd /etc/smppbridge; smppctl " + command); !strings.Contains(out, skipped) {
			t.Errorf("%s does not name the skipped file:\n%s", command, out)
		}
	}
	s.shell("cd /etc; smppctl policy show | sed 's/system_id: lab/system_id: other/' >edited; smppctl policy apply --yes edited")
	out := s.doctor()
	_, advice, found := strings.Cut(out, "To replace it, run: ")
	if !found || !strings.Contains(out, skipped) {
		t.Fatalf("doctor lacks the advice or the skipped file:\n%s", out)
	}
	advice, _, _ = strings.Cut(advice, "\n")
	s.shell("echo yes | " + advice)
	if out := s.doctor(); !strings.Contains(out, "is in force as version 3") {
		t.Errorf("after %q:\n%s", advice, out)
	}
}

func TestDoctorWarnsOnlyOfAPolicyFileThatMayHoldAnEdit(t *testing.T) {
	daemontest.SkipIfShort(t)
	s := install(t, newSimulator(t))
	s.start()
	s.shell("smppctl account set lab rate=99 --yes")
	for _, step := range []struct{ change, want string }{
		{"touch -t 202001010000 policy.yaml", `ok .* differs from version 2.*the file is older, but keep it, because config check needs it`},
		{"touch -t 203701010000 policy.yaml", `warn .* differs from version 2`},
		{"mkdir d; mv policy.yaml d; touch -t 202001010000 d; sed -i 's/policy.yaml/d/' smppbridged.yaml", `warn .* differs from version 2`},
		{"touch -t 202001010000 d/policy.yaml", `ok .* the file is older`},
		{"sed -i 's/file: d}/file: d, follow: true}/' smppbridged.yaml", `warn .* differs from version 2`},
		{": >d/policy.yaml", `does not start with an invalid policy file`},
		{"sed -i 's/, follow: true//' smppbridged.yaml", `starts without it only if it has a stored policy`},
		{"sed -i 's/source: file/source: smpp/' smppbridged.yaml", `fail .* the active policy does not fit`},
	} {
		s.shell("cd /etc/smppbridge; " + step.change)
		if out := s.doctor(); !regexp.MustCompile("(?i)"+step.want).MatchString(out) || strings.Contains(out, "show >") {
			t.Errorf("after %q, want %q and no redirection:\n%s", step.change, step.want, out)
		}
	}
}

// A followed file replaces that version only if its content has changed, whatever its time.
func TestDoctorChecksAnOperatorsVersion(t *testing.T) {
	daemontest.SkipIfShort(t)
	s := install(t, newSimulator(t))
	s.shell(`cd /etc/smppbridge; sed -i 's/file: policy.yaml/&, follow: true/' smppbridged.yaml; cp smppbridged.yaml ../without-spare
sed -i 's/^credentials: {/&spare: {source: file, file: access_key}, /' smppbridged.yaml`)
	s.start()
	s.shell(`cd /etc/smppbridge/..; smppctl policy show | sed 's/name: mainland/&, credentials: spare/' >edited.yaml
smppctl policy apply edited.yaml --yes; cat without-spare >smppbridge/smppbridged.yaml`)
	for _, step := range []struct {
		change string
		fails  bool
	}{
		{"touch -t 203701010000 policy.yaml", true},
		{"echo 'strict_lockout: true' >>policy.yaml; touch -t 202001010000 policy.yaml", false},
	} {
		s.shell("cd /etc/smppbridge; " + step.change)
		if out := s.doctor(); strings.Contains(out, "does not fit") != step.fails {
			t.Errorf("after %q, want a fault of the active policy: %t\n%s", step.change, step.fails, out)
		}
	}
}
