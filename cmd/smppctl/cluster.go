package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
)

// newCluster is the commands about the nodes of a cluster.
func newCluster() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cluster",
		Short: "The nodes of a cluster",
		Long: `The nodes of a cluster. Any member may be asked for anything but what is about itself (leave): it passes on what only the
leader can do.`,
	}
	cmd.AddCommand(newClusterStatus(), newClusterJoin(), newClusterRemove(), newClusterTransfer(), newClusterLeave(), newClusterSnapshot(), newClusterCerts())
	return cmd
}

// How long changes of the cluster may take, and how often it is asked how far one is.
const (
	changeWithin = 45 * time.Second
	voteEvery    = 500 * time.Millisecond
)

// change has a member carry out a change.
func change(ctx context.Context, node adminapi.Client, path string, body, answer any) error {
	ctx, cancel := context.WithTimeout(ctx, changeWithin)
	defer cancel()
	return node.Post(ctx, path, body, answer)
}

// joinFlags are the flags of join.
type joinFlags struct {
	node   adminapi.Client
	noWait bool
	within time.Duration
}

func newClusterJoin() *cobra.Command {
	var f joinFlags
	cmd := &cobra.Command{
		Use:   "join NODE ADDR",
		Short: "Make a node that runs and waits a member",
		Long: `Make a node a member. It runs already, with bootstrap: false and without data; NODE is its node_id and ADDR its
cluster.advertise (or cluster.listen). It is sent all that the cluster has and gets a vote when it has caught up; this
command waits for that. Ctrl-C ends the waiting, not the joining.

A member that has moved is joined again, under its new address. This is refused while a node with its node_id runs at
the old address. A member that was emptied is joined again, too: until then it has no vote.`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error { return runJoin(cmd, f, args[0], args[1]) },
	}
	httpFlag(cmd, &f.node)
	cmd.Flags().BoolVar(&f.noWait, "no-wait", false, "do not wait until it has a vote")
	cmd.Flags().DurationVar(&f.within, "within", time.Hour, "how long to wait for that")
	return cmd
}

func runJoin(cmd *cobra.Command, f joinFlags, id, addr string) error {
	ctx, out := cmd.Context(), cmd.OutOrStdout()
	var answer struct{}
	if err := change(ctx, f.node, "/v1/cluster/join", adminapi.MemberRequest{Node: id, Addr: addr}, &answer); err != nil {
		return err
	}
	if f.noWait {
		fmt.Fprintf(out, "%s is a member; it gets a vote when it has caught up\n", id)
		return nil
	}
	fmt.Fprintf(out, "%s is a member and catches up\n", id)
	if err := awaitVote(ctx, f, id, out); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s has a vote\n", id)
	return nil
}

// awaitVote waits until a member votes, and tells how far behind it is. That the node asked does not answer for a moment is not an
// end: it may be restarted. A question that is under way when the time is over is waited for: its answer is what is told.
func awaitVote(ctx context.Context, f joinFlags, id string, out io.Writer) error {
	over, tick := time.NewTimer(f.within), time.NewTicker(voteEvery)
	defer over.Stop()
	defer tick.Stop()
	told := time.Now()
	for {
		var last error
		var c adminapi.Cluster
		switch err := f.node.Ask(ctx, http.MethodGet, "/v1/cluster", nil, &c); {
		case err != nil:
			last = err
		case c.Member(id) == nil:
			return fmt.Errorf("%s is not a member any more: somebody has removed it", id)
		case c.Member(id).Voter:
			return nil
		default:
			last = fmt.Errorf("it is %s behind", behind(&c, c.Member(id)))
		}
		if time.Since(told) > 10*time.Second {
			told = time.Now()
			fmt.Fprintf(out, "%s has no vote yet: %v\n", id, last)
		}
		select {
		case <-tick.C:
			continue
		case <-ctx.Done():
		case <-over.C:
		}
		return fmt.Errorf("%s has no vote yet: %w; it goes on: see `smppctl cluster status`", id, last)
	}
}

func newClusterRemove() *cobra.Command {
	var node adminapi.Client
	cmd := &cobra.Command{
		Use:   "remove NODE",
		Short: "Take a member out, dead or alive",
		Long: `Take a member out. A node that lives leaves in order by "cluster leave"; this is for one that is dead, or will not come
back. Its ESMEs' binds are void at once. Started again, it waits: empty its data_dir before it is joined again.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var answer struct{}
			err := change(cmd.Context(), node, "/v1/cluster/remove", adminapi.MemberRequest{Node: args[0]}, &answer)
			if err != nil {
				return err
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), args[0], "is no member any more")
			return err
		},
	}
	httpFlag(cmd, &node)
	return cmd
}

func newClusterTransfer() *cobra.Command {
	var node adminapi.Client
	cmd := &cobra.Command{
		Use:   "transfer [NODE]",
		Short: "Have another node lead: NODE, or the one that is most up to date",
		Args:  cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var to adminapi.MemberRequest
			if len(args) == 1 {
				to.Node = args[0]
			}
			var answer adminapi.Leader
			err := change(cmd.Context(), node, "/v1/cluster/transfer", to, &answer)
			if err != nil {
				return err
			}
			if answer.Leader == "" {
				answer.Leader = "another node"
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), answer.Leader, "leads")
			return err
		},
	}
	httpFlag(cmd, &node)
	return cmd
}

// leaveWithin bounds a node's leaving: it drains its sessions first.
const leaveWithin = 15 * time.Minute

func newClusterLeave() *cobra.Command {
	var node adminapi.Client
	cmd := &cobra.Command{
		Use:   "leave",
		Short: "Have the node asked drain its sessions, leave its cluster for good, and end",
		Long: `Have the node at --http hand over leadership, answer and unbind its ESMEs, leave its cluster, and end with exit code 0. To stop a
node for a while, stop it: a member that is away is waited for, and catches up. Empty data_dir before a node that
left is joined again. The node asks the leader first: if the others would have no majority, nothing changes.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), leaveWithin)
			defer cancel()
			var answer adminapi.Left
			if err := node.Post(ctx, "/v1/cluster/leave", struct{}{}, &answer); err != nil {
				return err
			}
			_, err := fmt.Fprintln(cmd.OutOrStdout(), answer.Left, "has left")
			return err
		},
	}
	httpFlag(cmd, &node)
	return cmd
}
