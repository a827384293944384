package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/store/journal"
)

// statusDetailsTimeout is the timeout of the requests for pauses, routes and message counts.
// These requests can block while the cluster has no leader.
const statusDetailsTimeout = 5 * time.Second

func newStatus() *cobra.Command {
	var node adminapi.Client
	var style styleFlags
	var ready bool
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Summarize the node, the cluster, the backlog and today's messages",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if ready {
				return printReady(cmd, node, style.json)
			}
			if !style.wantsText(cmd) {
				return show(cmd, showFlags{node, true}, adminapi.GetStatus, nil, nil)
			}
			if err := printStatus(cmd.Context(), cmd.OutOrStdout(), node, terminalLanguage(cmd)); err != nil {
				return err
			}
			warnOfSeriousProblems(cmd, node)
			return nil
		},
	}
	httpFlag(cmd, &node)
	style.add(cmd)
	cmd.Flags().BoolVar(&ready, "ready", false, "only ask /readyz: exit with 0 if the node accepts messages, and otherwise with 1")
	return terminalLangFlag(cmd)
}

// printReady fails unless the node accepts messages. It needs no login.
func printReady(cmd *cobra.Command, node adminapi.Client, asJSON bool) error {
	return show(cmd, showFlags{node, asJSON}, adminapi.GetReady, func(out io.Writer, h *adminapi.Health) error {
		_, err := fmt.Fprintln(out, h.Status)
		return err
	}, nil)
}

// printStatus prints a ten-line summary of the node and the cluster. Three of the lines need a
// request of their own. If such a request fails, its line shows the error.
func printStatus(ctx context.Context, out io.Writer, node adminapi.Client, words *wording.Language) error {
	node.Language = words.Code
	s, err := adminapi.GetStatus.Call(ctx, node, adminapi.Empty{}, nil)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, statusDetailsTimeout)
	defer cancel()
	var pauses, routes, today string
	var requests sync.WaitGroup
	requests.Go(func() { pauses = pausesSummary(ctx, node, words) })
	requests.Go(func() { routes = routesSummary(ctx, node, words) })
	requests.Go(func() { today = todaySummary(ctx, node, words) })
	requests.Wait()

	table, m := newTable(out), s.Messages
	table.words = words
	table.rowf("node\t%s", nodeSummary(&s))
	table.rowf("version\t%s, policy %d", s.Version, s.PolicyVersion)
	table.rowf("cluster\tleader %s, %d of %d members reachable", or(s.Leader, "MISSING"), s.Cluster.Heard, s.Cluster.Members)
	table.rowf("binds\t%d in the cluster; this node: %s, TLS %s", len(s.Binds), s.SMPP, s.SMPPTLS)
	table.rowf("routes\t%s", routes)
	table.rowf("paused\t%s", pauses)
	table.rowf("backlog\t%d waiting%s, %d sent without a report yet, %d uncertain",
		m["accepted"]+m["retry"]+m["part"], oldestNote(s.Store.OldestSend), m["sending"]+m["sent"], m["uncertain"])
	table.rowf("outbox\t%s, %s%s", noun("receipt").countFor(out, int(s.Outbox)), noun("incoming message").countFor(out, int(s.Store.Incoming)),
		oldestNote(s.Store.OldestOutbox))
	table.rowf("today\t%s", today)
	table.rowf("disk\t%.1f GB free, state file %.1f MB", float64(s.Cluster.DiskFree)/1e9, float64(s.Store.FileSize)/1e6)
	return table.Flush()
}

// warnOfSeriousProblems prints problems that the summary can miss. For example, a route counts as
// in use until its circuit opens, even if the cloud account has no balance.
func warnOfSeriousProblems(cmd *cobra.Command, node adminapi.Client) {
	var serious []string
	words := terminalLanguage(cmd)
	for _, p := range knownProblems(cmd.Context(), node) {
		if p.Severity == adminapi.SeveritySerious {
			serious = append(serious, map[string]string{english: p.English, "zh": p.Chinese}[words.Code])
		}
	}
	if len(serious) > 0 {
		cmd.PrintErrln(words.Text("smppctl.serious", firstThreeIn(words, serious)))
	}
}

// knownProblems returns the problems of the cluster, or nil if the node does not list them.
func knownProblems(ctx context.Context, node adminapi.Client) []adminapi.Problem {
	ctx, cancel := context.WithTimeout(ctx, statusDetailsTimeout)
	defer cancel()
	a, _ := adminapi.ListProblems.Call(ctx, node, adminapi.Empty{}, nil) // An older node has no list of problems.
	return a.Problems
}

func nodeSummary(s *adminapi.Status) string {
	line := s.Node + " is ready"
	if s.Ready != "ready" {
		line = s.Node + " is NOT READY: " + s.Ready
	}
	if s.Warning != "" {
		line += "; warning: " + s.Warning
	}
	return oneLine(line)
}

// oldestNote formats how long the oldest entry of a queue has been waiting. The parameter dueAt
// is the time when that entry became due, in Unix milliseconds.
func oldestNote(dueAt int64) string {
	age := time.Since(time.UnixMilli(dueAt)).Truncate(time.Second)
	if dueAt == 0 || age <= 0 {
		return ""
	}
	return fmt.Sprintf(" (oldest %s)", age)
}

func pausesSummary(ctx context.Context, node adminapi.Client, words *wording.Language) string {
	a, err := adminapi.ListBrakes.Call(ctx, node, adminapi.Empty{}, nil)
	if err != nil {
		return words.Text("smppctl.unknown", words.CallError(err))
	}
	var paused []string
	if a.Paused {
		paused = append(paused, words.Line("ALL SENDING while this node leads"))
	}
	for _, b := range a.Brakes {
		paused = append(paused, words.Line(b.Kind+" "+b.Name))
	}
	return or(firstThreeIn(words, paused), words.Line("nothing"))
}

func routesSummary(ctx context.Context, node adminapi.Client, words *wording.Language) string {
	a, err := adminapi.ListRoutes.Call(ctx, node, adminapi.Empty{}, nil)
	if err != nil {
		return words.Text("smppctl.unknown", words.CallError(err))
	}
	var unused []string
	for _, r := range a.Routes {
		if r.Stopped {
			unused = append(unused, words.Line(r.Name+" is paused"))
		} else if r.Circuit != "closed" {
			unused = append(unused, words.Line(r.Name+" fails with "+or(r.Code, "errors")))
		}
	}
	return strings.TrimSuffix(fmt.Sprintf("%d of %d in use; %s", len(a.Routes)-len(unused), len(a.Routes), firstThreeIn(words, unused)), "; ")
}

func todaySummary(ctx context.Context, node adminapi.Client, words *wording.Language) string {
	query := journal.CountQuery{Filter: journal.Filter{Since: journal.DayOf(time.Now()).Start()}}
	a, err := adminapi.CountMessages.Call(ctx, node, query, nil)
	if err != nil {
		return words.Text("smppctl.unknown", words.CallError(journalError(err)))
	}
	line := fmt.Sprintf("%d accepted, %d delivered, %d failed, %d unknown", a.Total.Accepted, a.Total.Delivered, a.Total.Failed, a.Total.Unknown)
	if len(a.Missing) > 0 {
		line += "; the journal is incomplete"
	}
	if a.Behind > 0 {
		line += fmt.Sprintf("; the journal is %.1f s behind", a.Behind)
	}
	return line
}

func firstThree(items []string) string { return firstThreeIn(wording.Languages()[english], items) }

func firstThreeIn(words *wording.Language, items []string) string {
	separator := words.Text("smppctl.separator")
	if len(items) > 3 {
		return words.Text("edit.more", strings.Join(items[:3], separator), fmt.Sprint(len(items)-3))
	}
	return strings.Join(items, separator)
}
