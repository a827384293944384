package journal

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

// mergeRows merges encoded rows from another journal into conn. That database holds one day of
// the local journal. Merging the same rows again changes nothing. It skips the rows that "admit"
// refuses.
func mergeRows(conn *sqlite3.Conn, cfg *Config, rows []byte, admit func(own, theirs *messageRow) bool) error {
	w, err := newRowWriter(conn, cfg)
	if err != nil {
		return err
	}
	for len(rows) > 0 {
		var theirs messageRow
		if rows, err = theirs.decode(rows); err != nil {
			return err
		}
		if cfg.Text == nil {
			theirs.text = ""
		}
		own, err := w.row(store.Number(theirs.number))
		if err != nil {
			return err
		}
		if admit(own, &theirs) {
			own.merge(theirs)
		}
	}
	return w.flush()
}

// isOther reports whether two rows with the same number belong to different messages. Numbers
// repeat in another cluster, and after a machine was set back to an earlier state.
func (r *messageRow) isOther(o *messageRow) bool {
	hasPhone := func(r *messageRow) bool { return r.phone != "" && r.phone != ErasedPhone }
	corrected := func(r *messageRow) bool { return bytes.Contains(r.steps, []byte(" "+store.ReasonClock.String())) }
	return r.state != "" && (hasPhone(r) && hasPhone(o) && r.phone != o.phone || r.accepted != o.accepted && !corrected(r) && !corrected(o))
}

// merge combines r with the same message's row from another journal. Each row may lack some of
// the message's steps (events).
func (r *messageRow) merge(theirs messageRow) {
	merged := theirs
	switch onlyOwn := extraLines(r.steps, theirs.steps); {
	case r.phone == ErasedPhone || theirs.phone == ErasedPhone: // an erased row has no steps to compare
		if r.finality() > theirs.finality() {
			merged = *r
		}
		// If r still has the phone number, keep the number. Journal.Erase needs it later to
		// find and wipe the row.
		merged.phone = cmp.Or(r.phone, theirs.phone)
	case len(onlyOwn) == 0:
	case len(extraLines(theirs.steps, r.steps)) == 0:
		merged = *r
	default:
		lines := append(slices.Collect(strings.Lines(string(theirs.steps))), onlyOwn...)
		slices.SortStableFunc(lines, func(a, b string) int { return cmp.Compare(lineTime(a), lineTime(b)) })
		ownIsLater := slices.Contains(onlyOwn, lines[len(lines)-1])
		if lead := r.finality() - theirs.finality(); lead > 0 || lead == 0 && ownIsLater {
			merged = *r
		}
		merged.fillFrom(r)
		merged.fillFrom(&theirs)
		merged.steps = joinLines(lines)
	}
	merged.text = cmp.Or(merged.text, r.text, theirs.text)
	if merged.phone == ErasedPhone {
		merged.text, merged.steps = "", []byte{}
	}
	merged.indexed = r.indexed && r.phone == merged.phone
	merged.storedKeys = r.storedKeys
	*r = merged
}

// finality ranks a row. It returns 2 if the message is delivered, 1 for any other final state,
// and 0 otherwise.
func (r *messageRow) finality() int {
	switch {
	case r.state == StateDelivered:
		return 2
	case r.ended != 0:
		return 1
	}
	return 0
}

// fillFrom fills empty columns of r from o. Columns are empty if the journal missed earlier
// steps.
func (r *messageRow) fillFrom(o *messageRow) {
	r.account, r.phone, r.class = cmp.Or(r.account, o.account), cmp.Or(r.phone, o.phone), cmp.Or(r.class, o.class)
	r.template, r.sign, r.route = cmp.Or(r.template, o.template), cmp.Or(r.sign, o.sign), cmp.Or(r.route, o.route)
	r.whole, r.parts, r.head = cmp.Or(r.whole, o.whole), cmp.Or(r.parts, o.parts), cmp.Or(r.head, o.head)
	r.shape, r.policy, r.callSegments = cmp.Or(r.shape, o.shape), cmp.Or(r.policy, o.policy), cmp.Or(r.callSegments, o.callSegments)
}

// extraLines returns the lines that are in "steps" but not in "other". Each line describes one
// step. Lines are compared only by the step's time and kind. The other fields depend on earlier
// lines, so they can differ between journals.
func extraLines(steps, other []byte) (extra []string) {
	if len(steps) == 0 {
		return nil
	}
	identity := func(line string) (id [2]string) {
		copy(id[:], strings.Fields(line))
		return id
	}
	known := map[[2]string]int{}
	for line := range strings.Lines(string(other)) {
		known[identity(line)]++
	}
	for line := range strings.Lines(string(steps)) {
		id := identity(line)
		if known[id]--; known[id] < 0 {
			extra = append(extra, line)
		}
	}
	return extra
}

// joinLines concatenates step lines. An "ended" line can repeat the provider's id (BizId) from
// an earlier line. joinLines drops such a repeated id, as appendStepLine does.
func joinLines(lines []string) (steps []byte) {
	for _, line := range lines {
		if f := strings.Fields(line); len(f) == 7 && f[1] == store.StepEnded.String() && bytes.Contains(steps, []byte(f[6])) {
			for f = f[:6]; f[len(f)-1] == "-"; {
				f = f[:len(f)-1]
			}
			line = strings.Join(f, " ") + "\n"
		}
		steps = append(steps, line...)
	}
	return steps
}

func lineTime(line string) int64 {
	field, _, _ := strings.Cut(line, " ")
	ms, _ := strconv.ParseInt(field, 10, 64) // an invalid time becomes 0 and sorts first
	return ms
}
