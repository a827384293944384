// Package unit tells how this machine's systemd runs the packaged service.
package unit

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"smppbridge/cmd/internal/host/runas"
)

// These are the first versions of systemd with a feature.
const (
	strictSince      = 232 // ProtectSystem=strict
	directoriesSince = 235 // StateDirectory and LogsDirectory
	credentialsSince = 247 // LoadCredential
	idMappingSince   = 257 // ID-mapped mounts for StateDirectory and LogsDirectory
)

// These are the folders of the shipped unit.
const (
	DataDir = "/var/lib/smppbridge"
	LogsDir = "/var/log/smppbridge"
)

// CollectedLogsDir is where the manual moves LogsDir, so that a log collector can read it.
const CollectedLogsDir = "/var/log/smppbridge-messages"

// DropInDir holds the local changes to the unit.
const DropInDir = "/etc/systemd/system/smppbridged.service.d"

// A Unit holds the settings of the service's unit and drop-ins.
type Unit struct {
	Program  string              // the path in ExecStart
	Systemd  int                 // its version; 0 without systemd
	settings map[string][]string // the words of each directive; nil after a reset
}

// HasSystemd reports whether systemd manages this machine.
func HasSystemd() bool {
	_, err := os.Stat("/run/systemd/system")
	return err == nil
}

// Installed asks systemctl for the unit. If a command fails, its part stays unknown.
func Installed() Unit {
	if !HasSystemd() {
		return Unit{}
	}
	return askSystemctl()
}

func askSystemctl() Unit {
	version, _ := exec.Command("systemctl", "--version").Output()
	text, _ := exec.Command("systemctl", "cat", "smppbridged.service").Output()
	if len(text) == 0 {
		text = readDropIns()
	}
	return Parse(string(version), string(text))
}

// readDropIns returns the local changes to a unit that systemctl does not show.
func readDropIns() (text []byte) {
	files, _ := filepath.Glob(filepath.Join(DropInDir, "*.conf")) // The pattern is valid.
	for _, file := range files {
		content, _ := os.ReadFile(file) // An unreadable file stays unknown.
		text = fmt.Appendln(text, string(content))
	}
	return text
}

// Is reports whether the service is "active" or "enabled".
func Is(state string) bool {
	return exec.Command("systemctl", "--quiet", "is-"+state, "smppbridged.service").Run() == nil
}

var execStart = regexp.MustCompile(`(?m)^ExecStart=("[^"]*"|\S*)`)

// Parse reads the output of "systemctl --version" and "systemctl cat".
func Parse(version, text string) Unit {
	u := Unit{settings: map[string][]string{}}
	_, _ = fmt.Sscanf(version, "systemd %d", &u.Systemd) // It stays 0 after an error.
	for _, start := range execStart.FindAllStringSubmatch(text, -1) {
		u.Program = strings.Trim(start[1], `"`)
	}
	for line := range strings.Lines(strings.NewReplacer("\\\n", " ", `"`, "").Replace(text)) {
		key, value, _ := strings.Cut(line, "=") // A comment gives a key that is never asked for.
		key = strings.TrimSpace(key)
		if words := strings.Fields(value); len(words) > 0 {
			u.settings[key] = append(u.settings[key], words...)
		} else {
			u.settings[key] = nil
		}
	}
	return u
}

// Value returns the value of a directive that has only one, or "".
func (u Unit) Value(key string) string {
	if words := u.settings[key]; len(words) > 0 {
		return words[len(words)-1]
	}
	return ""
}

// User returns the name of the service's user. For an unknown unit, it is that of the shipped one.
func (u Unit) User() string {
	if u.Program == "" {
		return cmp.Or(u.Value("User"), runas.ServiceUser)
	}
	return cmp.Or(u.Value("User"), "root")
}

// Words returns the values of directives that hold lists.
func (u Unit) Words(keys ...string) (words []string) {
	for _, key := range keys {
		words = append(words, u.settings[key]...)
	}
	return words
}

// ReadsOwnSecrets reports whether systemd is too old to pass secrets. The node then takes
// $CREDENTIALS_DIRECTORY for the folder of its configuration.
func (u Unit) ReadsOwnSecrets() bool {
	return u.Systemd != 0 && u.Systemd < credentialsSince && !u.setsCredentialsDirectory()
}

// setsCredentialsDirectory reports whether the operator has given the variable a value.
func (u Unit) setsCredentialsDirectory() bool {
	variables := u.Words("Environment")
	for _, file := range u.Words("EnvironmentFile") {
		content, _ := os.ReadFile(strings.TrimPrefix(file, "-")) // An unreadable file stays unknown.
		variables = slices.AppendSeq(variables, strings.Lines(string(content)))
	}
	return slices.ContainsFunc(variables, func(variable string) bool {
		return strings.HasPrefix(variable, "CREDENTIALS_DIRECTORY=")
	})
}

// MayGainAccess reports whether the node might start although its user cannot read a configured file now.
func (u Unit) MayGainAccess() bool {
	preparesFiles := len(u.Words("ExecStartPre")) > 0
	mayOpenFiles := func(capability string) bool { return !strings.EqualFold(capability, "CAP_NET_BIND_SERVICE") }
	hasCapabilities := slices.ContainsFunc(u.Words("AmbientCapabilities"), mayOpenFiles)
	runsAsRoot := strings.HasPrefix(u.Program, "+") || strings.HasPrefix(u.Program, "!")
	return preparesFiles || hasCapabilities || runsAsRoot || u.setsCredentialsDirectory()
}

// Omits reports whether the unit passes secrets, but none of that name.
func (u Unit) Omits(credential string) bool {
	passed := u.Words("LoadCredential", "LoadCredentialEncrypted", "SetCredential", "SetCredentialEncrypted", "ImportCredential")
	return u.Systemd >= credentialsSince && len(passed) > 0 && !slices.ContainsFunc(passed, func(word string) bool {
		name, _, _ := strings.Cut(word, ":")
		matches, _ := filepath.Match(name, credential)
		return matches || strings.HasPrefix(credential, name+"_") // The files of a folder get this prefix.
	})
}

// PassesOtherThan reports whether the credential with the file's name comes from another source.
func (u Unit) PassesOtherThan(file string) bool {
	passed := u.Words("LoadCredential", "LoadCredentialEncrypted", "SetCredentialEncrypted", "ImportCredential")
	return u.Systemd >= credentialsSince && slices.ContainsFunc(passed, func(word string) bool {
		name, source, _ := strings.Cut(word, ":")
		matches, _ := filepath.Match(name, filepath.Base(file))
		hasOtherSource := matches && source != file
		comesFromFolder := strings.HasPrefix(filepath.Base(file), name+"_") // The files of a folder get this prefix.
		return hasOtherSource || comesFromFolder
	})
}

// Hides reports whether the sandbox hides path from the service, or the place that it leads to.
func (u Unit) Hides(path string) bool { return u.hides(path) || u.hides(Resolve(path)) }

func (u Unit) hides(path string) bool {
	inHome := u.Value("ProtectHome") == "yes" && around(path, "/home", "/root") != ""
	inTemp := u.Value("PrivateTmp") == "yes" && around(path, "/tmp", "/var/tmp") != ""
	return (inHome || inTemp) && !u.lists(path, "BindPaths", "BindReadOnlyPaths")
}

// Protects reports whether the sandbox makes path read-only for the service.
func (u Unit) Protects(path string) bool {
	path = Resolve(path)
	level := u.Value("ProtectSystem")
	everything := level == "strict" && u.Systemd >= strictSince
	system := (level == "strict" || level == "full") && around(path, "/usr", "/etc") != ""
	writable := u.Managed(path) != "" || u.lists(path, "ReadWritePaths", "ReadWriteDirectories", "BindPaths")
	return (everything || system) && !writable
}

// lists reports whether one of the directives names path, or a folder around it.
func (u Unit) lists(path string, keys ...string) bool {
	return slices.ContainsFunc(u.Words(keys...), func(word string) bool {
		dirs := strings.Split(strings.TrimLeft(word, "-+"), ":")
		return around(path, append(dirs, Resolve(dirs[0]))...) != ""
	})
}

// around returns the first of the folders that is or contains path, or "".
func around(path string, dirs ...string) string {
	for _, dir := range dirs {
		if relative, err := filepath.Rel(dir, path); err == nil && filepath.IsLocal(relative) {
			return dir
		}
	}
	return ""
}
