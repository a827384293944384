package infer

import (
	"maps"
	"slices"
	"strings"

	"smppbridge/cmd/internal/onboard/calendar"
)

// freeCalendar returns a copy of the layout in which the weekdays, or the other calendar words, are
// variables.
func (l layout) freeCalendar(weekdays bool) (_ layout, found bool) {
	words := l.calendarWords(weekdays)
	for i := len(l.fixed) - 1; i >= 0; i-- {
		text, code := l.fixed[i], l.codeSlot()
		for _, w := range slices.Backward(words[i]) {
			// The draft of a code drops each clause with another variable, so it must not guess.
			isGuess := code >= 0 && w.Doubtful
			// Adjacent variables are joined, and a code that is joined loses its class.
			touchesCode := i > 0 && code == i-1 && strings.TrimSpace(text[:w.From]) == "" || code == i && strings.TrimSpace(text[w.To:]) == ""
			if !isGuess && !touchesCode {
				l, found = l.withVariable(i, w.From, w.To, false), true
				l.slots[i].token, l.slots[i].period = dateTime, !w.Weekday
			}
		}
	}
	return l.joinAdjacent(), found
}

// calendarWords returns those words for each fixed part, in their order. It reads whole texts,
// because a word can lie partly in a variable: 十一月 and 十二月 leave 十 as fixed text. Most of the
// texts must have the word, so the name 张三 before 月度 makes none.
func (l layout) calendarWords(weekdays bool) [][]calendar.Word {
	const maxRead = 15
	votes, read := make([]map[calendar.Word]int, len(l.fixed)), min(l.texts, maxRead)
	for i := range votes {
		votes[i] = map[calendar.Word]int{}
	}
	if weekdays && !slices.ContainsFunc(l.fixed, calendar.MayHaveWeekday) {
		read = 0
	}
	hasVotes := func(count map[calendar.Word]int) bool { return len(count) > 0 }
	// The search is slow, so it ends when no word can get a majority.
	for n := 0; n < read && (2*n < read || slices.ContainsFunc(votes, hasVotes)); n++ {
		text, starts := l.text(n*l.texts/read, weekdays)
		for _, whole := range calendar.Find(text) {
			if whole.Weekday != weekdays {
				continue
			}
			for i, fixed := range l.fixed {
				w := whole
				w.From, w.To = max(w.From-starts[i], 0), min(w.To-starts[i], len(fixed))
				if w.To-w.From == whole.To-whole.From || w.From < w.To && calendar.Changes(fixed[w.From:w.To]) {
					votes[i][w]++
				}
			}
		}
	}
	words := make([][]calendar.Word, len(votes))
	for i, count := range votes {
		maps.DeleteFunc(count, func(_ calendar.Word, n int) bool { return 2*n <= read })
		words[i] = slices.SortedFunc(maps.Keys(count), func(a, b calendar.Word) int { return a.From - b.From })
	}
	return words
}

// text returns text j of the layout, and where each fixed part starts in it. For weekdays it hides
// all values but times, because words that change make no opening hours.
func (l layout) text(j int, weekdays bool) (text string, starts []int) {
	for i, s := range l.slots {
		value := s.values[j]
		if weekdays && s.token != dateTime {
			value = "§"
		}
		starts, text = append(starts, len(text)), text+l.fixed[i]+value
	}
	return text + l.fixed[len(l.slots)], append(starts, len(text))
}

// isTime reports whether a value consists of calendar words and times.
func isTime(value string) bool {
	for _, w := range slices.Backward(calendar.Find(value)) {
		value = value[:w.From] + " " + value[w.To:]
	}
	tokens, _ := tokenize(value)
	return !slices.ContainsFunc(tokens, func(t token) bool { return t != dateTime })
}

func hasWeekday(value string) bool {
	return slices.ContainsFunc(calendar.Find(value), func(w calendar.Word) bool { return w.Weekday })
}
