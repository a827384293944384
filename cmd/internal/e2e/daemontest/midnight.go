package daemontest

import (
	"path"
	"sync"
	"testing"
	"time"
)

// longestTest is the time that a test with a node may need on a busy machine.
const longestTest = 2 * time.Minute

var begun sync.Map // the names of the running tests that have called AvoidMidnight

// AvoidMidnight waits for the next day if this day in China may end during the test. Quotas,
// searches and pages all begin anew at midnight, so call it wherever a test prepares a node.
// Only the first call of a test and its subtests waits: a later wait would cross midnight itself.
func AvoidMidnight(t testing.TB) {
	for name := t.Name(); name != "."; name = path.Dir(name) {
		if _, ok := begun.Load(name); ok {
			return
		}
	}
	begun.Store(t.Name(), true)
	t.Cleanup(func() { begun.Delete(t.Name()) })

	const day = 24 * time.Hour
	inChina := time.Now().Add(8 * time.Hour)
	if left := inChina.Truncate(day).Add(day).Sub(inChina); left < longestTest {
		time.Sleep(left + 2*time.Second)
	}
}
