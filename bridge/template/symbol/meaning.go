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

	filledBoxes   = "■▣▪▬▮▰█◼◾⬛"
	emptyBoxes    = "□▢▫▭▯▱◻◽☐⬜"
	filledCircles = "●◉⚫"
	emptyCircles  = "○◯◦⚪"
	emptyShapes   = emptyBoxes + emptyCircles + "◇◊☆"
	ticks         = "✓✔✅"
)

// A meaning holds two ways to write a symbol. Both use only Chinese characters, ASCII and ordinary
// punctuation, because the provider may reject the whole message for any other sign. The terse one
// is in ASCII only if it belongs to the number beside it.
type meaning struct {
	spelled string
	terse   rune
	// If counterparts is set, the symbol marks a choice only in a value that has one of them.
	// Otherwise it is a bullet or a mask.
	counterparts string
}

var meanings = func() map[rune]meaning {
	all := map[rune]meaning{}
	for symbols, m := range map[string]meaning{
		"→⇒⟶⟹⟼⟾⟿▶▷▸▹►▻➔➙➛➜➝➞➟➠➡➢➣➤➥➦➧➨➩➪➫➬➭➮➯➱➲➳➵➸➺➻➼➽➾": {spelled: "->", terse: '》'},

		"←⇐⟵⟸⟻⟽◀◁◂◃◄◅⬅": {spelled: "<- ", terse: '《'}, // Without the blank, 5<-3 has a minus.
		"↔⇄⇆⇔⟷⟺":        {spelled: "<->", terse: '—'},
		"⬆⏫➚➶➹🔺🔼📈":      {spelled: "(高)", terse: '高'}, // After a number, 升 would mean litres.
		"⬇⏬➘➴➷🔻🔽📉":      {spelled: "(低)", terse: '低'},

		filledBoxes:   {spelled: "(选)", terse: '选', counterparts: emptyShapes},
		filledCircles: {spelled: "(*)", terse: '选', counterparts: emptyShapes},
		"◆◈★⭐":        {spelled: "(*)", terse: '选', counterparts: emptyShapes},
		emptyBoxes:    {spelled: "( )", terse: '非'},
		emptyCircles:  {spelled: "( )", terse: '非', counterparts: filledBoxes + filledCircles + ticks + "☑√⊙"},
		"◇◊":          {spelled: "( )", terse: '非', counterparts: "◆◈"},
		"☆":           {spelled: "( )", terse: '非', counterparts: "★⭐"},
		"☑":           {spelled: "(选)", terse: '选'},
		"☒╳☓✕✖":       {spelled: "(x)", terse: '叉'}, // These can also mean "chosen" or "times".
		ticks:         {spelled: "(是)", terse: '是'},
		"✗✘❌❎":        {spelled: "(否)", terse: '否'},
		"🚫⛔":          {spelled: "(禁)", terse: '禁'},

		"➕✚": {spelled: "+", terse: '+'},
		"➖":  {spelled: "-", terse: '-'},
		"➗":  {spelled: "/", terse: '/'},
		"♂":  {spelled: "(男)", terse: Omission}, // A bare letter would join the words beside it.
		"♀":  {spelled: "(女)", terse: Omission},
	} {
		for _, c := range symbols {
			all[c] = m
		}
	}
	numerals := []rune("壹贰叁肆伍陆柒捌玖拾") // An ordinary numeral would join a number beside it.
	for c := '❶'; c <= '➓'; c++ {    // three rows from 1 to 10
		n := (c - '❶') % 10
		all[c] = meaning{spelled: fmt.Sprintf("(%d)", n+1), terse: numerals[n]}
	}
	return all
}()

// decorations tells for each shape in v whether it lacks a counterpart.
func decorations(v string) map[rune]bool {
	lone := map[rune]bool{}
	for _, c := range v {
		_, isChecked := lone[c]
		if counterparts := meanings[c].counterparts; counterparts != "" && !isChecked {
			lone[c] = !strings.ContainsAny(v, counterparts)
		}
	}
	return lone
}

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
	isDecoration := decorations(v)
	var spelled, terse, bare strings.Builder
	for {
		at := strings.IndexFunc(v, begins)
		if at < 0 {
			return Forms{spelled.String() + v, terse.String() + v, bare.String() + v}
		}
		words, rest := strings.TrimRight(v[:at], blanks), strings.TrimLeftFunc(v[at:], continues)
		gap := meaningOfGap(v[len(words):len(v)-len(rest)], isDecoration)
		spelled.WriteString(words + gap.spelled)
		terse.WriteString(words + string(gap.terse))
		bare.WriteString(words + string(Omission))
		v = rest
	}
}

// meaningOfGap joins the meanings of a gap's symbols. One character cannot stand for a meaning and
// omitted words, or for two symbols: ➕➕ is not ➕. The terse form is then an omission.
func meaningOfGap(gap string, isDecoration map[rune]bool) meaning {
	var spelled strings.Builder
	var terse, previous rune
	mixed := strings.ContainsRune(gap, Omission)
	for _, c := range gap {
		m, known := meanings[c]
		decorates := previous == emojiJoiner || isDecoration[c]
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
