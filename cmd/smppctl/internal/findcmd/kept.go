package findcmd

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/store"
)

// NewKept returns the command "smppctl kept".
func NewKept() *cobra.Command {
	cmd := &cobra.Command{Use: "kept", Short: "List or discard the pending kept messages"}
	cmd.AddCommand(newKeptList(), newKeptDiscard())
	return cmd
}

func newKeptList() *cobra.Command {
	var f cli.ShowFlags
	q := adminapi.KeptQuery{Limit: math.MaxInt32}
	cmd := f.Add(&cobra.Command{
		Use:   "list ACCOUNT",
		Short: "List an account's pending kept messages, by wording",
		Long: `List the unmatched messages that keep_unmatched holds for resending, by wording. Identical messages to
one recipient count once. To send those that have a template, use the console, or:

  smppctl resend --account ACCOUNT --err 031 --since 30d --copies`,
		Args: cobra.ExactArgs(1), ValidArgsFunction: cli.FirstArgument(cli.CompleteName("account")),
		RunE: func(cmd *cobra.Command, args []string) error {
			list, err := adminapi.ListKept.Call(cmd.Context(), f.Node, q, nil, args[0])
			switch {
			case err != nil:
				return err
			case f.JSON:
				return json.NewEncoder(cmd.OutOrStdout()).Encode(list)
			case list.Waiting == 0:
				return say(cmd, "kept.none")
			}
			return cmp.Or(say(cmd, "kept.unsent", list.Waiting, cli.TimeCell(list.LostAt)+" (UTC+8)"), printWordings(cmd, list.Wordings...))
		},
	})
	cmd.Flags().BoolVar(&q.Unmasked, "unmasked", false, "show the wordings, and each message with its full phone number; needs the role admin")
	return cmd
}

func say(cmd *cobra.Command, key string, args ...any) error {
	_, err := fmt.Fprintln(cmd.OutOrStdout(), cli.TerminalLanguage(cmd).Text(key, args...))
	return err
}

// printWordings names each wording by the number of its newest text, and its count. On a terminal, it adds
// a checksum, because a person may use the id much later. It quotes the clients' texts.
func printWordings(cmd *cobra.Command, wordings ...adminapi.KeptWording) error {
	out := cmd.OutOrStdout()
	words := cli.TerminalLanguage(cmd)
	table := cli.NewTable(out)
	for _, w := range wordings {
		id := fmt.Sprintf("%s-%d", slices.Max(w.Numbers), len(w.Numbers))
		if cli.IsTerminal(out) {
			id += "-" + checksum(w.Numbers)
		}
		table.Rowf("")
		table.Rowf("%s", words.Text("kept.line", id, len(w.Numbers), cli.TimeCell(w.Oldest),
			words.Text("kept.state."+w.State), words.KeptCause(w.KeptState)))
		table.Rowf("  %s", words.Text("staff.label", words.KeptStep(w.KeptState)))
		if w.Mixed {
			table.Rowf("  %s", words.Text("kept.older"))
		} else if w.Wording != "" {
			table.Rowf("  %s", strconv.QuoteToGraphic(w.Wording))
		}
		showsTextOnce := w.SameText && cli.IsTerminal(out)
		for _, t := range w.Texts {
			if showsTextOnce {
				table.Rowf("    %s  %s", cli.TimeCell(t.AcceptedAt), t.Phone)
			} else {
				table.Rowf("    %s  %s  %s", cli.TimeCell(t.AcceptedAt), t.Phone, strconv.QuoteToGraphic(t.Text))
			}
		}
	}
	return table.Flush()
}

// checksum tells apart sets of texts that have the same size and the same newest text.
func checksum(numbers []store.Number) string {
	return fmt.Sprintf("%04x", uint16(crc32.ChecksumIEEE(fmt.Append(nil, numbers))))
}

func newKeptDiscard() *cobra.Command {
	var f actionFlags
	var req adminapi.DiscardRequest
	cmd := &cobra.Command{
		Use:   "discard ACCOUNT WORDING",
		Short: "Discard the kept messages of one wording",
		Long: `Discard the kept messages of one wording, so that they are never sent. WORDING is its id in "smppctl
kept list". Messages kept after that listing are not affected. The command needs the role admin, shows
the wording, and asks for confirmation.`,
		Args: cobra.ExactArgs(2), ValidArgsFunction: cli.FirstArgument(cli.CompleteName("account")),
		RunE: func(cmd *cobra.Command, args []string) error {
			w, err := findWording(cmd, f.node, args[0], args[1])
			if err == nil && !f.json {
				err = printWordings(cmd, w)
			}
			done := adminapi.Discarded{Count: len(w.Numbers)}
			if req.Numbers = w.Numbers; err == nil && !f.dryRun {
				if !f.yes && !cli.PromptForYes(cmd, cli.TerminalLanguage(cmd).Text("kept.discard_question")) {
					return ErrNothingChanged
				}
				done, err = adminapi.DiscardKept.Call(cmd.Context(), f.node, req, nil, args[0])
			}
			switch {
			case err != nil:
				return err
			case f.json:
				return json.NewEncoder(cmd.OutOrStdout()).Encode(done)
			case f.dryRun:
				return nil
			}
			return say(cmd, "kept.discarded", done.Count)
		},
	}
	f.add(cmd)
	cmd.Flags().StringVar(&req.Reason, "reason", "", "reason, for the audit log")
	return cmd
}

// findWording returns the wording that an earlier list has named, without its later texts. Those can
// merge two wordings, so it refuses one that has gained older texts. An id without a checksum misses that
// if as many of the listed texts are gone.
func findWording(cmd *cobra.Command, node adminapi.Client, account, id string) (adminapi.KeptWording, error) {
	list, err := adminapi.ListKept.Call(cmd.Context(), node, adminapi.KeptQuery{Unmasked: true}, nil, account)
	if err != nil {
		return adminapi.KeptWording{}, err
	}
	number, rest, _ := strings.Cut(id, "-")
	count, listedSum, hasSum := strings.Cut(rest, "-")
	newest, _ := store.ParseNumber(number) // No text has the number 0.
	listed, _ := strconv.Atoi(count)
	for _, w := range list.Wordings {
		at := slices.Index(w.Numbers, newest)
		if at < 0 {
			continue
		}
		w.Numbers = w.Numbers[:at+1]
		hasGrown := len(w.Numbers) > listed
		hasChanged := hasSum && checksum(w.Numbers) != listedSum
		if !hasGrown && !hasChanged {
			return w, nil
		}
	}
	return adminapi.KeptWording{}, errors.New(cli.TerminalLanguage(cmd).Text("kept.unknown_wording"))
}
