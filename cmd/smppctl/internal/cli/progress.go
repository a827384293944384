package cli

import (
	"io"
	"time"

	"github.com/spf13/cobra"
)

const progressInterval = 3 * time.Second

// A Progress shows on a terminal how much of a long download has arrived.
type Progress struct {
	cmd   *cobra.Command
	name  string
	bytes int64
	shown time.Time
}

// NewProgress returns the progress of the downloads to a file or folder.
func NewProgress(cmd *cobra.Command, name string) *Progress {
	return &Progress{cmd: cmd, name: name, shown: time.Now()}
}

// Of returns a reader whose bytes count as progress.
func (p *Progress) Of(body io.ReadCloser) io.ReadCloser {
	if !IsTerminal(p.cmd.ErrOrStderr()) {
		return body
	}
	return struct {
		io.Reader
		io.Closer
	}{io.TeeReader(body, p), body}
}

// Write counts the bytes.
func (p *Progress) Write(b []byte) (int, error) {
	p.bytes += int64(len(b))
	if time.Since(p.shown) >= progressInterval {
		p.shown = time.Now()
		words := TerminalLanguage(p.cmd)
		p.cmd.PrintErrln(words.Sprintf("%s: %d MiB so far", p.name, p.bytes>>20))
	}
	return len(b), nil
}
