package policytext

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
)

// A Side is one of two texts that were edited from the same base.
type Side struct{ Name, Text string }

// A change replaces the lines from..to-1 of the base.
type change struct {
	from, to int
	lines    []string
}

// Merge combines two edits of a base text, as Git does. Where they change the same or adjacent lines,
// it writes both between markers, which are invalid YAML. It also returns the line of the first
// marker, or 0. A change never moves to another entry of the YAML text: see [withParents].
func Merge(base string, mine, theirs Side) (merged string, conflictLine int) {
	baseLines := slices.Collect(strings.Lines(withFinalNewline(base)))
	pending := [2][]change{changesOf(base, mine.Text), changesOf(base, theirs.Text)}
	var out []string
	done := 0 // number of base lines that out covers
	for len(pending[0])+len(pending[1]) > 0 {
		from, to, taken := takeTouching(&pending)
		out = append(out, baseLines[done:from]...)
		done = to
		my, their := applyChanges(baseLines, from, to, taken[0]), applyChanges(baseLines, from, to, taken[1])
		switch {
		case len(taken[0]) == 0:
			out = append(out, their...)
		case len(taken[1]) == 0, slices.Equal(my, their):
			out = append(out, my...)
		default:
			if conflictLine == 0 {
				conflictLine = len(out) + 1
			}
			out = slices.Concat(out, []string{"<<<<<<< " + mine.Name + "\n"}, my, []string{"=======\n"}, their, []string{">>>>>>> " + theirs.Name + "\n"})
		}
	}
	return strings.Join(append(out, baseLines[done:]...), ""), conflictLine
}

func withFinalNewline(text string) string {
	if text == "" || strings.HasSuffix(text, "\n") {
		return text
	}
	return text + "\n"
}

// tagLength is the length of the tag that withParents puts before each line.
const tagLength = 16

// withParents tags each line with a hash of the lines under which it is indented. Entries have many equal
// lines, such as "binds: 5". Without the tags, a diff can match one account's line with another's, and the
// other side's edit of that line would go to the wrong account.
func withParents(text string) string {
	type parent struct {
		depth int
		tag   string // for its children
	}
	var out strings.Builder
	parents := []parent{{depth: -1, tag: strings.Repeat("0", tagLength)}}
	for line := range strings.Lines(withFinalNewline(text)) {
		content, _, _ := strings.Cut(" "+line, " #")
		content = strings.TrimSpace(content)
		if content == "" { // A comment or an empty line has no parent, whatever its indentation.
			out.WriteString(parents[0].tag + line)
			continue
		}
		depth := len(line) - len(strings.TrimLeft(line, " "))
		if content[0] == '-' { // A list need not be indented under its key.
			depth++
		}
		for parents[len(parents)-1].depth >= depth {
			parents = parents[:len(parents)-1]
		}
		tag := parents[len(parents)-1].tag
		out.WriteString(tag + line)
		hash := fnv.New64a()
		hash.Write([]byte(tag + content))
		parents = append(parents, parent{depth, fmt.Sprintf("%0*x", tagLength, hash.Sum64())})
	}
	return out.String()
}

// changesOf returns the changes that turn base into next, in order.
func changesOf(base, next string) (list []change) {
	patch := Patch(withParents(base), withParents(next))
	at := 0 // index of the next line of the base
	for line := range strings.Lines(strings.TrimPrefix(patch, "--- old\n+++ new\n")) {
		switch line[0] {
		case '@':
			_, _ = fmt.Sscanf(line, "@@ -%d", &at) // Patch writes every hunk header in this format.
			at = max(at-1, 0)
			continue
		case ' ':
			at++
			continue
		}
		if len(list) == 0 || list[len(list)-1].to != at {
			list = append(list, change{from: at, to: at})
		}
		c := &list[len(list)-1]
		if line[0] == '+' {
			c.lines = append(c.lines, line[1+tagLength:])
		} else {
			at++
			c.to = at
		}
	}
	return list
}

// takeTouching removes the first change from the lists of the two sides, and all that touch it or each
// other. It returns them by side, with the lines of the base that they span.
func takeTouching(pending *[2][]change) (from, to int, taken [2][]change) {
	for {
		side := 0
		if len(pending[0]) == 0 || len(pending[1]) > 0 && pending[1][0].from < pending[0][0].from {
			side = 1
		}
		if len(pending[side]) == 0 {
			return from, to, taken
		}
		next := pending[side][0]
		if len(taken[0])+len(taken[1]) == 0 {
			from = next.from
		} else if next.from > to {
			return from, to, taken
		}
		to = max(to, next.to)
		taken[side] = append(taken[side], next)
		pending[side] = pending[side][1:]
	}
}

// applyChanges returns the lines from..to-1 of the base, after the changes within them.
func applyChanges(base []string, from, to int, changes []change) (lines []string) {
	for _, c := range changes {
		lines = slices.Concat(lines, base[from:c.from], c.lines)
		from = c.to
	}
	return append(lines, base[from:to]...)
}
