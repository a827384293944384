package cluster

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"smppbridge/store"
)

// childDir is the name of an environment variable. If the variable is set to a data directory,
// the test binary runs a node there. That node proposes messages until it is killed.
const childDir = "SMPPBRIDGE_CLUSTER_TEST_CHILD"

// killRounds is the number of times that the test kills the node. Early rounds are more likely
// to kill it during startup.
const killRounds = 36

// child runs a node in dir and proposes messages from two goroutines. It reads the first
// sequence number from its input, and prints each acknowledged sequence number.
func child(dir string, in io.Reader, out io.Writer) int {
	if err := runChild(dir, in, out); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

func runChild(dir string, in io.Reader, out io.Writer) error {
	line, err := bufio.NewReader(in).ReadString('\n')
	if err != nil {
		return err
	}
	first, err := strconv.ParseUint(strings.TrimSpace(line), 10, 64)
	if err != nil {
		return err
	}
	fatal := make(chan error, 1)
	st, err := store.Open(filepath.Join(dir, "state.db"), store.Options{ClusterID: "test", MmapSize: 1 << 24})
	if err != nil {
		return err
	}
	n, err := Start(Config{
		NodeID: "n1", Dir: filepath.Join(dir, "raft"), Addr: "127.0.0.1:0", Bootstrap: true,
		// The log is small, so that some kills interrupt the deletion of old entries.
		SegmentBytes: 64 << 10, MaxLogBytes: 256 << 10,
		Fatal: func(err error) { fatal <- err },
	}, st)
	if err != nil {
		return err
	}
	acked := make(chan uint64)
	for lane := range uint64(2) {
		go func() {
			for seq := first + lane; ; seq += 2 {
				for !lanePropose(n, seq, fatal) {
				}
				acked <- seq
			}
		}()
	}
	for {
		select {
		case seq := <-acked:
			if _, err := fmt.Fprintln(out, seq); err != nil {
				return err
			}
		case err := <-fatal:
			return err
		}
	}
}

// lanePropose proposes message seq and reports whether it was acknowledged.
func lanePropose(n *Node, seq uint64, fatal chan<- error) bool {
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	_, err := propose(ctx, n, seq, paddedText(seq))
	if err != nil && !errors.Is(err, ErrNotLeader) {
		select {
		case fatal <- err:
		default:
		}
	}
	return err == nil
}

// The test repeatedly kills a node with SIGKILL at a random moment. After each kill, every
// acknowledged message must be stored exactly once. The test then retries the unacknowledged
// messages, which must create no duplicates.
func TestKilledNodeLosesNothingAccepted(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	rnd := rand.New(rand.NewPCG(seed, 1))
	s := newTestNode(t, func(c *Config) { c.SegmentBytes, c.MaxLogBytes = 64<<10, 256<<10 })
	next := uint64(1)
	acked := make(map[uint64]bool)
	for round := range killRounds {
		after := time.Duration(rnd.IntN(2000)) * time.Microsecond
		last := killOnce(t, s.dir, killPlan{first: next, acks: rnd.IntN(4 + 4*round), after: after}, acked)
		s.start()
		// Read the store without calling Sync first. A node that reports ready must already be
		// up to date.
		found := count(t, s.store)
		for seq := range acked {
			if found[paddedText(seq)] != 1 {
				t.Errorf("after the restart, acknowledged message %d is stored %d times, want once", seq, found[paddedText(seq)])
			}
		}
		for seq := next; seq <= last; seq++ { // retry the commands with unknown outcomes
			if !acked[seq] {
				s.accept(seq, paddedText(seq))
				acked[seq] = true
			}
		}
		checkAll(t, s, last)
		next = last + 1
		s.stop()
		if t.Failed() {
			t.Fatalf("failed in round %d", round)
		}
	}
	if len(s.faults()) > 0 {
		t.Errorf("fatal errors: %v", s.faults())
	}
	t.Logf("%d messages acknowledged over %d kills", next-1, killRounds)
}

// paddedText makes messages of different lengths, so that log segments end at different places.
func paddedText(seq uint64) string {
	return text(seq) + strings.Repeat(" and its padding", int(seq%40))
}

// A killPlan describes one run of the child process. The child starts at sequence number
// "first". The test waits for "acks" acknowledgements, and kills the child when the delay
// "after" has passed.
type killPlan struct {
	first uint64
	acks  int
	after time.Duration
}

// killOnce runs a child process and kills it. It returns the highest sequence number that the
// child may have proposed.
func killOnce(t *testing.T, dir string, how killPlan, acked map[uint64]bool) uint64 {
	t.Helper()
	cmd := exec.Command(os.Args[0], "-test.run=^$")
	cmd.Env = append(os.Environ(), childDir+"="+dir)
	cmd.Stdin = strings.NewReader(fmt.Sprintln(how.first))
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var kill *time.Timer
	scheduleKill := func() { kill = time.AfterFunc(how.after, func() { _ = cmd.Process.Kill() }) }
	if how.acks == 0 {
		// This run kills the child during startup. Lengthen the random delay to cover more of
		// the startup.
		how.after *= 20
		scheduleKill()
	}
	last := how.first - 1
	got := 0
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		seq, err := strconv.ParseUint(lines.Text(), 10, 64)
		if err != nil {
			break // the kill has truncated this line
		}
		acked[seq] = true
		last = max(last, seq)
		if got++; got == how.acks {
			scheduleKill()
		}
	}
	err = cmd.Wait()
	if kill == nil || kill.Stop() {
		t.Fatalf("the child exited before it was killed: %v\n%s", err, stderr.String())
	}
	// The child may have proposed up to 4 messages that it has not printed. Each of its two
	// goroutines can have one unprinted acknowledgement and one pending proposal.
	return last + 4
}

// checkAll verifies that the store has exactly one message for each sequence number in [1,
// last], and no other messages.
func checkAll(t *testing.T, s *testNode, last uint64) {
	t.Helper()
	found := count(t, s.store)
	sum := 0
	for seq := uint64(1); seq <= last; seq++ {
		if got := found[paddedText(seq)]; got != 1 {
			t.Errorf("the message with sequence number %d is stored %d times, want once", seq, got)
		}
	}
	for _, n := range found {
		sum += n
	}
	if sum != int(last) {
		t.Errorf("the store has %d messages, want %d", sum, last)
	}
}
