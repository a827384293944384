package wording

import (
	"regexp"
	"strings"
)

// ClassName returns the name of a built-in class. English keeps the names that the policy uses.
func (l *Language) ClassName(class string) string {
	if l.Code == English {
		return class
	}
	return l.Word("unused.class."+class, class)
}

// CarrierName returns the name of a carrier. English keeps the names that the API uses.
func (l *Language) CarrierName(carrier string) string {
	if l.Code == English {
		return carrier
	}
	return l.Word("statistics.carrier."+carrier, carrier)
}

// ClassNames is like [Language.Names], for classes.
func (l *Language) ClassNames(classes []string) string {
	var names []string
	for _, class := range classes {
		names = append(names, l.ClassName(class))
	}
	return l.Names(names)
}

// Author translates the authors that are not users, such as "[file on n1]".
func (l *Language) Author(by string) string {
	if node, ok := strings.CutPrefix(by, "[file on "); ok {
		return l.Text("history.file", strings.TrimSuffix(node, "]"))
	}
	return l.Word("history.by."+by, by)
}

// A version's reason is stored as "SUMMARY: the operator's words", also by earlier releases. These
// are the summaries that are not commands.
var (
	rollbackSummary = regexp.MustCompile(`^rollback to (\d+)$`)
	trialSummary    = regexp.MustCompile(`^trial with (\S+) for (\S+)$`)
	verdictSummary  = regexp.MustCompile(`^trial of version (\d+) with (\S+) (passed|undone)$`)
	figure          = regexp.MustCompile(`\d+(?:\.\d+%)?`)
)

// ChangeReason translates the reason of a policy version. The operator's own words stay.
func (l *Language) ChangeReason(reason string) string {
	if l.Code == English {
		return reason
	}
	summary, rest, _ := strings.Cut(reason, ": ")
	text := l.changeCommand(summary)
	if m := rollbackSummary.FindStringSubmatch(summary); m != nil {
		text = l.Text("history.rollback", m[1])
	} else if m := trialSummary.FindStringSubmatch(summary); m != nil {
		text = l.Text("history.trial", m[1], m[2])
		if rollback, own, _ := strings.Cut(rest, ": "); rollbackSummary.MatchString(rollback) {
			rest = strings.TrimSuffix(l.ChangeReason(rollback)+"："+own, "：")
		}
	} else if m := verdictSummary.FindStringSubmatch(summary); m != nil {
		text, rest = l.Text("history."+m[3], m[1], m[2]), l.verdictCauses(rest)
	}
	switch {
	case text == "":
		return reason
	case rest == "":
		return text
	}
	return text + "：" + rest
}

// changeCommand translates a summary such as "account set shop rate". It returns "" for other texts.
func (l *Language) changeCommand(summary string) string {
	fields := strings.Fields(summary)
	if len(fields) < 3 {
		return ""
	}
	key, names := "history."+fields[0]+"."+fields[1], fields[2:]
	if l.Word(key, "") == "" {
		return ""
	}
	switch key {
	case "history.account.set":
		for i, setting := range names[1:] {
			names[1+i] = l.Word("setting."+setting, setting)
		}
		return l.Text(key, names[0], strings.Join(names[1:], "、"))
	case "history.account.password":
		if key += strings.Join(names[1:], ""); l.Word(key, "") == "" {
			return ""
		}
		return l.Text(key, names[0])
	case "history.price.set":
		return l.Text(key, l.ClassNames(names))
	}
	return l.Text(key, strings.Join(names, " "))
}

// verdictCauses translates why a trial has ended. The key of a cause has # for each figure.
func (l *Language) verdictCauses(text string) string {
	causes := strings.Split(text, "; ")
	for i, cause := range causes {
		var figures []any
		for _, f := range figure.FindAllString(cause, -1) {
			figures = append(figures, f)
		}
		key := "history.cause." + figure.ReplaceAllString(cause, "#")
		if nodes, ok := strings.CutPrefix(cause, "refused submits not counted on "); ok {
			causes[i] = l.Text("history.unanswered", nodes)
		} else if l.Word(key, "") != "" {
			causes[i] = l.Text(key, figures...)
		}
	}
	return strings.Join(causes, "；")
}
