package releasedtest

import (
	"strings"
	"time"
)

const listKeys = "bind: {types: [http]}, dialects: [kannel, jasmin, his]"

// listAccounts write lists of numbers as callers of the dialects do.
var listAccounts = []account{
	{name: "blanks", protocol: dialect, keys: listKeys, cases: writtenAs(kannel, listsWithBlanks)},
	{name: "kannel", protocol: dialect, keys: listKeys, cases: writtenAs(kannel, listsWithCommas)},
	{name: "his", protocol: dialect, keys: listKeys, cases: writtenAs(ownDialect, listsWithCommas)},
}

// In these lists, a letter stands for a number. A "+" in a form is a blank, unless the caller has
// forgotten to escape it.
//
//	M  on the mainland
//	D  on the mainland, with digits that also fit California
//	U  in California, with digits that also fit the mainland
//	H  in Hong Kong
var (
	listsWithBlanks = []string{
		"D+D+D", "D+D+", "D%20D", "%20D%20D", "+D+D+D", "+D+M", "+M+D", "+M+M+M", "+86D+86D",
		"+U++U", "+H++H", "%2BU+%2BU", "%2BH+D", "+H+D",
	}
	listsWithCommas = []string{
		"D", "+M", "+U", "+H", "%20D", "%2BU", "D,D,D", "D%2CD", "D,+D", "D%2C+D", "M,+H", "+M,+M",
		"+86D,+86D", "+U,+U", "+H,+H", "%2BU,%2BU", "+D,%2BH",
	}
)

// writtenAs sends each list with a text for the mainland, and with one for abroad.
func writtenAs(form string, lists []string) func(*traffic) {
	return func(g *traffic) {
		for _, list := range lists {
			abroad := usText
			if strings.Contains(list, "H") {
				abroad = abroadText
			}
			g.addList(list, orderText, form)
			g.addList(list, abroad, form)
		}
	}
}

// addList adds a case for each letter of the list. The first case makes the request.
func (g *traffic) addList(list, text, form string) (members []*testCase) {
	spellings := map[rune]string{'M': national, 'D': doubtful, 'U': doubtful, 'H': hongKong}
	var written strings.Builder
	for _, r := range list {
		if spellings[r] == "" {
			written.WriteRune(r)
			continue
		}
		c := g.add(text)
		c.spell(spellings[r])
		c.form, c.abroad = notSubmitted, r == 'U' || r == 'H'
		written.WriteString(strings.TrimPrefix(c.to, "+"))
		members = append(members, c)
	}
	for _, c := range members {
		c.list = written.String()
	}
	members[0].form = form
	return members
}

// rateAccounts send lists and one-time codes at a low rate.
var rateAccounts = []account{
	{name: "slow", protocol: dialect, keys: listKeys + ", rate: 2, burst: 4", cases: codesBetweenLists},
}

// codesBetweenLists sends a list that needs 100 s of the rate, and then stays below the rate. A
// slow machine only makes the pauses longer, so the rate has room for each code.
func codesBetweenLists(g *traffic) {
	const (
		forOne = 600 * time.Millisecond // the rate gains a message in less time
		forAll = 4 * forOne             // it fills the bucket in less time
	)
	codes := func(inDebt bool) {
		for _, form := range g.account.forms() {
			c := g.add(codeText)
			c.form, c.pause, c.inDebt = form, forOne, inDebt
		}
	}
	codes(false)
	g.addList(strings.Repeat("M,", 199)+"M", orderText, kannel)[0].pause = forAll
	codes(true)
	for _, list := range []string{"M,M", "M"} {
		members := g.addList(list, orderText, kannel)
		members[0].pause = forAll
		for _, c := range members {
			c.inDebt = true
		}
	}
	codes(true)
}
