package daemontest

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// Tests use these secrets, so that [Log.Check] finds them.
const (
	Password       = "pw-7Qx9z"
	SimSecret      = "sim-secret"
	CallbackSecret = "a-secret-of-callbacks"
	Code           = "471153"
)

// A Log records a node's log.
type Log struct {
	mu  sync.Mutex
	buf bytes.Buffer // guarded by mu
}

func (l *Log) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buf.Write(b)
}

func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buf.String()
}

// Tail returns the end of the log.
func (l *Log) Tail() string {
	s := l.String()
	return s[max(0, len(s)-2000):]
}

// Check fails the test if private data were logged. It does not print the data.
func (l *Log) Check(t testing.TB) {
	t.Helper()
	for i, line := range strings.Split(l.String(), "\n") {
		if IsPrivate(line) {
			t.Errorf("line %d of the log has a whole phone number, a secret or a message's text", i+1)
		}
	}
}

var wholeNumber = regexp.MustCompile(`^(86)?1[3-9]\d{9}$`)

// IsPrivate reports whether text has a whole phone number, a secret, or a word of the tests'
// messages. Code counts only as a whole word: it can be part of a duration, such as 1.2471153s.
func IsPrivate(text string) bool {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool {
		return (r < '0' || r > '9') && (r|0x20 < 'a' || r|0x20 > 'z') && r != '_'
	}) {
		if word == Code || len(word) >= 11 && wholeNumber.MatchString(word) {
			return true
		}
	}
	words := []string{"您的验证码", "private", "Grüße", Password, SimSecret, CallbackSecret}
	return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(text, w) })
}
