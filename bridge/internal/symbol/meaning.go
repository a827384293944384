package symbol

import (
	"fmt"
	"strings"
)

// Omission stands for each part of a value that is left out.
const Omission = '…'

const (
	emojiJoiner = '\u200D'
	emojiStyle  = '\uFE0F'

	emptyBoxes  = "□▢▫▭▯▱◻◽☐⬜"
	emptyShapes = "○◯◦⚪◇◊☆"
)

// A meaning holds two ways to write a symbol. Both are in GB 2312. The terse one is not in ASCII, so
// it never joins its neighbours to a number or an address.
type meaning struct {
	spelled string
	terse   rune
	filled  bool // The symbol is only a bullet or a mask, unless the value also has an empty shape.
}

var meanings = func() map[rune]meaning {
	all := map[rune]meaning{}
	for symbols, m := range map[string]meaning{
		"→⇒⟶⟹⟼⟾⟿▶▷▸▹►▻➔➙➛➜➝➞➟➠➡➢➣➤➥➦➧➨➩➪➫➬➭➮➯➱➲➳➵➸➺➻➼➽➾": {spelled: "->", terse: '》'},

		"←⇐⟵⟸⟻⟽◀◁◂◃◄◅⬅": {spelled: "<- ", terse: '《'}, // Without the blank, 5<-3 has a minus.
		"↔⇄⇆⇔⟷⟺":        {spelled: "<->", terse: '～'},
		"⬆⏫➚➶➹🔺🔼📈":      {spelled: "↑", terse: '↑'},
		"⬇⏬➘➴➷🔻🔽📉":      {spelled: "↓", terse: '↓'},

		"■▣▪▬▮▰█◼◾⬛": {spelled: "(√)", terse: '√', filled: true},
		"●◉⚫◆◈★⭐":    {spelled: "(*)", terse: '＊', filled: true},
		emptyBoxes:   {spelled: "( )", terse: '×'},
		emptyShapes:  {spelled: "( )", terse: '×'},
		"☑":          {spelled: "(√)", terse: '√'},
		"☒":          {spelled: "(×)", terse: '＊'},
		"✓✔✅":        {spelled: "√", terse: '√'},
		"╳☓✕✖✗✘❌❎🚫⛔": {spelled: "×", terse: '×'},

		"➕✚": {spelled: "+", terse: '＋'},
		"➖":  {spelled: "-", terse: '－'},
		"➗":  {spelled: "÷", terse: '÷'},
		"♂":  {spelled: "(男)", terse: Omission}, // A bare letter would join the words beside it.
		"♀":  {spelled: "(女)", terse: Omission},
	} {
		for _, c := range symbols {
			all[c] = m
		}
	}
	for c := '❶'; c <= '➓'; c++ { // three rows from 1 to 10
		n := (c - '❶') % 10
		all[c] = meaning{spelled: fmt.Sprintf("(%d)", n+1), terse: 'Ⅰ' + n}
	}
	return all
}()

// Forms holds three ways to write a value without some symbols, from the clearest to the barest.
// A gap is a row of such symbols and omissions, with the white space around them.
type Forms struct {
	Spelled string // 4.1->6.8
	Terse   string // 4.1》6.8; it differs from Bare only in the character of a gap
	Bare    string // 4.1…6.8; each gap is one omission
}

// Without returns the forms of v without the unwanted symbols.
func Without(v string, unwanted func(rune) bool) Forms {
	const blanks = " \t\n\f\r"
	begins := func(c rune) bool { return c == Omission || unwanted(c) }
	continues := func(c rune) bool { return begins(c) || strings.ContainsRune(blanks, c) }
	hasEmpty := strings.ContainsAny(v, emptyBoxes+emptyShapes)
	var spelled, terse, bare strings.Builder
	for {
		at := strings.IndexFunc(v, begins)
		if at < 0 {
			return Forms{spelled.String() + v, terse.String() + v, bare.String() + v}
		}
		words, rest := strings.TrimRight(v[:at], blanks), strings.TrimLeftFunc(v[at:], continues)
		gap := meaningOfGap(v[len(words):len(v)-len(rest)], hasEmpty)
		spelled.WriteString(words + gap.spelled)
		terse.WriteString(words + string(gap.terse))
		bare.WriteString(words + string(Omission))
		v = rest
	}
}

// meaningOfGap joins the meanings of a gap's symbols. One character cannot stand for a meaning and
// omitted words, or for two symbols: ➕➕ is not ➕. The terse form is then an omission.
func meaningOfGap(gap string, hasEmpty bool) meaning {
	var spelled strings.Builder
	var terse, previous rune
	mixed := strings.ContainsRune(gap, Omission)
	for _, c := range gap {
		m, known := meanings[c]
		decorates := previous == emojiJoiner || m.filled && !hasEmpty
		switch {
		case known && !decorates:
			spelled.WriteString(m.spelled)
			mixed = mixed || terse != 0
			terse = m.terse
		case c == emojiStyle, strings.HasSuffix(spelled.String(), string(Omission)):
		case c <= ' ': // A blank tells to which word a mark belongs.
			spelled.WriteRune(c)
		default:
			spelled.WriteRune(Omission)
		}
		previous = c
	}
	switch {
	case terse == 0:
		return meaning{spelled: string(Omission), terse: Omission}
	case mixed:
		terse = Omission
	}
	return meaning{spelled: spelled.String(), terse: terse}
}
