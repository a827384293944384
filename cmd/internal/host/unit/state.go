package unit

import (
	"encoding/json"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// The node writes these around the error that ends it.
const (
	ErrorPrefix = "smppbridged:"
	DoctorHint  = "For the cure, run: sudo smppctl doctor"
)

// A State tells whether the service stays up. It is zero if the service runs and is enabled, is stopped or is unknown.
type State struct {
	Restarting bool   // systemd starts the node again and again
	Failed     bool   // systemd has given up
	NotEnabled bool   // the service is active, but a boot would not start it
	LastError  string // why the last process ended; empty if the journal does not show it
}

// CurrentState asks systemd for the service's state. It waits a few seconds for a start to end.
func CurrentState() State {
	if !HasSystemd() {
		return State{}
	}
	return askState()
}

// MainPID returns the ID of the service's process, or 0 if there is none.
func MainPID() int { return int(askProperties().number("MainPID")) }

// LastError returns why the service does not stay up, or "" if the journal does not show it.
func LastError() string {
	_ = exec.Command("journalctl", "--sync").Run() // The last lines may be on their way. Before 228, this fails.
	return askState().LastError
}

func askState() State {
	const patience, pause = 5 * time.Second, 250 * time.Millisecond
	p := askProperties()
	// Before 235, systemd counts no restarts, so only the end of a start shows a loop.
	for waited := time.Duration(0); p["SubState"] == "start" && waited < patience; waited += pause {
		time.Sleep(pause)
		p = askProperties()
	}
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) // Every system has this clock.
	state := State{Restarting: p.keepsRestarting(time.Duration(now.Nano())), Failed: p["ActiveState"] == "failed"}
	state.NotEnabled = Is("active") && !Is("enabled")
	if state.Restarting || state.Failed {
		journal, _ := exec.Command("journalctl", "--unit=smppbridged.service", "--boot", "--lines=1000", "--output=json").Output()
		state.LastError = lastError(string(journal), p["MainPID"])
	}
	return state
}

// properties holds the output of "systemctl show".
type properties map[string]string

func askProperties() properties {
	out, _ := exec.Command("systemctl", "show", "smppbridged.service").Output()
	return parseProperties(string(out))
}

func parseProperties(text string) properties {
	p := properties{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		p[name] = value
	}
	return p
}

func (p properties) number(name string) int64 {
	n, _ := strconv.ParseInt(p[name], 10, 64) // A property that systemd lacks counts as 0.
	return n
}

// sinceBoot returns the time of an event on the monotonic clock.
func (p properties) sinceBoot(event string) time.Duration {
	return time.Duration(p.number(event+"TimestampMonotonic")) * time.Microsecond
}

func (p properties) keepsRestarting(now time.Duration) bool {
	const (
		often      = 3                // restarts since the last start by hand
		restartGap = 10 * time.Second // ample for RestartSec
		stableRun  = time.Minute      // longer than WatchdogSec
	)
	if strings.HasPrefix(p["SubState"], "auto-restart") {
		return true
	}
	if p.number("NRestarts") < often {
		return false
	}
	// A start that succeeds after failed ones shows a repair. It shows nothing if the last process
	// had started too, and died later.
	lastRunEnded := p.sinceBoot("ActiveExit")
	followsCrash := lastRunEnded != 0 && p.sinceBoot("ExecMainStart")-lastRunEnded < restartGap
	isYoung := now-p.sinceBoot("ActiveEnter") < stableRun
	return p["ActiveState"] == "activating" || p["ActiveState"] == "active" && followsCrash && isYoung
}

// processError matches the node's own error, a crash of Go, and systemd's error while it prepares the process.
var processError = regexp.MustCompile(`^` + ErrorPrefix + `|^(panic|fatal error): |^(\S+: )?Failed (to set up|at step) `)

// lastError returns why the newest process in the journal has ended, apart from the running one.
// The errors of earlier processes may be repaired, so they do not count.
func lastError(journal, runningPID string) string {
	const systemdPID = "1"
	var lastPID string
	output := map[string][]string{}
	for line := range strings.Lines(journal) {
		var entry struct {
			PID     string `json:"_PID"`
			Message string `json:"MESSAGE"`
		}
		if json.Unmarshal([]byte(line), &entry) != nil {
			continue // A message with control characters is no JSON string.
		}
		message := strings.TrimPrefix(entry.Message, "<3>") // With SyslogLevelPrefix=no, an error keeps its priority.
		output[entry.PID] = append(output[entry.PID], message)
		if entry.PID != systemdPID && entry.PID != runningPID {
			lastPID = entry.PID
		}
	}
	lines := output[lastPID]
	first := slices.IndexFunc(lines, processError.MatchString)
	switch {
	case first < 0:
		return lastExit(output[systemdPID])
	case strings.HasPrefix(lines[first], ErrorPrefix): // This error can have several lines.
		text := strings.Join(lines[first:], "\n")
		return strings.TrimSpace(strings.NewReplacer(ErrorPrefix+" ", "", DoctorHint, "").Replace(text))
	}
	return lines[first]
}

// lastExit returns systemd's own account of the last exit, such as a kill for lack of memory.
func lastExit(lines []string) string {
	var exit, result string
	for _, line := range lines {
		switch {
		case strings.Contains(strings.ToLower(line), "main process exited"):
			exit = line
			result = ""
		case strings.Contains(line, "Failed with result"):
			result = line
		}
	}
	return strings.TrimSpace(exit + "\n" + result)
}
