package cluster

import (
	"fmt"
	"testing"

	"github.com/hashicorp/raft"

	"smppbridge/store"
)

// The store computes a command's result before committing the database transaction. For the
// store commands Accept, Report and Delivered, the caller gets the result at once. Callers of
// other commands read the store afterwards, so they must wait for the commit. commit_stream_test.go has
// the exception for Finish.
func TestCommandsThatWaitForTheCommit(t *testing.T) {
	tests := []struct {
		result store.Result
		waits  bool
	}{
		{&store.AcceptResult{}, false},
		{&store.ReportResult{}, false},
		{&store.DeliveredResult{}, false},
		{&store.BeginResult{}, true},
		{&store.FinishResult{}, true},
		{&store.FoundResult{}, true},
		{&store.CloseResult{}, true},
		{&store.ReplaceResult{}, true},
		{&store.BindResult{}, true},
		{&store.PolicyResult{}, true},
		{store.None{}, true},
	}
	for _, test := range tests {
		name := fmt.Sprintf("%T", test.result)
		q := newQueue(Config{}, nil)
		p := &proposal{encoded: []byte("a command"), done: make(chan struct{})}
		q.handed[&p.encoded[0]] = p
		waits := q.decided(&raft.Log{Data: p.encoded}, test.result)
		if waits != test.waits || p.told.Load() == test.waits {
			t.Errorf("%s: unexpected outcome: waits for the commit = %v, answered = %v", name, waits, p.told.Load())
		}
		if q.decided(&raft.Log{Data: []byte("a command")}, test.result) {
			t.Errorf("%s: decided = true for another node's entry, want false", name)
		}
	}
}
