// Package shell quotes the arguments of commands that a reader may copy, or that a shell runs.
package shell

import (
	"regexp"
	"strings"
)

var plainWord = regexp.MustCompile(`^[\pL\pN_.:+@/=-]+$`)

// Quote returns s as one word of a POSIX shell. It adds quotes only if they are necessary.
func Quote(s string) string {
	if plainWord.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
