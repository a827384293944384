package console

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/sheet/spreadsheet"
	"smppbridge/cmd/internal/wording"
)

const (
	exportPageSize = 2000
	exportColumns  = "accepted_at message_id account phone template state err code meaning sign class route segments cost ref resent_as copy_of"
)

// exportMessages streams all messages that match the request's filter as CSV, with masked phone
// numbers. If the stored message history has gaps, notes about them follow the last message.
func exportMessages(r *request) error {
	f, err := readFilter(r)
	if err != nil {
		return err
	}
	q := journal.Query{Filter: f, Limit: exportPageSize}
	found, err := findMessages(r, q)
	if err != nil {
		return err
	}
	r.w.Header().Set("Content-Type", "text/csv; charset=utf-8")
	r.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="%s.csv"`, exportName(r, found, f.Before)))
	// Write errors are ignored. A disconnected client also makes the next findMessages fail,
	// which ends the export.
	write := func(line string) { _, _ = io.WriteString(r.w, line) }
	write(spreadsheet.BOM + spreadsheet.Line(r.exportHeader(exportColumns)))
	var gaps []journal.Gap
	lag := lagNotes(r, found.Behind)
	for {
		for _, m := range found.Messages {
			write(spreadsheet.Line(exportCells(r, m)))
		}
		gaps = append(gaps, found.Missing...)
		if q.After = found.Next; q.After == "" {
			break
		}
		if found, err = findMessages(r, q); err != nil {
			panic(http.ErrAbortHandler) // Abort the response, so that the browser reports a failed download.
		}
	}
	for _, note := range append(missingRecordNotes(r, gaps), lag...) {
		write(spreadsheet.Line([]string{note}))
	}
	return nil
}

// exportName returns the name of a file of messages, with the first and the last day that it covers.
func exportName(r *request, found journal.Page, before time.Time) string {
	if found.Since.IsZero() { // A search by id has no period.
		return "messages"
	}
	if before.IsZero() || before.After(r.now) {
		before = r.now
	}
	return "messages_" + wording.FormatTime(found.Since, time.DateOnly) + "_" + lastDay(before)
}

// exportHeader returns the headings for columns that are separated by spaces.
func (r *request) exportHeader(columns string) (headings []string) {
	for column := range strings.FieldsSeq(columns) {
		headings = append(headings, r.t("export."+column))
	}
	return headings
}

// exportValue translates a name that the bridge has chosen. An English file keeps the names that
// smppctl prints.
func (r *request) exportValue(column, value string) string {
	switch {
	case r.words.Code == wording.English:
	case column == "class":
		return r.words.ClassName(value)
	case column == "state":
		return r.words.Word("state."+value, value)
	case column == "kind":
		return r.words.Word("phone.reply."+value, value)
	case column == "carrier":
		return r.words.Word("statistics.carrier."+value, value)
	}
	return value
}

func exportCells(r *request, m journal.Record) []string {
	var meaning string
	if m.Reason != "" {
		meaning = r.words.ErrText(wording.CauseOf(m))
	}
	state, class := r.exportValue("state", m.State), r.exportValue("class", m.Class)
	texts := []string{m.MessageID, m.Account, m.Phone, m.Template, state, m.Err, m.Code, meaning, m.Sign, class, m.Route}
	for i, text := range texts {
		texts[i] = spreadsheet.Text(text)
	}
	numbers := []string{strconv.FormatInt(m.Segments, 10), m.Cost.String()}
	ids := []string{spreadsheet.Text(m.ClientRef), spreadsheet.Text(m.ResentAs), spreadsheet.Text(m.CopyOf)}
	return slices.Concat([]string{wording.FormatTime(m.AcceptedAt, time.DateTime)}, texts, numbers, ids)
}
