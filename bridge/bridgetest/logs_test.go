package bridgetest

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
	"testing"
)

// logs collects the log output of the bridge and the SMPP server under test.
type logs struct {
	mu  sync.Mutex
	buf bytes.Buffer // guarded by mu
}

func (l *logs) logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

func (l *logs) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buf.Write(b)
}

// String returns the log output.
func (l *logs) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buf.String()
}

// check fails the test if the log contains an SMS text, a password, or a phone number in any
// format. The failure message does not repeat the private data.
func (l *logs) check(t *testing.T) {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, line := range strings.Split(l.buf.String(), "\n") {
		bare := strings.NewReplacer(" ", "", "-", "", "+", "").Replace(line)
		if strings.Contains(bare, "13800138000") {
			t.Errorf("line %d of the log has a whole phone number", i+1)
		}
		for k, private := range []string{"hello", "您的验证码", "4711", rigPassword} {
			if strings.Contains(line, private) {
				t.Errorf("line %d of the log contains the private string with index %d", i+1, k)
			}
		}
	}
}
