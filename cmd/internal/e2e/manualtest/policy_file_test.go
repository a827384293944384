package manualtest

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
)

func TestStartWithAnUnusablePolicyFile(t *testing.T) {
	daemontest.SkipIfShort(t)
	s := install(t, newSimulator(t))
	s.shell("cp -a /etc/smppbridge /etc/good")
	change := func(script string) { s.shell("cd /etc/smppbridge; cp -a ../good/. .; " + script) }
	wantRefusal := func(script string) {
		t.Helper()
		change("echo 'acounts: []' >>policy.yaml; " + script)
		out := s.shell("timeout 100 " + daemontest.Program(t, "smppbridged") + " run --config /etc/smppbridge/smppbridged.yaml || echo exit $?")
		if !strings.Contains(out, "acounts") || !strings.HasSuffix(out, "exit 78\n") {
			t.Errorf("after %q, want the typo and exit code 78:\n%s", script, out)
		}
	}
	wantRefusal("")
	s.shell("test ! -e /var/lib/smppbridge")

	change("sed -i 's/^cluster: {/&bootstrap: false, /' smppbridged.yaml")
	kill := s.launch()
	s.await("ls /var/lib/smppbridge", "raft")
	kill()
	wantRefusal("test -f /var/lib/smppbridge/state.db")

	change("rm -r /var/lib/smppbridge")
	s.start()()
	wantRefusal("sed -i 's/file: policy.yaml/&, follow: true/' smppbridged.yaml")
	wantRefusal("sed -i 's/source: file/source: smpp/' smppbridged.yaml; printf 'name\\nword\\n' >access_key")
	for phone, script := range map[string]string{"13800130001": ": >policy.yaml", "13800130002": "rm policy.yaml"} {
		change(script)
		kill := s.start()
		s.submit("shop", phone)
		s.awaitDelivery(phone)
		kill()
	}
}
