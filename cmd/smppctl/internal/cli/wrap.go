package cli

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"smppbridge/cmd/internal/wording/terminal"
)

const (
	// program matches the first word of a command in our help and advice.
	program = `(?:sudo|smppctl|smppbridged|systemctl|journalctl|timedatectl|chmod|chown|chgrp|cat|echo) `
	// commandChar excludes the characters that end an argument.
	commandChar = `[^ ，。；：、（）]`
	// argument cannot end with punctuation, except in quotes or as an ellipsis.
	argument = `(?:` + commandChar + `*?(?:'[^']*'|"[^"]*"|\.\.\.)|` + commandChar + `*[^ ，。；：、（）.,;:]|\.+)`

	opening = `（【《“‘(["`
	closing = `，。；：、！？）】》”’…,.;:!?)]"%`
)

var (
	// unbreakable matches a command or a link. Arguments look like prose, so a command without
	// quotes extends to the end of its clause.
	unbreakable = regexp.MustCompile(strings.Join([]string{
		"`[^`]+`",
		`["“]` + program + `[^"”]*["”]`,
		`["“][a-z-][\w =-]{0,48}["”]`, // such as "pause all"
		`\b` + program + argument + `(?: ` + argument + `)*`,
		`\B/` + commandChar + `+`, // a path, or a link after its scheme
	}, "|"))
	bareCommand = regexp.MustCompile(`^` + program)
	// beforeProse matches a command up to a word that continues the sentence.
	beforeProse = regexp.MustCompile(`^(` + program + `[^'"]*?) (?:and|or|with|there|again|shows|lists|names) [a-z]`)
	// suggestion matches the words that ask the reader to run the command after them.
	suggestion = regexp.MustCompile(`(?:[:：]|\b[Rr]un|运行) *$`)
	// label matches the start of a line that its continuation is indented by: spaces, a list
	// marker, or the term of a definition.
	label = regexp.MustCompile(`^ *(?:\d\. |->? |\S.{0,20}?  +)?`)
)

// wrap breaks text into lines of at most room columns. A word, command or link that is wider
// stays whole, because a part of a command can be another valid command.
func (t *Table) wrap(text string, room int) (lines []string) {
	for line := range strings.SplitSeq(text, "\n") {
		if t.width(line) <= room {
			lines = append(lines, line)
		} else {
			lines = append(lines, t.wrapLine(line, room)...)
		}
	}
	return lines
}

// wrapLine also gives each suggested command a line of its own.
func (t *Table) wrapLine(text string, room int) (lines []string) {
	line := label.FindString(text)
	indent := strings.Repeat(" ", t.width(line))
	followsCommand := false
	for i, word := range splitWords(text[len(line):]) {
		isSuggested := bareCommand.MatchString(word) && suggestion.MatchString(line)
		overflows := t.width(line+strings.TrimRight(word, " ")) > room
		if i > 0 && (overflows || isSuggested || followsCommand) {
			lines = append(lines, strings.TrimRight(line, " "))
			line = indent
		}
		if isSuggested {
			word = withoutPunctuation(word)
		}
		line += word
		followsCommand = isSuggested
	}
	return append(lines, strings.TrimRight(line, " "))
}

// withoutPunctuation removes the end of the sentence from a command, so that its line can be copied.
func withoutPunctuation(word string) string {
	command := unbreakable.FindString(word)
	if strings.TrimRight(strings.TrimPrefix(word, command), " .,;。，；") != "" {
		return word
	}
	return command
}

// splitWords splits text wherever a line may end. Each word keeps its trailing spaces.
func splitWords(text string) (words []string) {
	spans := unbreakableSpans(text)
	start := 0
	for i, next := range text {
		for len(spans) > 0 && spans[0][1] <= i {
			spans = spans[1:]
		}
		isInSpan := len(spans) > 0 && spans[0][0] < i
		previous, _ := utf8.DecodeLastRuneInString(text[:i])
		if i > 0 && !isInSpan && mayBreakBetween(previous, next) {
			words = append(words, text[start:i])
			start = i
		}
	}
	return append(words, text[start:])
}

// unbreakableSpans returns the start and end of each command and link in text.
func unbreakableSpans(text string) (spans [][2]int) {
	for offset := 0; ; {
		match := unbreakable.FindStringIndex(text[offset:])
		if match == nil {
			return spans
		}
		start, end := offset+match[0], offset+match[1]
		if command := beforeProse.FindStringSubmatch(text[start:end]); command != nil {
			end = start + len(command[1])
		}
		spans = append(spans, [2]int{start, end})
		offset = end
	}
}

// mayBreakBetween allows a line break after spaces and beside a Chinese character. Punctuation
// stays with its word.
func mayBreakBetween(previous, next rune) bool {
	switch {
	case next == ' ':
		return false
	case previous == ' ':
		return true
	case strings.ContainsRune(opening, previous), strings.ContainsRune(closing, next):
		return false
	}
	return isWide(previous) || isWide(next)
}

func isWide(r rune) bool { return terminal.Width(nil, string(r)) == 2 }

// finishedLine matches a line whose break is intended: it ends a sentence, or is laid out with spaces.
var finishedLine = regexp.MustCompile(`[.:。：]$|^\s|  |^$`)

// Paragraph adds text as a heading. If it is too wide, the line breaks inside its sentences are
// removed, so that Flush can fill the lines.
func (t *Table) Paragraph(text string) {
	lines := strings.Split(strings.ReplaceAll(text, "\t", "  "), "\n")
	fits := t.Fits(text)
	joined := lines[0]
	for i, line := range lines[1:] {
		last, _ := utf8.DecodeLastRuneInString(lines[i])
		first, _ := utf8.DecodeRuneInString(line)
		switch {
		case fits, finishedLine.MatchString(lines[i]), label.FindString(line) != "":
			joined += "\n" + line
		case isWide(last) && (isWide(first) || strings.ContainsRune(closing, last)):
			joined += line
		default:
			joined += " " + line
		}
	}
	t.Rows = append(t.Rows, []string{joined})
}

// Fits reports whether each line of text fits the terminal.
func (t *Table) Fits(text string) bool {
	limit := t.limit()
	for line := range strings.SplitSeq(text, "\n") {
		if t.width(line) > limit {
			return false
		}
	}
	return true
}
