package cluster

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
)

func TestNewLeaderThatCannotWrite(t *testing.T) {
	inProgress := raft.ErrLeadershipTransferInProgress
	for _, tt := range []struct {
		name         string
		answer       error         // Raft's answer to each write
		takes, lasts time.Duration // each answer, and the whole trouble
		transfer     error         // Raft's answer to a transfer in this term, if there was one
		warnings     int
		stops        bool
	}{
		{name: "a moment", answer: inProgress, lasts: time.Second / 2},
		{name: "the earlier transfer ends", answer: inProgress, lasts: 14 * time.Second, warnings: 2},
		{name: "it is stuck", answer: inProgress, lasts: 16 * time.Second, warnings: 2, stops: true},
		{name: "it blocks a drain too", answer: inProgress, lasts: 16 * time.Second, transfer: inProgress, warnings: 2, stops: true},
		{name: "the term's own transfer", answer: inProgress, lasts: 30 * time.Second, transfer: errNoElection, warnings: 3},
		{name: "a stalled process", answer: inProgress, takes: 20 * time.Second, lasts: 30 * time.Second, warnings: 2},
		{name: "a slow disk", answer: raft.ErrEnqueueTimeout, lasts: 30 * time.Second, warnings: 3},
	} {
		faketime.Run(t, tt.name, func(t *testing.T) {
			s := newTestNode(t, nil)
			s.start()
			r, began := s.node.lead.current(), time.Now()
			if tt.transfer != nil {
				r.transfers.Add(1)
				_ = countedTransfer{fakeFuture{err: tt.transfer}, r}.Error()
			}
			ready := s.node.retryStep(r, func(*leaderTerm) error {
				if time.Since(began) >= tt.lasts {
					return nil
				}
				time.Sleep(tt.takes)
				_, err := outcome(fakeFuture{err: tt.answer})
				return err
			})
			if stopped := errors.Is(errors.Join(s.faults()...), errTransferStuck); stopped != tt.stops || ready == tt.stops {
				t.Errorf("ready = %v, fatal errors = %v; want a stop: %v", ready, s.faults(), tt.stops)
			}
			if got := strings.Count(s.log.String(), "new leader not ready yet"); got != tt.warnings {
				t.Errorf("%d warnings, want %d", got, tt.warnings)
			}
		})
	}
}

func TestFailedTransferCountsInItsTerm(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		r := s.node.lead.current()
		err := s.node.beginTransfer(r, raft.Server{ID: "n2", Address: "127.0.0.1:1"}).Error()
		if err == nil || r.blockedByEarlierTransfer(raft.ErrLeadershipTransferInProgress) {
			t.Errorf("transfer = %v with a count of %d, want an error and 1", err, r.transfers.Load())
		}
	})
}
