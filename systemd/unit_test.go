// Package systemd_test checks the systemd unit file of smppbridged.
package systemd_test

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

const unitFile = "smppbridged.service"

// maxExposure is the highest acceptable score from `systemd-analyze security`. The scale runs
// from 0 (isolated) to 100.
const maxExposure = 15

// parseUnit returns the settings of the unit, by key. A key may be set several times.
func parseUnit(t *testing.T) map[string][]string {
	t.Helper()
	f, err := os.Open(unitFile)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	settings := make(map[string][]string)
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		line := strings.TrimSpace(lines.Text())
		if line == "" || strings.HasPrefix(line, "#") || strings.HasPrefix(line, "[") {
			continue
		}
		key, value, ok := strings.Cut(line, "=")
		if !ok {
			t.Fatalf("%s: line %q is not a setting", unitFile, line)
		}
		settings[key] = append(settings[key], value)
	}
	if err := lines.Err(); err != nil {
		t.Fatal(err)
	}
	return settings
}

func one(t *testing.T, settings map[string][]string, key string) string {
	t.Helper()
	if len(settings[key]) != 1 {
		t.Fatalf("%s is set %d times, want once", key, len(settings[key]))
	}
	return settings[key][0]
}

func seconds(t *testing.T, settings map[string][]string, key string) time.Duration {
	t.Helper()
	v := strings.NewReplacer("min", "m").Replace(one(t, settings, key))
	d, err := time.ParseDuration(v)
	if err != nil {
		t.Fatalf("%s=%s: %v", key, v, err)
	}
	return d
}

// The unit must use the same command line and paths as the manual, the example configuration
// and the daemon.
func TestUnitStartsWhatIsDocumented(t *testing.T) {
	s := parseUnit(t)
	want := map[string]string{
		"ExecStart":              "/usr/local/bin/smppbridged run --config /etc/smppbridge/smppbridged.yaml",
		"Type":                   "notify",
		"Restart":                "on-failure",
		"StateDirectory":         "smppbridge",
		"ConfigurationDirectory": "smppbridge",
		"UMask":                  "0077",
		"LimitCORE":              "0",
	}
	for key, value := range want {
		if got := one(t, s, key); got != value {
			t.Errorf("%s=%s, want %s", key, got, value)
		}
	}
	for _, name := range []string{"access_key", "callback_secret"} {
		if !slices.Contains(s["LoadCredential"], name+":/etc/smppbridge/"+name) {
			t.Errorf("credential %s is not loaded: %q", name, s["LoadCredential"])
		}
	}
}

// TestUnitLeavesTimeToDrain compares the unit's timeouts with drain_time in the example
// configuration.
func TestUnitLeavesTimeToDrain(t *testing.T) {
	s := parseUnit(t)
	example, err := os.ReadFile(filepath.Join("..", "configs", "smppbridged.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	m := regexp.MustCompile(`(?m)^drain_time: *(\S+)`).FindSubmatch(example)
	if m == nil {
		t.Fatal("the example configuration has no drain_time")
	}
	drain, err := time.ParseDuration(string(m[1]))
	if err != nil {
		t.Fatal(err)
	}
	// A shutdown can take this long in addition to drain_time. See StopBudget in
	// cmd/smppbridged/internal/node.
	const rest = 45 * time.Second
	if stop := seconds(t, s, "TimeoutStopSec"); stop < drain+rest {
		t.Errorf("TimeoutStopSec is %v, want at least drain_time %v plus %v", stop, drain, rest)
	}
	if codes := strings.Fields(one(t, s, "RestartPreventExitStatus")); !slices.Equal(codes, []string{"78", "65"}) {
		t.Errorf("RestartPreventExitStatus=%q, want 78 and 65 (exitUsage and exitData in cmd/smppbridged)", codes)
	}
	if dog := seconds(t, s, "WatchdogSec"); dog < 10*time.Second {
		t.Errorf("WatchdogSec = %v, want at least 10s, so that a slow disk does not trigger the watchdog", dog)
	}
}

func analyze(t *testing.T) string {
	t.Helper()
	tool, err := exec.LookPath("systemd-analyze")
	if err != nil {
		t.Skip("systemd-analyze is not installed (Debian package systemd)")
	}
	return tool
}

// installed writes a copy of the unit file and returns its path. The copy runs /bin/true,
// because `systemd-analyze verify` requires an existing program.
func installed(t *testing.T) string {
	t.Helper()
	b, err := os.ReadFile(unitFile)
	if err != nil {
		t.Fatal(err)
	}
	unit := strings.Replace(string(b), "ExecStart=/usr/local/bin/smppbridged", "ExecStart=/bin/true", 1)
	path := filepath.Join(t.TempDir(), unitFile)
	if err := os.WriteFile(path, []byte(unit), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestUnitVerifies(t *testing.T) {
	cmd := exec.Command(analyze(t), "verify", "--man=no", "--recursive-errors=no", installed(t))
	out, err := cmd.CombinedOutput()
	var complaints []string
	for _, line := range strings.Split(strings.TrimSpace(string(out)), "\n") {
		if strings.Contains(line, "smppbridged") {
			complaints = append(complaints, line)
		}
	}
	if err != nil || len(complaints) > 0 {
		t.Errorf("systemd-analyze verify: %v\n%s", err, out)
	}
}

func TestUnitIsHardened(t *testing.T) {
	cmd := exec.Command(analyze(t), "security", "--offline=true", "--no-pager",
		"--threshold="+strconv.Itoa(maxExposure), installed(t))
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("systemd-analyze security failed with threshold %d: %v\n%s", maxExposure, err, out)
	}
	m := regexp.MustCompile(`Overall exposure level[^:]*: *([0-9.]+)`).FindSubmatch(out)
	if m == nil {
		t.Fatalf("systemd-analyze security gave no exposure level:\n%s", out)
	}
	t.Logf("exposure level %s of 10", m[1])
}
