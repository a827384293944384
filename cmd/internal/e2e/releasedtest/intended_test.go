package releasedtest

import (
	"slices"
	"strings"

	"smppbridge/smpp"
)

// intended lists the differences in behaviour that we have chosen. To add one, run "make released",
// take the kind from its output, and describe the affected cases as narrowly as you can.
var intended = []difference{
	{
		reason:  "the two releases chose differently, and the later one wins",
		last:    "1e6acb86",
		kind:    otherContent,
		upgrade: "opt-out notice",
		applies: func(o outcome) bool {
			disagree := o.latest.sent() != "" && o.latest.sent() != o.old.sent()
			return disagree && o.now.sent() == o.latest.sent() && slices.Contains(newOptOutEndings, o.ending)
		},
	},
	{
		reason:  "a phone that has opted out gets no advert by the fallback",
		last:    "1e6acb86",
		kind:    notSent,
		upgrade: "opted out",
		applies: func(o outcome) bool {
			byFallback := strings.HasPrefix(o.old.sent(), "SMS_ANY ") && !strings.Contains(o.account.keys, "fallback_any_text")
			return o.optedOut && byFallback && o.latest.sent() == "" && slices.Contains(newOptOutEndings, o.ending)
		},
	},
	{
		reason:  "a dialect's caller sees one answer, so its list passes a limit whole or not at all",
		last:    "f47a028e",
		kind:    notSent,
		upgrade: "whole or not at all",
		applies: func(o outcome) bool { return o.overLimit },
	},
	{
		reason:  "a CMPP client chooses the application by a reply's Dest_Id, so that is the Src_Id of its SMS",
		last:    "f47a028e",
		kind:    otherReply,
		upgrade: "Dest_Id",
		applies: func(o outcome) bool {
			reply := fact{kind: otherReply}
			return o.account.isCMPP() && o.reply != "" && o.now[reply] == strings.ReplaceAll(o.old[reply], destCode, source)
		},
	},
	{
		reason:  "default_alphabet also holds with a message class, unless the text has GSM's low octets",
		last:    "f47a028e",
		kind:    otherContent,
		upgrade: "message class",
		applies: func(o outcome) bool {
			trueGSM := strings.ContainsFunc(o.octets(), func(r rune) bool { return r < 0x20 && !strings.ContainsRune("\t\r\n", r) })
			return o.coding.hasClass() && o.account.alphabet != smpp.AlphabetGSM7 && !trueGSM
		},
	},
}
