package cli

import (
	"fmt"
	"io"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/wording/terminal"
)

// escapeOutput escapes control characters in all output of cmd. The output contains untrusted
// text, which could otherwise send escape sequences to the terminal.
func escapeOutput(cmd *cobra.Command, _ []string) {
	cmd.SetOut(&EscapingWriter{Out: cmd.OutOrStdout()})
	cmd.SetErr(&EscapingWriter{Out: cmd.ErrOrStderr()})
}

// An EscapingWriter escapes all control characters except line feeds and tabs.
type EscapingWriter struct {
	Out     io.Writer
	partial string // incomplete UTF-8 sequence from the previous Write
}

func (w *EscapingWriter) Write(p []byte) (int, error) {
	rest, escaped := terminal.DecodePaths(w.Out, w.partial+string(p)), make([]byte, 0, len(p))
	for utf8.FullRuneInString(rest) {
		if rest[0] == '\n' || rest[0] == '\t' {
			escaped, rest = append(escaped, rest[0]), rest[1:]
		} else {
			escaped, rest = escapeFirst(escaped, rest)
		}
	}
	w.partial = rest
	if _, err := w.Out.Write(escaped); err != nil {
		return 0, err
	}
	return len(p), nil
}

// EscapeControls escapes all control characters, including line feeds and tabs.
func EscapeControls(s string) string {
	escaped := make([]byte, 0, len(s))
	for s != "" {
		escaped, s = escapeFirst(escaped, s)
	}
	return string(escaped)
}

// escapeFirst appends the first character of s to b, and returns the rest of s. It writes a
// control character as \uXXXX, which is also a valid escape in JSON and YAML strings.
func escapeFirst(b []byte, s string) (_ []byte, rest string) {
	r, size := utf8.DecodeRuneInString(s)
	switch {
	case r == utf8.RuneError && size == 1:
		b = fmt.Appendf(b, `\x%02x`, s[0])
	case unicode.IsControl(r), r > unicode.MaxASCII && unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp):
		b = fmt.Appendf(b, `\u%04x`, r)
	default:
		b = append(b, s[:size]...)
	}
	return b, s[size:]
}
