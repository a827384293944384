package systemd_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

const oldestSystemd = 219

// oldValues has the values that the oldest systemd takes, for the directives that got more later.
var oldValues = map[string]string{
	"Type":          `simple|forking|oneshot|notify`,
	"NotifyAccess":  `main|all`,
	"ExecStart":     `-?/.*`,
	"ExecReload":    `-?/.*`,
	"ProtectSystem": `yes|full`,
	"ProtectHome":   `yes|read-only`,
	"PrivateTmp":    `yes`,
	// systemd ignores a name that it does not know. In an allow list, that forbids calls.
	"SystemCallFilter":         `~[^:]*`,
	"SystemCallErrorNumber":    `E[A-Z]+`,
	"RestartPreventExitStatus": `[0-9 ]+`,
	"LimitNOFILE":              `[0-9]+`,
}

// hardening matches the directives that only take something from the service. PrivateUsers is not
// among them: it stops the service where user namespaces are off.
var hardening = regexp.MustCompile(`^(Protect|Restrict|Lock|MemoryDeny|RemoveIPC|KeyringMode|AmbientCapabilities=$|ReadWritePaths=-)`)

// bySetup has the line of setup.sh that does a newer directive's work.
var bySetup = map[string]string{
	"DynamicUser":            "useradd ",
	"StateDirectory":         "make_folder $data 0700",
	"LogsDirectory":          "make_folder $logs 0750",
	"ConfigurationDirectory": "install -d $etc",
	"LoadCredential":         "if systemd_before 247",
	"SetCredential":          "if systemd_before 247",
}

func TestServiceNeedsNothingThatTheOldestSystemdLacks(t *testing.T) {
	since, setup := firstVersions(t), read(t, "package/setup.sh")
	for _, line := range ourDirectives(t) {
		key, value, _ := strings.Cut(line, "=")
		substitute := bySetup[strings.TrimSuffix(key, "Mode")]
		switch version := max(since[key], since[line]); {
		case version == 0:
			t.Errorf("%s: add its first version to test_directives.txt", line)
		case version == oldestSystemd:
			if old := oldValues[key]; old != "" && !regexp.MustCompile("^("+old+")$").MatchString(value) {
				t.Errorf("%s: systemd %d takes only %s", line, version, old)
			}
		case hardening.MatchString(line):
		case substitute == "" || !strings.Contains(setup, substitute):
			t.Errorf("%s needs systemd %d, and setup does not do its work", line, version)
		}
	}
}

func firstVersions(t *testing.T) map[string]int {
	since := map[string]int{}
	for line := range strings.Lines(read(t, "package/test_directives.txt")) {
		words := strings.Fields(line)
		if version, err := strconv.Atoi(words[0]); err == nil {
			for _, directive := range words[1:] {
				since[directive] = version
			}
		}
	}
	return since
}

// ourDirectives returns the lines of the unit, and of the drop-ins of smppctl and the manual.
func ourDirectives(t *testing.T) []string {
	text := read(t, unitFile)
	dropIn := regexp.MustCompile(`\[Service\]\n(.+=.*\n)+`)
	for _, pattern := range []string{"../cmd/smppctl/internal/setup/*.go", "../cmd/manual/en/*.md"} {
		files, _ := filepath.Glob(pattern)
		before := len(text)
		for _, file := range files {
			text += strings.Join(dropIn.FindAllString(read(t, file), -1), "")
		}
		if len(text) == before {
			t.Errorf("%s has no drop-in", pattern)
		}
	}
	return regexp.MustCompile(`(?m)^\w+=.*`).FindAllString(text, -1)
}

func read(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
