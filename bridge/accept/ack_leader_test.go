package accept

import (
	"testing"
	"time"

	"smppbridge/store"
)

func TestOneRequestHasTheFirst4096OverdueMessages(t *testing.T) {
	now := time.Now()
	a := &acks{waiting: []waiter{{number: 1, answerBy: now.Add(-999 * time.Millisecond)}}}
	for n := range store.Number(5000) {
		a.waiting = append(a.waiting, waiter{number: n + 2, answerBy: now.Add(-time.Second)})
	}
	if got := a.overdue(now); len(got) != 4096 || got[0] != 2 {
		t.Errorf("got %d messages, starting with %v; want 4096, starting with message 2", len(got), got[:min(1, len(got))])
	}
}
