package console

import (
	"cmp"
	"slices"
	"strings"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs/textfile"
)

// maxRankedRows is the maximum number of rows in a list of accounts or templates.
const maxRankedRows = 100

// A list of at most shortList rows has no search field.
const shortList = 20

// A ranking lists accounts or templates. Rows with the most serious problems come first.
type ranking struct {
	Rows       []*rankedRow
	Search     string // optional text that the listed names or wordings must contain
	HasTexts   bool   // the rows are templates
	Long       bool   // the list needs a search field
	Total      int    // number of rows before filtering by Search
	Matches    int    // number of rows after filtering, but before truncation
	Troubled   int    // number of rows with a problem, before filtering
	CountError error  // error from reading the message counts
	Missing    []journal.Gap
}

// A rankedRow is an account or a template with its message counts for a period.
type rankedRow struct {
	Name    string
	Status  string // translation key of the row's problem, or ""
	Serious bool
	tally

	Refused      int    // in the last 24 hours; only for an account
	Title, Text  string // only for a template
	approvedText string // only for the search
}

// rank adds message counts and problems to the rows. Then it filters, sorts and truncates the
// rows. The kind is "account" or "template".
func (k *ranking) rank(r *request, kind string, period journal.Filter, problems []adminapi.Problem, limit int) {
	byName := make(map[string]*rankedRow, len(k.Rows))
	for _, row := range k.Rows {
		byName[row.Name] = row
	}
	counts, err := r.sharedCounts(everyMinute, period, kind)
	for _, g := range counts.Groups {
		if row := byName[g.Key[kind]]; row != nil {
			row.Sums = g.Sums
		}
	}
	for _, p := range problems {
		for _, name := range p.Objects() {
			if row := byName[name]; row != nil && p.Kind == kind {
				row.Status = cmp.Or(row.Status, "problems."+p.Severity)
				row.Serious = row.Serious || p.Severity == adminapi.SeveritySerious
			}
		}
	}
	for _, row := range k.Rows {
		k.Troubled += min(row.severity(), 1)
	}
	k.Total = len(k.Rows)
	k.Missing = counts.Missing
	k.CountError = err
	k.Long = k.Total > shortList
	if k.Search != "" {
		k.Rows = slices.DeleteFunc(k.Rows, func(row *rankedRow) bool {
			return !isFound(k.Search, row.Name, row.Title, row.Text, row.approvedText)
		})
	}
	slices.SortFunc(k.Rows, worseRowFirst)
	k.Matches = len(k.Rows)
	k.Rows = k.Rows[:min(len(k.Rows), limit)]
	for _, row := range k.Rows {
		row.Filter = period
		*filterFields(&row.Filter)[kind] = row.Name
	}
}

// isFound reports whether one of the texts contains the search, in any case and width.
func isFound(search string, texts ...string) bool {
	fold := func(s string) string { return strings.ToLower(strings.Map(textfile.HalfWidth, s)) }
	return strings.Contains(fold(strings.Join(texts, "\n")), fold(search))
}

func (row *rankedRow) severity() int {
	switch {
	case row.Serious:
		return 2
	case row.Status != "":
		return 1
	}
	return 0
}

// worseRowFirst orders rows by severity, then by the number of undelivered messages.
// Percentages would mislead: an account whose only message failed would come first.
func worseRowFirst(a, b *rankedRow) int {
	return cmp.Or(
		cmp.Compare(b.severity(), a.severity()),
		cmp.Compare(b.Failed+b.Unknown, a.Failed+a.Unknown),
		cmp.Compare(b.Refused, a.Refused),
		cmp.Compare(b.Accepted, a.Accepted),
		strings.Compare(a.Name, b.Name),
	)
}

// plain returns the problems as adminapi.Problem values.
func (l problemList) plain() (problems []adminapi.Problem) {
	for _, row := range l.Rows {
		problems = append(problems, row.Problem)
	}
	return problems
}
