package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/enroll"
	"smppbridge/cmd/smppctl/internal/setup"
	"smppbridge/cmd/smppctl/internal/setupcmd"
	"smppbridge/configs/shell"
)

// explainAfter is the shortest wait that needs an explanation.
const explainAfter = 5 * time.Second

// An event is news from one new machine.
type event struct {
	newNode
	conn     *enroll.Conn
	reply    enroll.Reply
	err      error
	otherKey bool // the machine answers, but not to its token
	// unreached means that the machine has not answered for some time. The field err is the cause.
	unreached bool
}

// transfer prints the tokens, and returns when all machines have written their files. If one fails
// its checks, the others lose their connections and write nothing.
func (a *clusterAdd) transfer(ctx context.Context, offers map[newNode]enroll.Offer) error {
	if len(offers) == 0 {
		return nil
	}
	talking, hangUp := context.WithCancel(context.WithoutCancel(ctx))
	defer hangUp()
	events := make(chan event, 4*len(offers)) // all that talk can send
	a.say("tokens")
	for _, n := range a.nodes {
		if offer, needed := offers[n]; needed {
			host, port, _ := net.SplitHostPort(n.addr)
			number, _ := strconv.Atoi(port) // withPort has checked it.
			token := enroll.NewToken(number)
			fmt.Fprintf(a.cmd.OutOrStdout(), "  %s  %s\n", host, token.Text())
			go talk(talking, n, token, offer, events) // ends with this function
		}
	}
	if a.within == time.Hour {
		a.say("waiting_hour")
	} else {
		a.say("waiting", a.within.String())
	}
	checking, cancel := context.WithTimeout(ctx, a.within)
	defer cancel()
	passed, err := a.collect(checking, offers, events, func(e event) { a.say("passed", e.id) })
	if err != nil {
		return a.fail("nothing_written", err)
	}
	cli.FinishAfterInterrupt(ctx) // The member must get the certificate that the others are writing.
	for _, e := range passed {
		_ = e.conn.Send(enroll.Commit{}) // A broken connection also fails in talk.
	}
	installing, cancel := context.WithTimeout(talking, setupcmd.InstallWithin)
	defer cancel()
	_, err = a.collect(installing, offers, events, func(e event) {
		if !e.reply.Started {
			a.say("start_there", e.id)
		}
	})
	if err != nil {
		return a.fail("repeat", err)
	}
	return nil
}

// talk dials a machine until it proves its token. It sends the offer, and reports the two replies.
func talk(ctx context.Context, n newNode, token enroll.Token, offer enroll.Offer, events chan<- event) {
	conn := dialMachine(ctx, n, token, events)
	if conn == nil {
		return
	}
	defer conn.Close()
	_ = conn.Send(offer) // A broken connection also fails below.
	for range 2 {
		e := event{newNode: n, conn: conn}
		e.err = conn.Receive(ctx, &e.reply)
		events <- e
	}
}

// dialMachine returns nil if ctx ends first. It reports another token once, and a long silence once.
func dialMachine(ctx context.Context, n newNode, token enroll.Token, events chan<- event) *enroll.Conn {
	var cause atomic.Pointer[error]
	cause.Store(&os.ErrDeadlineExceeded) // while the first dial hangs
	silence := time.AfterFunc(setupcmd.UnreachedAfter, func() { events <- event{newNode: n, unreached: true, err: *cause.Load()} })
	defer silence.Stop()
	for told := false; ; {
		conn, err := token.Dial(ctx, n.addr)
		if err == nil {
			return conn
		}
		cause.Store(&err)
		if errors.Is(err, enroll.ErrOtherKey) && !told {
			told = true
			silence.Stop()
			events <- event{newNode: n, otherKey: true}
		}
		if !state.Sleep(ctx, votePollInterval) {
			return nil
		}
	}
}

// collect waits for one good reply from each machine.
func (a *clusterAdd) collect(ctx context.Context, from map[newNode]enroll.Offer, events <-chan event, each func(event)) (good []event, err error) {
	for len(good) < len(from) {
		select {
		case <-ctx.Done():
			var missing []string
			for _, n := range a.nodes {
				if _, asked := from[n]; asked && !slices.ContainsFunc(good, func(e event) bool { return e.newNode == n }) {
					missing = append(missing, n.addr)
				}
			}
			return nil, a.fail("no_reply", strings.Join(missing, ", "))
		case e := <-events:
			switch {
			case e.otherKey:
				a.say("other_token", e.addr)
			case e.unreached:
				a.say("unreached", e.id, e.addr, e.err)
			case e.err != nil:
				return nil, a.fail("lost", e.id, e.err)
			case e.reply.Error != "":
				return nil, errors.Join(setupcmd.PrintChecks(a.cmd, e.reply.Findings, false), fmt.Errorf("%s: %s", e.id, e.reply.Error))
			default:
				good = append(good, e)
				each(e)
			}
		}
	}
	return good, nil
}

// restartMember restarts the node that ran alone, and waits until it has recorded its new address.
func (a *clusterAdd) restartMember(ctx context.Context) error {
	if !a.member.Service {
		a.say("restart", setupcmd.DaemonProgram()+" run --config "+shell.Quote(a.member.File))
	} else if err := setup.Systemctl(ctx, "restart"); err != nil {
		return fmt.Errorf("%w\n%s", err, cli.Translate(a.cmd, "cluster.see_log"))
	}
	return a.await(ctx, func() error {
		c, err := adminapi.GetCluster.Call(ctx, a.node, adminapi.Empty{}, nil)
		if err != nil {
			return a.fail("not_restarted")
		}
		return a.usesNewAddress(ctx, &c)
	})
}

// usesNewAddress returns nil if the member runs with the address and the certificate of a cluster.
func (a *clusterAdd) usesNewAddress(ctx context.Context, c *adminapi.Cluster) error {
	own, self := a.member.Node.Cluster, c.Member(c.Node)
	recorded := self != nil && self.Leader && self.Addr == cmp.Or(own.Advertise, own.Listen)
	if !recorded || !enroll.Answers(ctx, nodefiles.ReachableAddr(own.Listen), a.member.Shared) {
		return a.fail("not_restarted")
	}
	return nil
}

// joinAll waits until all new nodes run, and only then joins them. Otherwise the cluster could be
// left with two voters.
func (a *clusterAdd) joinAll(ctx context.Context) error {
	err := a.await(ctx, func() error {
		for _, n := range a.nodes {
			if !enroll.Answers(ctx, n.addr, a.member.Shared) {
				return a.fail("not_started", n.id, n.addr)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, n := range a.nodes {
		if err := a.join(ctx, n); err != nil {
			return err
		}
	}
	var last survey
	defer func() { cli.WarnOfTwoVoters(a.cmd, len(votersOf(&last.Cluster))) }()
	err = a.await(ctx, func() error {
		s, err := takeSurvey(ctx, a.node)
		if err != nil {
			return err
		}
		last = s
		return a.canJudge(&s)
	})
	if err != nil {
		return err
	}
	return a.judge(&last)
}

// join repeats the call until its outcome is known.
func (a *clusterAdd) join(ctx context.Context, n newNode) error {
	var refusal error
	err := a.await(ctx, func() error {
		_, err := adminapi.AddMember.Call(ctx, a.node, adminapi.MemberRequest{Node: n.id, Addr: n.addr}, nil)
		if adminapi.HasStatus(err, http.StatusConflict) {
			refusal = a.fail("repeat", err)
			return nil
		}
		return err
	})
	return cmp.Or(err, refusal)
}

// await calls done until it succeeds. It prints each lasting reason for the wait.
func (a *clusterAdd) await(ctx context.Context, done func() error) error {
	var reason error
	for printed, since := "", time.Now(); ; {
		err := done()
		if err == nil {
			return nil
		}
		if reason == nil || ctx.Err() == nil {
			reason = err
		}
		if reason.Error() != printed && time.Since(since) >= explainAfter {
			printed, since = reason.Error(), time.Now()
			a.say("still_waiting", reason)
		}
		if !state.Sleep(ctx, votePollInterval) {
			return a.fail("repeat", reason)
		}
	}
}
