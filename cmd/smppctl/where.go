package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/console"
	"smppbridge/cmd/internal/describe"
	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/journal"
)

type whereFlags struct {
	node  adminapi.Client
	style styleFlags
	lang  string
}

func newWhere() *cobra.Command {
	var f whereFlags
	cmd := &cobra.Command{
		Use:   "where MESSAGE_ID",
		Short: "Explain the state of a message, and list its steps",
		Long: `Explain the state of a message, and list its steps. Times in the text are in UTC+8.
The leading zeros of the message_id are optional. For a phone number, use "smppctl find".`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			err := f.show(cmd, args[0])
			if adminapi.HasStatus(err, http.StatusBadRequest) {
				err = f.searchAndShow(cmd, args[0], err)
			}
			return suggestFind(err)
		},
	}
	httpFlag(cmd, &f.node)
	f.style.add(cmd)
	langFlag(cmd, &f.lang)
	return cmd
}

func (f *whereFlags) show(cmd *cobra.Command, messageID string) error {
	path := "/v1/messages/" + url.PathEscape(messageID) + "?explain=true"
	if !f.style.wantsText(cmd) {
		return printAnswer(cmd, f.node, path)
	}
	var m adminapi.Message
	if err := f.node.Ask(cmd.Context(), http.MethodGet, path+"&wait=true", nil, &m); err != nil {
		return err
	}
	defer warnOfGaps(cmd, m.Missing)
	return printWhere(cmd.OutOrStdout(), &m, f.lang)
}

// searchAndShow handles an id that is not a whole message_id. It searches like "find --id", and
// shows the message if exactly one matches. If the node cannot search, it returns syntaxErr.
func (f *whereFlags) searchAndShow(cmd *cobra.Command, id string, syntaxErr error) error {
	var page journal.Page
	query := journal.Query{Filter: journal.Filter{ID: id}, Limit: findPage}
	if strings.TrimSpace(id) == "" || f.node.Post(cmd.Context(), "/v1/messages/find", query, &page) != nil {
		return syntaxErr
	}
	var ids []string
	for _, m := range page.Messages {
		ids = append(ids, m.MessageID)
	}
	slices.Sort(ids)
	switch ids = slices.Compact(ids); len(ids) {
	case 0:
		warnOfGaps(cmd, page.Missing)
		return errors.New("no recent message has this id; for a phone number, use smppctl find --phone")
	case 1:
		return f.show(cmd, ids[0])
	}
	return fmt.Errorf("several messages match this id; choose one message_id: %s", firstThree(ids))
}

// suggestFind adds a hint about "smppctl find" to an error about an unknown or invalid
// message_id.
func suggestFind(err error) error {
	if adminapi.HasStatus(err, http.StatusNotFound) || adminapi.HasStatus(err, http.StatusBadRequest) {
		return fmt.Errorf("%w; for a phone number or a BizId, use smppctl find with --phone or --id", err)
	}
	return err
}

// summaryLines returns sentences that describe the state of a message, in the given language.
func summaryLines(m adminapi.Message, lang string) ([]string, error) {
	wording, err := console.NewWording(lang)
	if err != nil {
		return nil, err
	}
	first := describe.Message(&m, func(errCode, reason string) string {
		return cmp.Or(wording.ReasonClause(errCode, reason), describe.Reason(errCode, reason))
	})
	if m.Progress == "" { // the first release of smppbridge does not send Progress
		return []string{first}, nil
	}
	listWaits := lang != english // messageFacts already explains in English why the message waits
	heading, details := wording.Summary(m, time.Now(), listWaits)
	if lang == english && m.Progress == journal.StateDelivered && m.Route != configs.RouteDryRun {
		details = slices.Insert(details, 0, wording.DeliveryTime(m)+".")
	}
	if lang != english {
		first = heading + errorCodes(&m)
		// The heading of an expired message may name only the last error.
		expired := wording.Reason("", "expired")
		if store.Ending(m.Ending) == store.EndExpired && !strings.Contains(heading, expired) {
			details = slices.Insert(details, 0, expired)
		}
	}
	return append([]string{first}, details...), nil
}

// errorCodes returns the err and the provider's code in parentheses. It returns "" if there is no
// error, or if the message can still be delivered.
func errorCodes(m *adminapi.Message) string {
	if m.Err == "" || m.Err == "000" || m.Progress == journal.StateWaiting || m.Progress == journal.StateSent {
		return ""
	}
	return " (" + strings.TrimSuffix("err "+m.Err+", "+m.Code, ", ") + ")"
}

func printWhere(out io.Writer, m *adminapi.Message, lang string) error {
	lines, err := summaryLines(*m, lang)
	if err != nil {
		return err
	}
	table := newTable(out)
	for _, line := range lines {
		table.rowf("%s", line)
	}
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
		if e.Step == store.StepEnded.String() && m.IsCancelled() {
			e.Why = "cancelled by " + describe.Canceller(m)
		}
		table.rowf("%s\t%s\t%s", at.Format("15:04:05.000"), e.Step, or(describe.InConsoleTerms(describe.Step(&e)), "-"))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	return printChoices(out, m.Choices)
}

// messageFacts returns details of a message as name-value pairs. It omits details that the
// message's history (m.Steps) already shows.
func messageFacts(m *adminapi.Message) [][2]string {
	facts := [][2]string{{"account", m.SystemID}, {"template", m.Template}, {"class", m.Class}, {"part of", m.PartOf},
		{"second SMS", m.SecondSMS}, {"second SMS of", m.SecondOf}}
	if len(m.Steps) == 0 || len(m.Missing) > 0 {
		facts = append(facts, [][2]string{{"accepted", timeCell(m.AcceptedAt)}, {"route", m.Route}, {"OutId", m.OutID}, {"BizId", m.BizID}}...)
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
		facts = append(facts, [2]string{"waits for", reason + ": " + describe.Wait(w)})
	}
	return append(facts, [2]string{"expires", timeCell(m.ExpiresAt)})
}
