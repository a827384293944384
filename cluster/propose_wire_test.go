package cluster

import (
	"bytes"
	"context"
	"errors"
	"testing"

	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// When the leader refuses a forwarded command, it sends a numeric reason code. These codes must
// not change, because nodes of different versions exchange them.
func TestRefusalsKeepTheirNumbers(t *testing.T) {
	for code, reason := range []error{1: ErrNotLeader, 2: ErrBacklog, 3: ErrDiskFull, 4: ErrTooLarge, 5: ErrVersion, 6: store.ErrFull} {
		if reason == nil {
			continue
		}
		if got := encodeOutcome(nil, notProposed(reason)); !bytes.HasPrefix(got, []byte{outcomeRefused, byte(code)}) {
			t.Errorf("encoding of %v = % x, want reason code %d", reason, got[:2], code)
		}
	}
	for got, want := range map[byte]byte{outcomeResult: 0, outcomeUnknown: 1, outcomeRefused: 2} {
		if got != want {
			t.Errorf("outcome code = %d, want %d", got, want)
		}
	}
}

// Some commands may be proposed only by the leader. The leader must refuse such a command if
// another node forwards it.
func TestLeaderRefusesForwardedLeaderOnlyCommands(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		everyones := []store.Command{
			&store.Accept{}, &store.Finish{}, &store.Report{}, &store.Close{}, &store.Delivered{}, &store.NodeUp{}, &store.BindOpen{},
			&store.BindClose{}, &store.PutPolicy{}, &store.Purge{}, &store.Found{}, &store.Replace{},
		}
		leaders := []store.Command{
			&store.Begin{}, &store.Lead{}, &store.Genesis{}, &store.NodeDown{}, &store.Raise{}, &store.Mark{}, &store.Verify{},
		}
		s := newTestNode(t, nil)
		s.start()
		eventually(t, "the cluster to reach the latest version", func() bool { return s.store.ClusterVersion() == store.Version })
		for _, cmd := range everyones {
			if leaderOnly(cmd) {
				t.Errorf("%T should not be leader-only", cmd)
			}
		}
		for _, cmd := range leaders {
			if !leaderOnly(cmd) {
				t.Errorf("%T should be leader-only", cmd)
			}
			last := s.node.raft.LastIndex()
			answer, err := s.node.answerPropose(context.Background(), "n2", store.Encode(0, cmd))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := decodeOutcome(answer); !errors.Is(err, store.ErrNotProposed) {
				t.Errorf("error for a forwarded %T = %v, want ErrNotProposed", cmd, err)
			}
			if got := s.node.raft.LastIndex(); got != last {
				t.Errorf("a forwarded %T entered the log", cmd)
			}
		}
	})
}

// Node.Remove repeats its request if the outcome is unknown. On a retry, the answer "no such
// member" counts as success, because the first attempt may have worked. On the first attempt,
// that answer is an error.
func TestRetriedRemoveSucceeds(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		tests := []struct {
			name    string
			answers []byte
			ok      bool
			refused bool
		}{
			{"done", []byte{changeDone}, true, false},
			{"no member", []byte{changeAbsent}, false, true},
			{"refused", []byte{changeRefused}, false, true},
			{"unknown, then done", []byte{changeAgain, changeDone}, true, false},
			{"unknown, then no member", []byte{changeAgain, changeAbsent}, true, false},
			{"unknown, then refused", []byte{changeAgain, changeRefused}, false, true},
		}
		s := newTestNode(t, nil)
		s.start()
		for _, test := range tests {
			left := test.answers
			s.node.Answer(subjectMembers, func(context.Context, string, []byte) ([]byte, error) {
				answer := appendField(left[:1:1], "because")
				left = left[1:]
				return answer, nil
			})
			err := s.node.Remove(context.Background(), "n2")
			if (err == nil) != test.ok || errors.Is(err, ErrRefused) != test.refused || len(left) > 0 {
				t.Errorf("%s: unexpected outcome: Remove = %v, unused answers = %d", test.name, err, len(left))
			}
		}
	})
}

// A follower forwards commands to a leader whose disk is full. The leader refuses an Accept
// command, which adds new messages. It still applies a Finish command, which records the
// results of API calls.
func TestFullDiskOfTheLeader(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		for _, test := range []struct {
			cmd  store.Command
			full bool
		}{{acceptCommand(1, "one"), true}, {&store.Finish{}, false}} {
			err := s.withFullDisk(func() error {
				answer, err := s.node.answerPropose(context.Background(), "n2", store.Encode(0, test.cmd))
				if err != nil {
					t.Fatal(err)
				}
				_, err = decodeOutcome(answer)
				return err
			})
			if errors.Is(err, ErrDiskFull) != test.full || errors.Is(err, store.ErrNotProposed) != test.full || (err == nil) == test.full {
				t.Errorf("error for %T = %v (ErrDiskFull expected: %t)", test.cmd, err, test.full)
			}
		}
	})
}

// FuzzOutcome checks that decodeOutcome returns either a result or an error for every input.
func FuzzOutcome(f *testing.F) {
	f.Add(encodeOutcome(nil, notProposed(ErrBacklog)))
	f.Add(encodeOutcome(nil, errors.New("unknown")))
	f.Add(encodeOutcome(&store.AcceptResult{}, nil))
	f.Fuzz(func(t *testing.T, in []byte) {
		if res, err := decodeOutcome(in); err == nil && res == nil {
			t.Errorf("decodeOutcome(%q) = nil, nil; want a result or an error", in)
		}
	})
}
