package unit

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

func TestKeepsRestarting(t *testing.T) {
	// running returns the properties of a process that started at second 1000.
	running := func(restarts, lastRunEnded int) string {
		const format = "ActiveState=active NRestarts=%d ActiveExitTimestampMonotonic=%d000000 " +
			"ExecMainStartTimestampMonotonic=1000000000 ActiveEnterTimestampMonotonic=1001000000"
		return fmt.Sprintf(format, restarts, lastRunEnded)
	}
	for _, tt := range []struct {
		name, properties string
		now              time.Duration
		want             bool
	}{
		{"unknown", "", 0, false},
		{"between two starts, without a count", "ActiveState=activating SubState=auto-restart", 0, true},
		{"between two starts, from 254 on", "ActiveState=activating SubState=auto-restart-queued", 0, true},
		{"a slow start after one crash", "ActiveState=activating SubState=start NRestarts=1", 0, false},
		{"slow starts that fail", "ActiveState=activating SubState=start NRestarts=3", 0, true},
		{"stopped by hand", running(9, 998) + " ActiveState=inactive", 1005 * time.Second, false},
		{"dies soon after each start", running(3, 998), 1005 * time.Second, true},
		{"two crashes", running(2, 998), 1005 * time.Second, false},
		{"stable again", running(9, 998), 1100 * time.Second, false},
		{"repaired after failed starts", running(9, 900), 1005 * time.Second, false},
		{"first run, soon after the boot", "ActiveState=active NRestarts=3 ExecMainStartTimestampMonotonic=9000000", 10 * time.Second, false},
	} {
		p := parseProperties(strings.ReplaceAll(tt.properties, " ", "\n"))
		if got := p.keepsRestarting(tt.now); got != tt.want {
			t.Errorf("%s: got %t, want %t", tt.name, got, tt.want)
		}
	}
}

// journalOf turns lines like "PID MESSAGE" into the output of journalctl.
func journalOf(lines ...string) (journal string) {
	for _, line := range lines {
		pid, message, _ := strings.Cut(line, " ")
		journal += fmt.Sprintf("{\"_PID\":%q,\"MESSAGE\":%q}\n", pid, message)
	}
	return journal
}

func TestLastError(t *testing.T) {
	const (
		exited   = "smppbridged.service: Main process exited, code=exited, status=1/FAILURE"
		killed   = "smppbridged.service: Main process exited, code=killed, status=9/KILL"
		noMemory = "smppbridged.service: Failed with result 'oom-kill'."
		busy     = "smppbridged.service: Failed to set up special execution directory in /var/lib: Device or resource busy"
		info     = `{"level":"INFO","msg":"starting"}`
	)
	for _, tt := range []struct{ name, journal, want string }{
		{"no journal", "-- No entries --\n", ""},
		{"the newest error", journalOf("7 smppbridged: old", "1 "+exited, "8 "+info, "8 smppbridged: new", "1 "+exited), "new"},
		{"systemd logs first", journalOf("1 "+exited, "8 smppbridged: late"), "late"},
		{"several lines", journalOf("8 smppbridged: a", "8 b", "8 "+DoctorHint), "a\nb"},
		{"SyslogLevelPrefix=no", journalOf("8 <3>smppbridged: a", "8 <3>b", "8 <3>"+DoctorHint, "1 "+exited), "a\nb"},
		{"the next process runs", journalOf("8 smppbridged: a", "1 "+exited, "9 "+info), "a"},
		{"a panic", journalOf("8 panic: bad page", "8 goroutine 1 [running]:"), "panic: bad page"},
		{"before the program", journalOf("8 "+busy, "8 smppbridged.service: Failed at step STATE_DIRECTORY", "1 "+exited), busy},
		{"a kill after a repaired error", journalOf("7 smppbridged: old", "1 "+exited, "8 "+info, "1 "+killed, "1 "+noMemory), killed + "\n" + noMemory},
		{"an earlier result", journalOf("1 "+killed, "1 "+noMemory, "1 "+exited), exited},
		{"control characters", journalOf("8 smppbridged: a") + `{"_PID":"8","MESSAGE":[27,99]}`, "a"},
	} {
		if got := lastError(tt.journal, "9"); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestStateWaitsForTheEndOfAStart(t *testing.T) {
	dir := prepared(t, `
cat >systemctl <<END
#!/bin/sh
if [ -e "$PWD/asked" ]; then echo ActiveState=failed; else echo SubState=start; fi
: >"$PWD/asked"
END
cat >journalctl <<END
#!/bin/sh
echo '{"_PID":"8","MESSAGE":"smppbridged: no key"}'
END
chmod +x systemctl journalctl`)
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	if got, want := askState(), (State{Failed: true, LastError: "no key"}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestOnlyAnActiveServiceIsReportedAsNotEnabled(t *testing.T) {
	dir := prepared(t, `printf '#!/bin/sh\ncase $TRUE in *$2*) ;; *) exit 1 ;; esac\n' >systemctl; chmod +x systemctl`)
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	for states, want := range map[string]bool{"is-active": true, "is-active is-enabled": false, "is-enabled": false, "": false} {
		t.Setenv("TRUE", states)
		if got := askState().NotEnabled; got != want {
			t.Errorf("%q: got %t, want %t", states, got, want)
		}
	}
}
