package manualtest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
)

const (
	stateFile = "/var/lib/smppbridge/state.db"
	metaFile  = "/var/lib/smppbridge/raft/wal/wal-meta.db"
)

// asInstalled makes the manual's commands use the server's configuration, and the test's user.
const asInstalled = `smppbridged() { timeout 170 smppbridged "$@" --config /etc/smppbridge/smppbridged.yaml; }
install() { command install "${@:3}"; }
`

var inlineCommand = regexp.MustCompile("`((?:smppbridged|smppctl|install|chown|systemctl) [^`]+)`")

// damageSteps returns the steps in a row of the table "Damaged files".
func damageSteps(t *testing.T, row int) string {
	t.Helper()
	_, section, _ := strings.Cut(readFiles(t, ".md")["cmd/manual/en/recovery.md"], "\n## Damaged files\n")
	section, _, _ = strings.Cut(section, "\n## ")
	rows := regexp.MustCompile(`(?m)^\|.*?\|(.*?)\|`).FindAllStringSubmatch(section, -1)
	if len(rows) != 2+4 {
		t.Fatalf("the table has %d lines, but the tests follow a header and 4 rows", len(rows))
	}
	return rows[1+row][1]
}

// follow runs the commands in a row of the table.
func (s server) follow(row int) {
	s.t.Helper()
	for _, command := range matches(inlineCommand, damageSteps(s.t, row)) {
		out, err := s.tryShell(asInstalled + strings.ReplaceAll(command, "FILE", "/backup/state-*"))
		verifies := strings.Contains(command, "recover") && !strings.Contains(command, "--yes")
		if verifies && !strings.Contains(out, "nothing was changed") || !verifies && err != nil {
			s.t.Fatalf("%s: %v\n%s", command, err, out)
		}
	}
}

// wantRefusal checks that the node does not start, and says why.
func (s server) wantRefusal(says string) {
	s.t.Helper()
	out, err := s.tryShell(asInstalled + "smppbridged run")
	var exit *exec.ExitError
	lines := strings.Split(strings.TrimSpace(out), "\n")
	last := lines[len(lines)-1]
	told := strings.Contains(last, says) && strings.Contains(last, `"Damaged files" in the manual's recovery.md`)
	if !errors.As(err, &exit) || exit.ExitCode() != 65 || !told {
		s.t.Fatalf("start: %v, want exit code 65 with %q and the manual's section\n%s", err, says, out)
	}
}

// The test follows the first three rows of the table, one after another.
func TestDamagedFilesOfASingleNode(t *testing.T) {
	daemontest.SkipIfShort(t)
	const (
		waitsInBackup = "13800130001" // is sent before the first damage
		acceptedLater = "13800130002" // is in no backup, and waits during the first damage
		waitsInState  = "13800130003" // waits while the Raft log is damaged
		fresh         = "13800130004"
		optedOut      = "13800139999"
	)
	sim := newSimulator(t)
	s := install(t, sim)
	kill := s.start()
	s.shell("smppctl pause all")
	s.submit("shop", waitsInBackup)
	s.backUp()
	s.shell("smppctl resume all")
	s.awaitDelivery(waitsInBackup)
	s.shell("smppctl optout add --account shop " + optedOut + "; smppctl pause all")
	s.submit("shop", acceptedLater)

	kill()
	s.shell("truncate -s 20000 " + stateFile)
	s.wantRefusal("state.db")
	s.follow(1)
	kill = s.start()
	s.await("smppctl optout list --account shop", "9999")
	s.shell("smppctl resume all")
	s.awaitDelivery(acceptedLater)

	s.shell("smppctl pause all")
	s.submit("shop", waitsInState)
	s.shell("smppctl cluster snapshot /backup/unused") // The state file now has the message.
	kill()
	s.shell("truncate -s 0 " + metaFile)
	s.wantRefusal("wal-meta.db")
	s.follow(3)
	kill = s.start()
	s.await("smppctl optout list --account shop", "9999")
	s.shell("smppctl resume all")
	s.awaitDelivery(waitsInState)

	// The recovery has begun a new log, so the backup is now older than the log.
	kill()
	s.shell("truncate -s 0 " + stateFile)
	s.wantRefusal("state.db")
	s.follow(1)
	s.wantRefusal("the log begins at")
	s.follow(2)
	s.start()
	s.shell("smppctl resume all")
	s.submit("shop", fresh)
	s.awaitDelivery(fresh)
	s.await("smppctl status --json | tr -d ' \\n' | grep -vE '\"(accepted|sending|uncertain)\":[1-9]'", "")
	wantOneSMSEach(t, sim, waitsInBackup, acceptedLater, waitsInState, fresh)
}

// configure names the node, sets cluster.bootstrap, and returns the address of the cluster port.
func (s server) configure(id string, bootstrap bool) (addr string) {
	path := s.root + "/etc/smppbridge/smppbridged.yaml"
	config, err := os.ReadFile(path)
	if err != nil {
		s.t.Fatal(err)
	}
	line := regexp.MustCompile(`(?:node_id: .*\n)?cluster: \{listen: "(.*?)".*`).FindStringSubmatch(string(config))
	edited := fmt.Sprintf("node_id: %s\ncluster: {listen: %q, bootstrap: %t}", id, line[1], bootstrap)
	daemontest.WriteFile(s.t, path, strings.Replace(string(config), line[0], edited, 1))
	return line[1]
}

// The test follows the last row of the table, on the node that began the cluster.
func TestDamagedFileOfAMember(t *testing.T) {
	daemontest.SkipIfShort(t)
	const waiting = "13800130001"
	if steps := damageSteps(t, 4); !strings.Contains(steps, "[Empty and join](#lost-and-copied-data)") {
		t.Fatalf("the test does not follow these steps: %s", steps)
	}
	sim := newSimulator(t)
	first, others := install(t, sim), []server{install(t, sim), install(t, sim)}
	addr := first.configure("n1", true)
	kill := first.start()
	join := func(on, node server, id, addr string) {
		node.await("ls /var/lib/smppbridge/admin.sock", "")
		on.await("smppctl cluster join "+id+" "+addr, "")
		node.await("smppctl status --ready", "ready")
	}
	for i, s := range others {
		id := fmt.Sprint("n", i+2)
		addr := s.configure(id, false)
		s.launch()
		join(first, s, id, addr)
	}
	first.shell("smppctl pause account shop")
	first.submit("shop", waiting)

	kill()
	first.shell("truncate -s 0 " + stateFile)
	first.wantRefusal("state.db")
	first.shell("rm -r /var/lib/smppbridge/*")
	first.configure("n1", false)
	first.launch()
	join(others[0], first, "n1", addr)
	first.await("smppctl cluster status --check", "")
	first.await("smppctl resume account shop", "")
	first.awaitDelivery(waiting)
	wantOneSMSEach(t, sim, waiting)
}
