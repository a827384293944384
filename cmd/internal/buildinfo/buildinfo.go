// Package buildinfo describes the running program: its version and its man pages.
package buildinfo

import (
	_ "embed"
	"runtime/debug"
	"strings"
)

//go:embed VERSION
var number string

// packaged is the result of Version in a package or an image. The linker sets it; see
// systemd/package/version.sh.
var packaged string

// Version returns the version number and, if it is known, the commit: "1.2.0 0123456789ab".
// The number ends with "+dirty" if the sources differed from the commit.
func Version() string {
	if packaged != "" {
		return packaged
	}
	version, commit := strings.TrimSpace(number), ""
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return version
	}
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = " " + s.Value[:min(len(s.Value), 12)]
		case s.Key == "vcs.modified" && s.Value == "true":
			version += "+dirty"
		}
	}
	return version + commit
}
