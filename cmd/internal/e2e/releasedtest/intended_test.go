package releasedtest

import (
	"slices"
	"strings"

	"smppbridge/smpp"
)

// intended lists the differences in behaviour that we have chosen. To add one, run "make released",
// take the kinds from its output, and describe the affected cases as narrowly as you can.
var intended = []difference{
	{
		reason:  "the two releases chose differently, and the later one wins",
		last:    "1e6acb86",
		kinds:   []kind{otherContent},
		upgrade: "opt-out notice",
		applies: func(o outcome) bool {
			disagree := o.latest.sent() != "" && o.latest.sent() != o.old.sent()
			return disagree && o.now.sent() == o.latest.sent() && slices.Contains(newOptOutEndings, o.ending)
		},
	},
	{
		reason:  "a phone that has opted out gets no advert by the fallback",
		last:    "1e6acb86",
		kinds:   []kind{notSent},
		upgrade: "opted out",
		applies: func(o outcome) bool {
			byFallback := strings.HasPrefix(o.old.sent(), "SMS_ANY ") && !strings.Contains(o.account.keys, "fallback_any_text")
			return o.optedOut && byFallback && o.latest.sent() == "" && slices.Contains(newOptOutEndings, o.ending)
		},
	},
	{
		reason:  "a dialect's caller sees one answer, so its list passes a limit whole or not at all",
		last:    "f47a028e",
		kinds:   []kind{notSent},
		upgrade: "whole or not at all",
		applies: func(o outcome) bool { return o.overLimit },
	},
	{
		reason:  "a CMPP client chooses the application by a reply's Dest_Id, so that is the Src_Id of its SMS",
		last:    "f47a028e",
		kinds:   []kind{otherReply},
		upgrade: "is the answered Src_Id",
		applies: func(o outcome) bool {
			return o.account.isCMPP() && !isServiceNumber(o.replyTo) && o.replyMoved(o.replyTo, source)
		},
	},
	{
		reason:  "default_alphabet also holds with a message class, unless the text has GSM's low octets",
		last:    "f47a028e",
		kinds:   []kind{otherContent},
		upgrade: "message class",
		applies: func(o outcome) bool {
			trueGSM := strings.ContainsFunc(o.octets(), func(r rune) bool { return r < 0x20 && !strings.ContainsRune("\t\r\n", r) })
			return o.coding.hasClass() && o.account.alphabet != smpp.AlphabetGSM7 && !trueGSM
		},
	},
	{
		reason:  "a list above the burst leaves a debt, during which only codes pass",
		last:    "f47a028e",
		kinds:   []kind{notSent},
		upgrade: "during a list's",
		applies: func(o outcome) bool { return o.inDebt && o.text != codeText },
	},
	{
		reason:  "an unescaped plus before a North American number is a plus",
		last:    "f47a028e",
		kinds:   []kind{notSent},
		upgrade: "as North American",
		applies: func(o outcome) bool { return o.list != "" && o.abroad && o.text == orderText },
	},
	{
		reason:  "a row without an OutId may be the call, so there is no second SMS",
		last:    "f47a028e",
		kinds:   []kind{otherContent, otherReceipt, otherQuery},
		upgrade: "a fitting SMS",
		applies: func(o outcome) bool {
			once := o.now.sent()
			return o.lost.Executed && o.old.sent() == once+" | "+once
		},
	},
	{
		reason:  "another program's older row is not the lost call",
		last:    "a7228404",
		kinds:   []kind{otherContent, otherReceipt, otherQuery},
		upgrade: "despite another program's",
		applies: func(o outcome) bool { return o.earlier != "" && o.old.sent() == "" && o.now.sentOnce() },
	},
	{
		reason:  "a catch-all of another class takes no code and no promotion",
		last:    "a7228404",
		kinds:   []kind{notSent},
		upgrade: "template of another class",
		applies: func(o outcome) bool { return isCatchAll(o.old.sent()) && o.hasRulesOnOtherSide() },
	},
	{
		reason:  "a reply keeps a service number that an account claims",
		last:    "a7228404",
		kinds:   []kind{otherReply},
		upgrade: "keeps a Dest_Id",
		applies: func(o outcome) bool { return isServiceNumber(o.replyTo) && o.replyMoved(source, o.replyTo) },
	},
	{
		reason:  "if the other pluses of a list are blanks, the first one is a blank too",
		last:    "a7228404",
		kinds:   []kind{notSent},
		upgrade: "the first plus is a blank",
		applies: func(o outcome) bool {
			isFirst := strings.HasPrefix(o.list, "+"+o.to)
			return isFirst && !o.abroad && o.text == usText
		},
	},
	{
		reason:  "a drain waits until a CMPP client pauses",
		last:    "a7228404",
		kinds:   []kind{otherDrain},
		upgrade: "a CMPP client's pause",
		applies: func(o outcome) bool { return o.account.isCMPP() && o.now[fact{kind: otherDrain}] == noLoss },
	},
	{
		reason:  "a repeated part can begin another text, so it gets a message_id and a receipt of its own",
		last:    "a7228404",
		kinds:   []kind{otherResponse, otherReceipt},
		upgrade: "message_ids and receipts of their own",
		applies: func(o outcome) bool {
			return o.repeated && o.isInParts() && o.account.hasDedupe() && o.differsOnlyInIDs()
		},
	},
	{
		reason:  "a part is read by its own data_coding",
		last:    "a7228404",
		kinds:   []kind{otherContent},
		upgrade: "its own data_coding",
		applies: func(o outcome) bool { return o.secondText != "" && !o.sentAsWritten(o.old) && o.sentAsWritten(o.now) },
	},
	{
		reason:  "the receipts of an earlier run do not fail smppload",
		last:    "a7228404",
		kinds:   []kind{otherExit},
		upgrade: "earlier runs",
		applies: func(o outcome) bool {
			succeeds := o.now[fact{kind: otherExit}] == "exit code 0"
			return succeeds && strings.HasSuffix(o.situation.name, afterInterruption)
		},
	},
	{
		reason:  "a failure is not shortened by the template for a success",
		last:    "e5ac573d",
		kinds:   []kind{notSent},
		upgrade: "no longer shortened by another template",
		applies: func(o outcome) bool { return o.ending == failedEnding && strings.HasPrefix(o.old.sent(), "SMS_DONE ") },
	},
	{
		reason:  "the provider refuses arrows and ticks, and an omission would lose their meaning",
		last:    "fac022d3",
		kinds:   []kind{otherContent},
		upgrade: "keep their meaning",
		applies: outcome.spellsSymbols,
	},
	{
		reason:  "no account is known to send √ and ×, and a lone ◇ is a bullet",
		last:    "419ab42a",
		kinds:   []kind{otherContent},
		upgrade: "only Chinese characters, ASCII and ordinary punctuation",
		applies: outcome.spellsSymbols,
	},
}

// replyMoved reports whether a reply is the same as before, except for the number that it is addressed to.
func (o outcome) replyMoved(from, to string) bool {
	reply := fact{kind: otherReply}
	return o.reply != "" && o.now[reply] == strings.ReplaceAll(o.old[reply], " to "+from+",", " to "+to+",")
}
