package policy

import (
	"slices"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/store"
)

// advertisersAnswered returns the accounts that have told a phone to opt out by this reply, as in 回N退订,
// even if it is none of their keywords. The messages are newest first.
//
// Such a word can also answer a question, as in 取消请回N. So it does not decide who gets the reply, and it
// answers no advertisement before a message that offers it for something else.
func (p *Policy) advertisersAnswered(sent []store.SentMessage, reply string) (accounts []*Account) {
	for i := range sent {
		a := p.Accounts[sent[i].Message.Account]
		wordings := p.wordingsOfSent(&sent[i])
		optsOut := func(wording string) bool { return a.optsOutBy(template.OptOutKeyword(wording), reply) }
		offersReply := func(wording string) bool { return offers(wording, reply) }
		isKeyword := a != nil && slices.ContainsFunc(wordings, optsOut)
		switch {
		case isKeyword && a.OptOutRule.classes[p.classOfSent(&sent[i])]:
			accounts = append(accounts, a)
		case !isKeyword && slices.ContainsFunc(wordings, offersReply):
			return accounts
		}
	}
	return accounts
}

// wordingsOfSent returns the template texts that the phone may have seen. The template may have been
// edited or replaced since the submit.
func (p *Policy) wordingsOfSent(s *store.SentMessage) (wordings []string) {
	if t := p.Templates[p.Doc.CurrentTemplate(s.Template)]; t != nil {
		wordings = append(wordings, t.Text, t.Approved(), t.Tencent.Text, t.AliyunIntl.Text)
	}
	if accepted := p.termsOf(&s.Message); accepted != nil {
		was := accepted.wordings[s.Template]
		wordings = append(wordings, was.text, was.approved)
	}
	slices.Sort(wordings)
	return slices.Compact(wordings)
}

// optsOutBy reports whether a reply is an opt-out if the keyword is added to those of the account.
func (a *Account) optsOutBy(keyword, reply string) bool {
	if keyword == "" || !strings.Contains(normalizeWord(reply), normalizeWord(keyword)) {
		return false
	}
	if out, isOwnKeyword := a.OptOutRule.Match(reply); isOwnKeyword {
		return out
	}
	extended := newOptOutRule(&configs.OptOut{Words: append([]string{keyword}, a.OptOut.Words...), Exact: a.OptOut.Exact})
	out, _ := extended.Match(reply)
	return out
}

// offers reports whether a wording asks for a reply, and has this one among its words.
func offers(wording, reply string) bool {
	words := " " + spaceWords(strings.ReplaceAll(wording, "{", "$")) // A variable's name is no word.
	asksForReply := strings.Contains(words, " 回 ") || strings.Contains(words, " reply ")
	return asksForReply && strings.Contains(words, " "+spaceWords(reply))
}
