package setuptest

import (
	"bytes"
	"crypto/tls"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// restartFor restarts a lone node when "cluster add" asks for it.
func (m *machine) restartFor(add *process) {
	m.t.Helper()
	add.says("Restart this node")
	_ = m.daemon.cmd.Process.Signal(syscall.SIGTERM) // exits checks the result
	m.daemon.exits(0)
	m.startNode()
}

func TestOneNodeBecomesThreeAndTheFirstIsReplaced(t *testing.T) {
	s := newSite(t)
	n1, n2, n3, spare := s.machine(1), s.machine(2), s.machine(3), s.machine(4)
	password := n1.startAlone()
	first := n1.ctl("", "cluster", "status").says(`leader (\S+),`)
	login := n1.ctl("", "user", "add", "li", "--role", "admin").says(`password (\w+)`)
	n1.ctl("", "pause", "account", "app").exits(0)
	s.send(n1.host+":2775", password, "13800130001").exits(0)

	n1.add("n2=" + n2.host).exits(1).says("--two")
	add := n1.add("n2="+n2.host, "n3="+n3.host)
	add.says("It will open " + n1.host + `:7775 with TLS and restart once\. Continue\? \[y/N\]`)
	join2 := n2.join(n2.token(add))
	add.says("n2 has passed")
	if len(n2.files()) > 0 {
		t.Errorf("n2 has written before n3 has passed: %v", n2.files())
	}
	n3.join(n3.token(add)).exits(0)
	join2.exits(0).says("smppbridged run --config " + n2.config())
	n1.restartFor(add)
	n2.startNode()
	add.says("Still waiting: n3")
	if members := n1.ctl("", "cluster", "status").exits(0).out.String(); strings.Contains(members, n2.host) {
		t.Errorf("n2 was joined before n3 runs:\n%s", members)
	}
	n3.startNode()
	add.exits(0).says("n2 has a vote.\nn3 has a vote.\nThe cluster survives the loss of one node.")
	n3.ctl("", "cluster", "status", "--check").exits(0)
	n2.add(first + "=" + spare.host).exits(1).says("still answers")
	n2.add("n3=" + n3.host).exits(1).says("still answers")

	n1.daemon.kill()
	s.eventually("a submit on n2", func() bool { return n2.ctl("", "cluster", "status", "--check").wait() == 2 })
	s.send(n2.host+":2775", password, "13800130002").exits(0)
	n3.ctl("li\n"+login+"\n", "login", "--http", "127.0.0.1:9775").exits(0)
	if sent := len(s.sim.Ledger()); sent > 0 {
		t.Fatalf("%d messages were sent during the pause", sent)
	}
	n3.ctl("", "resume", "account", "app").exits(0)
	s.eventually("both messages", func() bool { return len(s.sim.Ledger()) >= 2 })

	n1.join("none").exits(1).says("Move " + n1.dir + " away")
	add = n3.add(first + "=" + spare.host)
	spare.join(spare.token(add)).exits(0)
	spare.startNode()
	add.exits(0).says(first + " has a vote")
	if status := n2.ctl("", "cluster", "status", "--check").exits(0).out.String(); strings.Contains(status, "warning") || strings.Contains(status, n1.host) {
		t.Errorf("want three healthy members without the first machine:\n%s", status)
	}
	s.send(spare.host+":2775", password, "13800130003").exits(0)
	s.eventually("the third message", func() bool { return s.smsCount("13800130003") > 0 })
	for _, phone := range []string{"13800130001", "13800130002", "13800130003"} {
		if n := s.smsCount(phone); n != 1 {
			t.Errorf("%s got %d SMS, want 1", phone, n)
		}
	}
	s.wantOnlyKeyOf(filepath.Join(n1.dir, "cluster.crt"), 4)
}

// wantOnlyKeyOf checks that each private key on any machine belongs to the certificate. So none is
// the CA's.
func (s *site) wantOnlyKeyOf(certFile string, copies int) {
	cert, found := must(os.ReadFile(certFile)), 0
	err := filepath.WalkDir(s.root, func(path string, _ fs.DirEntry, _ error) error {
		content, _ := os.ReadFile(path) // Folders and sockets have none.
		if keys := bytes.Count(content, []byte("PRIVATE KEY-----")) / 2; keys > 0 {
			found += keys
			if _, err := tls.X509KeyPair(cert, content); err != nil {
				s.t.Errorf("%s has another key: %v", path, err)
			}
		}
		return nil
	})
	if err != nil || found != copies {
		s.t.Errorf("found %d keys, %v; want %d", found, err, copies)
	}
}

func TestAFailedAddMovesNoFile(t *testing.T) {
	s := newSite(t)
	n1, n2, n3 := s.machine(1), s.machine(2), s.machine(3)
	n1.startAlone()
	before, both := n1.files(), []string{"n2=" + n2.host, "n3=" + n3.host}
	unchanged := func(after string) {
		t.Helper()
		if !maps.Equal(n1.files(), before) || len(n2.files())+len(n3.files()) > 0 {
			t.Fatalf("files have changed after %s: %v", after, []any{n1.files(), n2.files(), n3.files()})
		}
	}
	interrupt := func(p *process) {
		t.Helper()
		_ = p.cmd.Process.Signal(os.Interrupt) // exits checks the result
		p.exits(1)
	}

	n1.ctl("n\n", append([]string{"cluster", "add", "--config", n1.config()}, both...)...).exits(1).says("not confirmed")
	n1.add(append(both, "--dry-run")...).exits(0).says("Dry run")
	expired := n1.add(append(both, "--within", "1s")...).exits(1)
	expired.says("no reply from " + n2.host)
	unchanged("the time has run out")

	// n2 gets an expired token, and n3 gets the token of n2.
	add := n1.add(both...)
	for m, token := range map[*machine]string{n2: n2.token(expired), n3: n2.token(add)} {
		join := m.join(token)
		join.says("does not have this token")
		add.says(m.host + ":7775 answers, but not to its token")
		interrupt(join)
	}
	unchanged("wrong tokens")

	// The right token still works. Then the member's command is abandoned.
	join := n2.join(n2.token(add))
	add.says("n2 has passed")
	interrupt(add)
	join.exits(1).says("Nothing was written")
	unchanged("an abandoned add")

	// n2 uses its token, and gives up. Its second try finds nobody.
	add = n1.add(both...)
	join = n2.join(n2.token(add))
	add.says("n2 has passed")
	interrupt(join)
	again := n2.join(n2.token(add))
	again.says("Waiting")
	add.exits(1).says("connection to n2")
	interrupt(again)
	unchanged("a used token")

	// n3 cannot reach the SMS API.
	n3.run("", "ip", "route", "add", "unreachable", s.prefix+"254").exits(0)
	add = n1.add(both...)
	join = n2.join(n2.token(add))
	add.says("n2 has passed")
	n3.join(n3.token(add)).exits(1).says("FAIL +endpoint")
	add.exits(1).says(`(?s)FAIL +endpoint.*n3: `)
	join.exits(1)
	unchanged("a failed check")
}

func TestAnInterruptedAddIsRepeated(t *testing.T) {
	s := newSite(t)
	n1, n2, n3 := s.machine(1), s.machine(2), s.machine(3)
	n1.startAlone()
	following := strings.Replace(string(must(os.ReadFile(n1.config()))), "\npolicy:\n", "\npolicy:\n  follow: true\n", 1)
	if err := os.WriteFile(n1.config(), []byte(following), 0o600); err != nil {
		t.Fatal(err)
	}
	both := []string{"n2=" + n2.host, "n3=" + n3.host}
	add := n1.add(both...)
	join := n2.join(n2.token(add))
	n3.join(n3.token(add)).exits(0)
	join.exits(0).says("this node follows no policy file.* in " + n2.config())
	add.says("Restart this node")
	add.kill()

	// n2 keeps running. n3 has run and has stopped, so it has data, but has never joined.
	n2.startNode()
	n3.startNode()
	for _, m := range []*machine{n2, n3} {
		s.eventually("a waiting node", func() bool { return m.ctl("", "cluster", "status").wait() == 0 })
	}
	n3.daemon.kill()
	add = n1.add(both...)
	add.says(n2.host + ":7775 already runs")
	n3.join(n3.token(add)).exits(0)
	n1.restartFor(add)
	n3.startNode()
	add.exits(0).says(`This node follows \S*policy.yaml, but a new node does not`)
	n1.ctl("", "cluster", "status", "--check").exits(0)

	// n2 gets a new disk. The cluster keeps dialling its address meanwhile.
	n2.daemon.kill()
	if err := os.RemoveAll(n2.dir + "/data"); err != nil {
		t.Fatal(err)
	}
	s.eventually("a degraded cluster", func() bool { return n1.ctl("", "cluster", "status", "--check").wait() == 2 })
	add = n1.add("n2=" + n2.host)
	if said := n2.join(n2.token(add)).exits(0).out.String(); strings.Contains(said, "does not have this token") {
		t.Errorf("the cluster's own connections count as wrong tokens:\n%s", said)
	}
	n2.startNode()
	add.exits(0)
	n1.ctl("", "cluster", "status", "--check").exits(0)

	n3.ctl("", "cluster", "leave").exits(0).says("Two voters")
}
