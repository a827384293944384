package sendlist

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/numberlist"
)

// Options describe a file of recipients and the message to send to them.
type Options struct {
	File, Sheet          string
	Column               int               // column of the phone numbers, counted from 1; detected automatically if 0
	Text, Template, Sign string            // either Text or Template is set
	Vars                 map[string]string // maps a variable to the header or number of its column
	EachLine             bool              // if true, one phone number can get several different texts
	Round                string            // name of this mailing; defaults to the last name recorded in the progress file
	Progress             string            // path of the file that records which messages were sent; by default in the same directory as File

	Account, Password string
	API               string // host:port or URL of the HTTP API
	Admin             adminapi.Client
	Wait              time.Duration // Send stops if it makes no progress for this duration
	Now               func() time.Time
}

// A List holds the checked lines of a recipient file, ready for sending.
type List struct {
	opts     Options
	records  *numberlist.Records
	lines    []*line
	progress *progress
}

type lineState int

const (
	pending lineState = iota
	accepted
	sentEarlier
	duplicate
	failed
	lineStates // the number of states
)

// A line is one recipient. Its Err is set if its state is "failed".
type line struct {
	numberlist.Record
	message adminapi.PlannedMessage
	preview adminapi.MessagePreview
	state   lineState
	entry   entry
}

func (n *line) fail(err error) { n.state, n.Err = failed, err }

var (
	errOtherText = errors.New("the number has another text in this round; see --each-line and --round")
	errUnknown   = errors.New("the message may have been sent; check with smppctl find --phone")
)

// Open parses data, the content of opts.File. It asks the smppbridge node to check each line's
// message, and locks the progress file. It sends no SMS.
func Open(ctx context.Context, data []byte, opts Options) (*List, error) {
	l := &List{opts: opts}
	account, err := l.explain(ctx, nil)
	if err != nil {
		return nil, err
	}
	l.records, err = numberlist.ReadRecords(data, numberlist.Options{CountryCode: account.CountryCode, Columns: []int{opts.Column}, Sheet: opts.Sheet})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", opts.File, err)
	}
	restoreFailures(l.records)
	if err := l.buildMessages(account.Variables); err != nil {
		return nil, fmt.Errorf("%s: %w", opts.File, err)
	}
	if err := l.previewMessages(ctx); err != nil {
		return nil, err
	}
	if opts.Progress == "" {
		l.opts.Progress = l.stem() + ".progress"
	}
	if l.progress, err = openProgress(l.opts.Progress, opts.Round); err != nil {
		return nil, fmt.Errorf("progress file %s: %w", l.opts.Progress, err)
	}
	l.applyProgress()
	return l, nil
}

// Close unlocks the progress file.
func (l *List) Close() error { return l.progress.file.Close() }

// Pending returns the number of lines that still have to be sent.
func (l *List) Pending() int { return l.counts()[pending] }

// stem returns the list's path without the extension and without the suffix ".failed".
func (l *List) stem() string {
	return strings.TrimSuffix(strings.TrimSuffix(l.opts.File, filepath.Ext(l.opts.File)), ".failed")
}

func (l *List) pendingLines() []*line {
	return slices.DeleteFunc(slices.Clone(l.lines), func(n *line) bool { return n.state != pending })
}

// applyProgress compares the lines with the progress file, and marks those that must not be
// sent. It also gives each line a ref, the idempotency key by which the node detects a repeated
// request. A line is identified by its phone number and text, so the file may be reordered
// between runs.
func (l *List) applyProgress() {
	var unrecorded []*line
	seen, taken := map[string]bool{}, map[string]bool{} // "seen" is keyed by entry.Message, and "taken" by entry.Number
	for _, n := range l.pendingLines() {
		round := l.progress.round
		number := digest(round, n.preview.Phone)
		message := digest(number, n.preview.Text)
		n.entry = entry{Round: round, Number: number, Message: message, Ref: "list-" + message}
		earlier := l.progress.byNumber[number]
		switch i := slices.IndexFunc(earlier, func(e entry) bool { return e.Message == message }); {
		case seen[message]:
			n.state = duplicate
		case i < 0:
			unrecorded = append(unrecorded, n)
		default:
			n.entry, taken[number] = earlier[i], true
		}
		seen[message] = true
	}
	for _, n := range unrecorded {
		switch earlier := l.progress.byNumber[n.entry.Number]; {
		case l.opts.EachLine:
		case taken[n.entry.Number], len(earlier) > 1, len(earlier) == 1 && earlier[0].State != stateStarted:
			n.fail(errOtherText)
		case len(earlier) == 1: // An earlier run may have sent a different text to this number. Reuse its ref: if the node accepted that text, it refuses the new one.
			n.entry.Ref, n.entry.State, n.entry.At = earlier[0].Ref, stateStarted, earlier[0].At
		}
		taken[n.entry.Number] = true
	}
	for _, n := range l.pendingLines() {
		switch {
		case n.entry.State == stateAccepted:
			n.state = sentEarlier
		case n.entry.State == stateOtherText:
			n.fail(errOtherText)
		case n.entry.State == stateStarted && l.refExpired(n.entry):
			n.fail(errUnknown)
		}
	}
}

// refExpired reports whether the node may have forgotten the ref of e, so that a retry could
// send a duplicate. The node keeps refs for 24 hours. The limit here is 23 hours, in case a
// clock has changed. The age is measured by the wall clock, because the monotonic clock can
// stop while a laptop sleeps.
func (l *List) refExpired(e entry) bool { return l.opts.Now().Sub(time.Unix(e.At, 0)) > 23*time.Hour }
