package cluster

import (
	"errors"
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
)

func TestFailedTransferNeedsTimeAndProgress(t *testing.T) {
	for _, tt := range []struct {
		id      raft.ServerID
		after   time.Duration
		applied uint64
		allowed bool
	}{
		{"n3", 0, 1, true},
		{"n2", transferRetryDelay - time.Millisecond, 7, false},
		{"n2", transferRetryDelay, 7, true},
		{"n2", time.Hour, 6, false},
	} {
		faketime.Test(t, func(t *testing.T) {
			var failed failedTransfers
			failed.note("n2", 7)
			time.Sleep(tt.after)
			if err := failed.check(tt.id, tt.applied); (err == nil) != tt.allowed {
				t.Errorf("%+v: check = %v", tt, err)
			}
		})
	}
}

func TestTimeoutNowDoesNotWaitForTheTransport(t *testing.T) {
	t.Parallel()
	silent, err := raft.NewTCPTransport("127.0.0.1:0", nil, 1, time.Minute, io.Discard) // No Raft reads its requests.
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	tr := raftTransport{NetworkTransport: silent, electionTimeout: func() time.Duration { return time.Millisecond }}
	err = tr.TimeoutNow("n2", silent.LocalAddr(), &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{})
	if !errors.Is(err, errNoElection) {
		t.Errorf("TimeoutNow = %v, want %v", err, errNoElection)
	}
}
