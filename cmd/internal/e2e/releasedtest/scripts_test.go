package releasedtest

import (
	"cmp"
	"flag"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/e2e/daemontest"
)

var showCommands = flag.Bool("commands", false, "print the exit code and the standard error of each command of the scripts")

var scriptAccounts = []account{
	{name: "shop", protocol: smpp34, cases: commands(fileCommands, sendCommands, adminCommands)},
	{name: "load", protocol: smpp34, cases: commands(loadCommands)},
	{name: "last", protocol: smpp34, cases: stopAndAfter},
}

// A command is a line of a script. Words in capitals stand for the node's files and addresses, and
// for texts: see run.commandOf.
type command struct {
	line   string
	when   string     // the situation, if the line does not show it
	before func(*run) // optional; it brings that situation about
}

const (
	sendLine = "smppctl send --addr SMPP --account shop --wait 2m --phone "
	loadLine = "smppload --addr SMPP --system-id load --binds 1 --patience 2m --text ORDER --registered --receipts-within 2m "

	// This is the situation of a run that meets the receipts of an interrupted one.
	afterInterruption = "after an interrupted run"
)

var fileCommands = []command{
	{line: "smppctl version"},
	{line: "smppctl no-such-command"},
	{line: "smppctl cluster no-such-command"},
	{line: "smppctl version --no-such-flag"},
	{line: "smppctl config check CONFIG"},
	{line: "smppctl config check BROKEN"},
	{line: "smppctl config check MISSING"},
	{line: "smppctl policy check POLICY"},
	{line: "smppctl policy check BROKEN"},
	{line: "smppctl template lint --policy POLICY"},
	{line: "smppctl template explain --policy POLICY --account shop ORDER"},
	{line: "smppctl template explain --policy POLICY --account shop hello"},
	{line: "smppbridged run --config BROKEN"},
	{line: "smppbridged run --config MISSING"},
	{line: "smppbridged run --config CONFIG --no-such-flag"},
	{line: "smppbridged run --config CONFIG", when: "while the node runs"},
}

var sendCommands = []command{
	{line: sendLine + "13700000001 --text ORDER"},
	{line: sendLine + "13700000002 --text hello"},
	{line: sendLine + "12 --text ORDER"},
	{line: sendLine + "13700000003 --text ORDER --account nobody"},
	{line: sendLine + "13700009001 --text ORDER", when: "if the carrier fails"},
	{line: sendLine + "13700009002 --text ORDER --wait 1s", when: "if no report comes"},
}

var adminCommands = []command{
	{line: "smppctl status"},
	{line: "smppctl routes"},
	{line: "smppctl cluster status --check"},
	{line: "smppctl cluster snapshot BACKUP"},
	{line: "smppctl where 00ffffffff"},
	{line: "smppctl find --phone 13700009999"},
	{line: "smppctl accounts shop"},
	{line: "smppctl accounts nobody"},
	{line: "smppctl optout add 13700000006 --account shop"},
	{line: "smppctl optout add 13700000006 --account nobody"},
	{line: "smppctl pause account shop"},
	{line: "smppctl resume account shop"},
	{line: "smppctl resume account shop", when: "without a pause"},
	{line: "smppctl pause account nobody"},
	{line: "smppctl policy diff POLICY"},
	{line: "smppctl policy diff CHANGED"},
	{line: "smppctl policy diff MISSING"},
	{line: "smppctl policy apply BROKEN --yes"},
	{line: "smppctl policy apply CHANGED", when: "without an answer to its question"},
	{line: "smppctl policy apply CHANGED --yes"},
	{line: "smppctl drain", when: "on the only node"},
	{line: "smppctl drain --force --grace 0s"},
	{line: "smppctl cluster status --check", when: "after that drain"},
	{line: "smppctl undrain"},
}

var loadCommands = []command{
	{line: loadLine + "--messages 5 --first 100 --strict"},
	{line: loadLine + "--messages 5 --binds 0"},
	{line: loadLine + "--messages 5 --system-id nobody"},
	{line: loadLine + "--messages 1 --first 9001", when: "if the carrier fails"},
	{line: loadLine + "--messages 1 --first 9001 --strict", when: "if the carrier fails"},
	{line: loadLine + "--messages 1 --first 9002 --receipts-within 1s", when: "if no report comes"},
	// These runs last some seconds, so that the node repeats the receipts that they put off.
	{line: loadLine + "--messages 30 --rate 10 --first 2000 --strict", when: afterInterruption, before: interruptLoad},
	{line: loadLine + "--messages 40 --rate 10 --first 3000 --strict", when: "the second time " + afterInterruption},
}

var lastCommands = []command{
	{line: "smppctl status", when: "without a node"},
	{line: "smppctl cluster status --check", when: "without a node"},
	{line: "smppctl policy diff POLICY", when: "without a node"},
	{line: sendLine + "13700000007 --text ORDER", when: "without a node"},
	{line: loadLine + "--messages 5", when: "without a node"},
	{line: "smppbridged recover --config CONFIG --backup BACKUP --yes", when: "while there are data"},
	{line: "smppbridged recover --config CONFIG --backup BROKEN --replace --yes"},
	{line: "smppbridged recover --config CONFIG --backup BACKUP --replace --yes"},
}

// commands makes a situation of each command.
func commands(lists ...[]command) func(*traffic) {
	return func(g *traffic) {
		for _, c := range slices.Concat(lists...) {
			g.add("").situation = &situation{strings.TrimSpace(c.line + " " + c.when), otherExit, c.play}
		}
	}
}

func (c command) play(r *run) string {
	if c.before != nil {
		c.before(r)
	}
	return fmt.Sprint("exit code ", r.exitCode(c.line))
}

// exitCode runs a line with the programs of the node's build.
func (r *run) exitCode(line string) int {
	r.t.Helper()
	cmd := r.commandOf(line)
	var said strings.Builder
	cmd.Stderr = &said
	must(r.t, cmd.Start())
	defer time.AfterFunc(2*patience, func() { _ = cmd.Process.Kill() }).Stop()
	_ = cmd.Wait() // The exit code is the result.
	if *showCommands {
		r.t.Logf("%s: %s: %v\n%s", r.build.dir, line, cmd.ProcessState, &said)
	}
	return cmd.ProcessState.ExitCode()
}

func (r *run) commandOf(line string) *exec.Cmd {
	meanings := map[string]string{
		"SMPP":    r.smpp,
		"ORDER":   orderText,
		"CONFIG":  r.path("smppbridged.yaml"),
		"POLICY":  r.path("policy.yaml"),
		"CHANGED": r.path("changed.yaml"),
		"BROKEN":  r.path("broken.yaml"),
		"MISSING": r.path("missing.yaml"),
		"BACKUP":  r.path("backup"),
	}
	words := strings.Fields(line)
	for i, word := range words {
		words[i] = cmp.Or(meanings[word], word)
	}
	cmd := r.build.command(words[0], words[1:]...)
	cmd.Env = append(cmd.Env, "SMPP_PASSWORD="+password, "SMPPCTL_HTTP="+r.http)
	return cmd
}

// The interrupted run of smppload has these messages.
const interruptedFirst, interruptedCount = 1000, 10

// prepareScripts writes the scripts' files. The end of a phone number decides about its report.
func prepareScripts(r *run) {
	daemontest.WriteFile(r.t, r.path("broken.yaml"), "no_such_key: 1\n")
	daemontest.WriteFile(r.t, r.path("changed.yaml"), strings.Replace(r.policy, "workers: 8", "workers: 7", 1))
	faults := aliyunsim.Faults{
		{Kind: aliyunsim.FaultReportFail, Suffix: "9001"},
		{Kind: aliyunsim.FaultReportNone, Suffix: "9002"},
	}
	for i := range interruptedCount {
		faults = append(faults, aliyunsim.Fault{Kind: aliyunsim.FaultReportWithhold, Suffix: fmt.Sprint(interruptedFirst + i)})
	}
	must(r.t, r.sim.SetFaults(faults))
}

// interruptLoad kills a run of smppload, and lets its receipts arrive afterwards.
func interruptLoad(r *run) {
	cmd := r.commandOf(fmt.Sprintf("%s --first %d --messages %d", loadLine, interruptedFirst, interruptedCount))
	must(r.t, cmd.Start())
	allSent := await(func() bool {
		withheld := slices.DeleteFunc(r.sim.Ledger(), func(e aliyunsim.Entry) bool { return e.State != aliyunsim.StateWithheld })
		return len(withheld) == interruptedCount
	})
	_ = cmd.Process.Kill() // The process may have ended.
	_ = cmd.Wait()
	if !allSent {
		r.t.Fatalf("the provider did not get the messages of %s", cmd)
	}
	r.sim.ReleaseReports()
	r.await("the receipts of the interrupted run wait", func() bool {
		_, deliveries := r.backlog()
		return deliveries >= interruptedCount
	})
}

// stopAndAfter stops the node, so it comes last.
func stopAndAfter(g *traffic) {
	g.add("").situation = &situation{"smppbridged run, after SIGTERM", otherExit, func(r *run) string {
		r.stop(syscall.SIGTERM)
		return fmt.Sprint("exit code ", r.exit)
	}}
	commands(lastCommands)(g)
}
