package refusallog

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

const (
	maxPending = 32 << 20 // bytes, enough for about 150,000 short replies
	// Lines without steps wait up to this size, so that traffic without replies causes no sync.
	maxIdle = 1 << 20
)

var errPendingFull = errors.New("too many replies wait for refused.db")

// Pending is the file in which the store's steps of replies wait for the Log, so that a commit never
// waits for SQLite. Each line is a store.ReplyBatch. The functions are those of Options.
type Pending struct {
	Path          string
	Hidden        func(phone string, at time.Time) bool
	TextRetention func(account string) time.Duration

	mu     sync.Mutex
	isIdle bool // the file is small, and has no steps; guarded by mu
}

// Append stores a batch of store.ReportReplies, and syncs it if it has steps. If a batch is lost, the Log reports a gap.
func (p *Pending) Append(b *store.ReplyBatch) error {
	line := p.encode(b)
	p.mu.Lock()
	defer p.mu.Unlock()
	f, err := os.OpenFile(p.Path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	size, _ := f.Seek(0, io.SeekEnd) // Seeking in an open file cannot fail.
	p.isIdle = p.isIdle && len(b.Steps) == 0 && size < maxIdle
	if size >= maxPending {
		return errPendingFull
	}
	if _, err := f.Write(line); err != nil || len(b.Steps) == 0 {
		return err
	}
	return errors.Join(f.Sync(), store.SyncDir(filepath.Dir(p.Path)))
}

// encode removes from b what must not be kept, and returns its line.
func (p *Pending) encode(b *store.ReplyBatch) []byte {
	b.Steps = slices.DeleteFunc(b.Steps, func(s store.ReplyStep) bool {
		return p.Hidden(provider.BareNumber(s.Phone), time.UnixMilli(s.QueuedAt))
	})
	for i := range b.Steps {
		s := &b.Steps[i]
		s.Text = Shorten(s.Text)
		isExpired := max(s.At-s.QueuedAt, 0) >= p.TextRetention(s.Account).Milliseconds()
		if isExpired && p.TextRetention(s.NextAccount) == 0 {
			s.Text = ""
		}
	}
	line, _ := json.Marshal(b)           // Encoding strings and numbers cannot fail.
	return append([]byte{'\n'}, line...) // The line before can be torn.
}

// drain passes the waiting lines to keep, and then deletes them. Unless wantsAll, it skips an idle file.
func (p *Pending) drain(wantsAll bool, keep func(lines []byte) error) error {
	taken := p.Path + ".taken"
	if err := drainFile(taken, keep); err != nil { // A crash or an error can have left it.
		return err
	}
	p.mu.Lock()
	if wantsAll || !p.isIdle {
		err := os.Rename(p.Path, taken)
		p.isIdle = err == nil || errors.Is(err, fs.ErrNotExist) // After another error, a search reports a gap.
	}
	p.mu.Unlock()
	return drainFile(taken, keep)
}

func drainFile(path string, keep func(lines []byte) error) error {
	lines, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := keep(lines); err != nil {
		return err
	}
	return os.Remove(path)
}
