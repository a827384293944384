package wording

import (
	"regexp"
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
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

// ChangeReason returns the command of a policy version, and then the operator's own words.
func (l *Language) ChangeReason(v adminapi.PolicyVersion) string {
	if v.Command == nil {
		return l.earlierReason(v.Reason)
	}
	return l.withReason(l.ChangeCommand(*v.Command), v.OperatorReason)
}

func (l *Language) withReason(command, reason string) string {
	if command == "" || reason == "" {
		return command + reason
	}
	return strings.TrimSuffix(command+l.Text("history.colon")+reason, ": ")
}

// ChangeCommand says what has made a policy version. It returns "" for a whole document.
func (l *Language) ChangeCommand(c adminapi.PolicyCommand) string {
	var details []string
	for _, detail := range c.Details {
		details = append(details, l.ChangeCommand(detail))
	}
	return l.withReason(l.commandName(c), strings.Join(details, l.Text("history.semicolon")))
}

func (l *Language) commandName(c adminapi.PolicyCommand) string {
	key := "history." + c.Name
	switch c.Name {
	case adminapi.CommandApply, adminapi.CommandFile, adminapi.CommandEdit: // A summary is a client's own words.
		return strings.Join(c.Args, " ")
	case adminapi.CommandAccountSet:
		return l.Text(key, c.Args[0], l.settingNames(c.Args[1:]))
	case adminapi.CommandPriceSet:
		if l.Code == English {
			return l.Text(key, strings.Join(c.Args, " "))
		}
		return l.Text(key, l.ClassNames(c.Args))
	case adminapi.TrialUnanswered:
		return l.Text(key, strings.Join(c.Args, ", "))
	}
	var args []any
	for _, arg := range c.Args {
		args = append(args, arg)
	}
	return l.Text(key, args...)
}

func (l *Language) settingNames(keys []string) string {
	if l.Code == English {
		return strings.Join(keys, " ")
	}
	var names []string
	for _, key := range keys {
		names = append(names, l.Word("setting."+key, key))
	}
	return strings.Join(names, "、")
}

// AuditReason returns the reason of an audit entry. A node writes only two reasons itself: the
// verdict of a trial, and the default for a rollback. All others are typed, and stay as they are.
func (l *Language) AuditReason(e adminapi.AuditEntry) string {
	if e.Action != "POST policy" {
		return e.Reason
	}
	isVerdict := e.By == "[trial]" && e.Address == ""
	rollback := rollbackSummary.FindStringSubmatch(e.Reason)
	if isVerdict || rollback != nil && slices.Contains(strings.Fields(e.Target), "version="+rollback[1]) {
		return l.earlierReason(e.Reason)
	}
	return e.Reason
}

// Before cluster version 7, a version's reason was stored as "SUMMARY: the operator's words".
var (
	rollbackSummary = regexp.MustCompile(`^rollback to (\d+)$`)
	trialSummary    = regexp.MustCompile(`^trial with (\S+) for (\S+)$`)
	verdictSummary  = regexp.MustCompile(`^trial of version (\d+) with (\S+) (passed|undone)$`)
	figure          = regexp.MustCompile(`\d+(?:\.\d+%)?`)
)

// earlierReason translates the summary at the start of such a reason.
func (l *Language) earlierReason(reason string) string {
	if l.Code == English {
		return reason
	}
	summary, rest, _ := strings.Cut(reason, ": ")
	if m := rollbackSummary.FindStringSubmatch(summary); m != nil {
		return l.withReason(l.Text("history.rollback", m[1]), rest)
	}
	if m := trialSummary.FindStringSubmatch(summary); m != nil {
		if rollback, _, _ := strings.Cut(rest, ": "); rollbackSummary.MatchString(rollback) {
			rest = l.earlierReason(rest)
		}
		return l.withReason(l.Text("history.trial", m[1], m[2]), rest)
	}
	if m := verdictSummary.FindStringSubmatch(summary); m != nil {
		causes := strings.Split(rest, "; ")
		for i, cause := range causes {
			causes[i] = l.earlierCause(cause)
		}
		return l.withReason(l.Text("history."+m[3], m[1], m[2]), strings.Join(causes, "；"))
	}
	if command, ok := earlierEdit(summary); ok {
		return l.withReason(l.commandName(command), rest)
	}
	return reason
}

// earlierEdit reads a summary such as "account set shop rate".
func earlierEdit(summary string) (c adminapi.PolicyCommand, ok bool) {
	fields := strings.Fields(summary)
	if len(fields) < 3 {
		return c, false
	}
	c = adminapi.NewPolicyCommand(fields[0]+"."+fields[1], fields[2:]...)
	switch c.Name {
	case adminapi.CommandAccountSet, adminapi.CommandPriceSet:
		return c, true
	case adminapi.CommandAccountAdd, adminapi.CommandAccountRemove, adminapi.CommandTemplateAdd, adminapi.CommandSignatureAdd:
		return adminapi.NewPolicyCommand(c.Name, strings.Join(c.Args, " ")), true
	case adminapi.CommandPassword:
		names := map[string]string{"": c.Name, "--again": adminapi.CommandPasswordAgain, "--finish": adminapi.CommandPasswordFinish}
		c.Name, ok = names[strings.Join(c.Args[1:], "")]
	}
	return c, ok
}

// earlierCause translates one cause of a trial's verdict.
func (l *Language) earlierCause(cause string) string {
	if nodes, ok := strings.CutPrefix(cause, "refused submits not counted on "); ok {
		return l.commandName(adminapi.NewPolicyCommand(adminapi.TrialUnanswered, nodes))
	}
	for _, name := range []string{adminapi.TrialFailures, adminapi.TrialLimit, adminapi.TrialFewResults, adminapi.TrialUncounted, adminapi.TrialNoJournal} {
		if c := adminapi.NewPolicyCommand(name, figure.FindAllString(cause, -1)...); english().commandName(c) == cause {
			return l.commandName(c)
		}
	}
	return cause
}
