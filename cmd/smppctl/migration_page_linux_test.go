package main

import (
	"regexp"
	"strings"
	"testing"
)

var (
	pageBlock  = regexp.MustCompile("(?s)```(\\w*)\n(.*?)```")
	pageAnswer = regexp.MustCompile(`(?:\[y/N\]|\[\?\]:) (.*\n)`)
)

// A pageStep is one step in a Markdown guide. The step either runs a command or edits the
// policy file.
type pageStep struct {
	command, input string
	output         []string // lines that the command must print, in this order
	before, after  string   // lines of the policy file before and after the edit
}

// pageSteps extracts the steps from the code blocks of a Markdown guide.
func pageSteps(t *testing.T, page string) (steps []pageStep) {
	for _, block := range pageBlock.FindAllStringSubmatch(page, -1) {
		switch block[1] {
		case "console":
			steps = append(steps, commandSteps(block[2])...)
		case "diff":
			for hunk := range strings.SplitSeq(block[2], "@@\n") {
				steps = append(steps, diffStep(hunk))
			}
		default:
			t.Fatalf("code block has the language %q, want console or diff", block[1])
		}
	}
	return steps
}

func commandSteps(block string) (steps []pageStep) {
	for line := range strings.Lines(block) {
		if command, ok := strings.CutPrefix(line, "$ "); ok {
			steps = append(steps, pageStep{command: strings.TrimSpace(command)})
			continue
		}
		s := &steps[len(steps)-1]
		if answer := pageAnswer.FindStringSubmatch(line); answer != nil {
			s.input += answer[1]
		} else {
			s.output = append(s.output, line)
		}
	}
	return steps
}

func diffStep(hunk string) pageStep {
	s := pageStep{before: "\n", after: "\n"}
	for line := range strings.Lines(hunk) {
		if line[0] != '+' {
			s.before += line[1:]
		}
		if line[0] != '-' {
			s.after += line[1:]
		}
	}
	return s
}

// missingLine returns the first expected line that is missing from the output. It returns "" if
// all lines are present. In an expected line, "…" is a wildcard. Repeated spaces count as
// one.
func (s pageStep) missingLine(output string) string {
	for _, line := range s.output {
		line = strings.Replace(line, "  approved  ", "  passed  ", 1) // The page shows a terminal, but the test reads a pipe.
		pattern := strings.Join(strings.Fields(regexp.QuoteMeta(line)), " +")
		at := regexp.MustCompile("(?m)" + strings.ReplaceAll(pattern, "…", ".*") + " *$").FindStringIndex(output)
		if at == nil {
			return line
		}
		output = output[at[1]:]
	}
	return ""
}
