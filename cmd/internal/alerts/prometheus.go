package alerts

import (
	"fmt"
	"strings"
	"time"
)

// A Rule is an alert's part of configs/alerts.yml. Its texts can have several lines. The tabs at
// their starts are dropped, and further blanks stay.
type Rule struct {
	Record  *Recording // a recording rule that Expr needs
	Note    string     // a comment for the file's reader
	Expr    string
	Summary string
	// Cause and Follows are labels. Alertmanager suppresses an alert while another alert's cause is
	// among the words that it follows. [CauseFirst] folds such problems.
	Cause, Follows string
}

// A Recording is a recording rule.
type Recording struct{ Name, Note, Expr string }

const fileHeader = `# Prometheus alert rules for smppbridge. The thresholds suit a busy system of a bank: look at each before use.
# severity page: wake the operator on duty. severity warn: look at it today.
# The rules need Prometheus 2.42 or later, and the nodes of one cluster as job "smppbridge".
# The manual's monitoring.md explains the labels "cause" and "follows". A cause must fire before its consequences.
# In the source tree, "make manual" writes this file from cmd/internal/alerts.
groups:
`

var manualURL = &Recording{
	Name: "smppbridge:manual",
	Note: "All runbook links begin with this URL. $1 is the address of the running node with the most free disk space.",
	Expr: `label_replace(topk(1, smppbridge_cluster_disk_free_bytes or on () up{job="smppbridge"}), "url", "http://$1/manual", "instance", "(.*)")`,
}

// runbookPrefix expands to the newest series of manualURL. The previous one stays visible for five minutes
// if Prometheus does not mark it as stale, as after its restart.
const runbookPrefix = `{{ range query "topk(1, timestamp(smppbridge:manual))" }}{{ .Labels.url }}/{{ end }}`

// RuleFile returns the text of configs/alerts.yml.
func RuleFile() string {
	var f ruleFile
	f.WriteString(fileHeader)
	for i, g := range groups {
		f.line(2, "- name: smppbridge-"+g.name)
		f.line(4, "rules:")
		if i == 0 {
			f.recording(manualURL)
		}
		for _, a := range g.alerts {
			f.alert(a)
		}
	}
	return strings.TrimSuffix(f.String(), "\n")
}

type ruleFile struct{ strings.Builder }

func (f *ruleFile) recording(r *Recording) {
	f.comment(6, r.Note)
	f.line(6, "- record: "+r.Name)
	f.text(8, "expr", r.Expr)
	f.WriteString("\n")
}

func (f *ruleFile) alert(a *Alert) {
	r := a.Prometheus
	if r.Record != nil {
		f.recording(r.Record)
	}
	f.line(6, "- alert: "+a.FullName())
	f.comment(8, r.Note)
	f.text(8, "expr", r.Expr)
	f.duration("for", a.Wait)
	f.duration("keep_firing_for", a.Keep)
	labels := "severity: warn"
	if a.Serious {
		labels = "severity: page"
	}
	if r.Cause != "" {
		labels += ", cause: " + r.Cause
	}
	if r.Follows != "" {
		labels += ", follows: " + r.Follows
	}
	f.line(8, "labels: {"+labels+"}")
	f.line(8, "annotations:")
	f.text(10, "summary", r.Summary)
	f.text(10, "runbook", runbookPrefix+a.Runbook())
	f.WriteString("\n")
}

// duration writes d in its largest whole unit, unless it is 0.
func (f *ruleFile) duration(key string, d time.Duration) {
	for i, unit := range []time.Duration{24 * time.Hour, time.Hour, time.Minute, time.Second} {
		if d > 0 && d%unit == 0 {
			f.line(8, fmt.Sprintf("%s: %d%c", key, d/unit, "dhms"[i]))
			return
		}
	}
}

// text writes a key and its text, in the plainest style that YAML allows.
func (f *ruleFile) text(indent int, key, text string) {
	switch {
	case strings.Contains(text, "\n"):
		f.line(indent, key+": >-")
		for _, line := range lines(text) {
			f.line(indent+2, line)
		}
	case strings.IndexAny(text, `{["'`) == 0 || strings.Contains(text, ": ") || strings.Contains(text, " #"):
		f.line(indent, key+": '"+strings.ReplaceAll(text, "'", "''")+"'")
	default:
		f.line(indent, key+": "+text)
	}
}

func (f *ruleFile) comment(indent int, text string) {
	for _, line := range lines(text) {
		f.line(indent, "# "+line)
	}
}

func (f *ruleFile) line(indent int, text string) {
	f.WriteString(strings.Repeat(" ", indent) + text + "\n")
}

func lines(text string) (list []string) {
	for line := range strings.Lines(strings.TrimSpace(text)) {
		list = append(list, strings.Trim(line, "\t\n"))
	}
	return list
}
