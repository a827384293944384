package main

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/describe"
)

func newWhere() *cobra.Command {
	var node adminapi.Client
	var style styleFlags
	cmd := &cobra.Command{
		Use:   "where MESSAGE_ID",
		Short: "Explain the state of a message, and list its steps",
		Long: `Explain the state of a message, and list its steps. Times in the text are in UTC+8.
To get the message_id for a phone number or a BizId, use "smppctl find".`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			path := "/v1/messages/" + url.PathEscape(args[0])
			if !style.wantsText(cmd) {
				return printAnswer(cmd, node, path)
			}
			var m adminapi.Message
			err := node.Ask(cmd.Context(), http.MethodGet, path+"?wait=true", nil, &m)
			if adminapi.HasStatus(err, http.StatusNotFound) || adminapi.HasStatus(err, http.StatusBadRequest) {
				return fmt.Errorf("%w; for a phone number or a BizId, use smppctl find with --phone or --id", err)
			}
			if err != nil {
				return err
			}
			defer warnOfGaps(cmd, m.Missing)
			return printWhere(cmd.OutOrStdout(), &m)
		},
	}
	httpFlag(cmd, &node)
	style.add(cmd)
	return cmd
}

func printWhere(out io.Writer, m *adminapi.Message) error {
	table := newTable(out)
	table.rowf("%s", describe.Message(m))
	if !m.AsOf.IsZero() {
		table.rowf("This node cannot reach the leader. It shows the state of %s.", timeCell(m.AsOf))
	}
	table.rowf("")
	for _, fact := range messageFacts(m) {
		if fact[1] != "" {
			table.rowf("%s\t%s", fact[0], fact[1])
		}
	}
	table.rowf("")
	if len(m.Steps) == 0 {
		table.rowf("This node has no steps of the message.")
	}
	var heading string
	for _, e := range m.Steps {
		at := inChina(e.At)
		if date := at.Format(time.DateOnly); date != heading {
			heading = date
			table.rowf("%s (UTC+8)", date)
		}
		table.rowf("%s\t%s\t%s", at.Format("15:04:05.000"), e.Step, or(describe.Step(&e), "-"))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	return printChoices(out, m.Choices)
}

// messageFacts returns name-value pairs for the details that are missing from the message's
// list of steps.
func messageFacts(m *adminapi.Message) [][2]string {
	facts := [][2]string{{"account", m.SystemID}, {"template", m.Template}, {"class", m.Class}, {"part of", m.PartOf},
		{"second SMS", m.SecondSMS}, {"second SMS of", m.SecondOf}}
	if len(m.Steps) == 0 || len(m.Missing) > 0 {
		facts = append(facts, [][2]string{{"accepted", timeCell(m.AcceptedAt)}, {"route", m.Route}, {"out_id", m.OutID}, {"biz_id", m.BizID}}...)
	}
	if m.Waits == nil {
		return facts
	}
	for _, w := range *m.Waits {
		reason := w.Reason
		for _, detail := range [][2]string{{", route ", w.Route}, {", code ", w.Code}, {", until ", timeCell(w.Until)}} {
			if detail[1] != "" {
				reason += detail[0] + detail[1]
			}
		}
		facts = append(facts, [2]string{"waits for", reason + ": " + w.Detail})
	}
	return append(facts, [2]string{"expires", timeCell(m.ExpiresAt)})
}
