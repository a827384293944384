package cluster

import (
	"context"
	"errors"
	"testing"

	"smppbridge/cluster/testdata/faketime"
)

// A new leader does not know the outcome of the old leader's unfinished API calls. The command
// store.Lead marks these API calls as uncertain. The method Node.Lead must first commit that
// command, and only then run the callback.
func TestLeadCommitsLeadBeforeWork(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		before, _ := s.store.Applied()
		ctx, cancel := context.WithCancel(context.Background())
		worked := make(chan uint64, 1)
		ended := make(chan error, 1)
		go func() {
			ended <- s.node.Lead(ctx, func(ctx context.Context) error {
				index, _ := s.store.Applied()
				worked <- index
				<-ctx.Done()
				return ctx.Err()
			})
		}()
		if index := <-worked; index <= before {
			t.Errorf("the callback started at applied index %d, want more than %d (after the command store.Lead)", index, before)
		}
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("Lead: %v", err)
		}
	})
}

func TestLeadReturnsWorksError(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		broken := errors.New("broken")
		err := s.node.Lead(context.Background(), func(context.Context) error { return broken })
		if !errors.Is(err, broken) {
			t.Errorf("Lead: %v, want %v", err, broken)
		}
	})
}

func TestLeadEndsWithTheNode(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		began := make(chan struct{})
		ended := make(chan error, 1)
		go func() {
			ended <- s.node.Lead(context.Background(), func(ctx context.Context) error {
				close(began)
				<-ctx.Done()
				return nil
			})
		}()
		<-began
		s.stop()
		if err := <-ended; err != nil {
			t.Errorf("Lead: %v", err)
		}
	})
}

// Losing and regaining leadership starts a new term, even if no caller has observed the loss.
func TestTermsAreSeenOneByOne(t *testing.T) {
	l := newLeadership()
	if l.current() != nil {
		t.Fatal("a term exists before the first election")
	}
	first := l.set(true)
	close(first.ready)
	if got := l.wait(context.Background(), nil); got != first {
		t.Error("wait did not return the term")
	}
	l.set(false)
	second := l.set(true)
	select {
	case <-first.ended:
	default:
		t.Error("the first term has not ended")
	}
	if second == first || l.current() != second || l.count() != 2 {
		t.Error("the second election did not start a new term")
	}
	third := l.set(true) // elected again without a reported loss of leadership
	select {
	case <-second.ended:
	default:
		t.Error("the second term has not ended")
	}
	stop := make(chan struct{})
	close(stop)
	if got := l.wait(context.Background(), stop); got != nil {
		t.Errorf("wait = %v, want nil because the current term %v is not ready", got, third)
	}
}
