package problems

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

// A rule mirrors one condition of a Prometheus alert. A node can evaluate the rule without a
// Prometheus server.
type rule struct {
	name    string // the alert's name without the prefix "Smppbridge"
	variant string // distinguishes the conditions of one alert
	// separate lists this variant beside the other variants that hold for the same object.
	separate bool
	// kind is the type of the affected object. The kinds "route", "account" and "template" also
	// name the metric label that identifies the object.
	kind    string
	serious bool
	wait    time.Duration // the alert's "for" duration
	keep    time.Duration // the alert's "keep_firing_for" duration
	// cause names the alert for the underlying problem. While that alert fires, it hides this
	// rule's alert for the same object.
	cause string
	// over is the proof that the problem has recovered, once its condition is false. A rule on a
	// gauge needs none.
	over *rule
	// If partly is set, over can also be true together with the condition. The problem then affects
	// single messages, and this warning describes it.
	partly *rule
	// explained is true if even such a warning of the rule "cause" explains this problem.
	explained bool

	// The base is optional. For example, shareAbove compares value/base with the limit.
	value, base measure
	test        test
	limit       float64
	atLeast     float64 // minimum cluster-wide value for the rule to fire

	en, zh string // English and Chinese descriptions, with placeholders such as {object}
	next   string // key of the next step, without "next.", if it is not the name
	// If describe is set, it replaces en and zh with descriptions that depend on the value.
	describe func(value float64) (en, zh string)
}

// A measure selects time series of a metric. The series are summed per object, for example per
// route.
type measure struct {
	metric  string        // metric name without the prefix "smppbridge_"
	window  time.Duration // period for measuring an increase, or 0 for a gauge
	filters []filter
	until   bool // the gauge is a Unix time, and the value is the number of seconds until then
}

type filter struct {
	label   string
	pattern *regexp.Regexp
	matches bool
}

func gauge(metric string, filters ...filter) measure {
	return measure{metric: metric, filters: filters}
}

func timeUntil(metric string) measure { return measure{metric: metric, until: true} }

func increase(metric string, minutes time.Duration, filters ...filter) measure {
	return measure{metric: metric, window: minutes * time.Minute, filters: filters}
}

func with(label, pattern string) filter {
	return filter{label, regexp.MustCompile("^(?:" + pattern + ")$"), true}
}

func without(label, pattern string) filter {
	return filter{label, with(label, pattern).pattern, false}
}

// A test is the way in which a rule compares the measured value with its limit.
type test int

const (
	above test = iota
	reaches
	below
	shareAbove
	aboveWithBase    // the value exceeds the limit, and the base is positive
	aboveWithoutBase // the value exceeds the limit, and the base is 0
	aboveOtherNode   // the value exceeds the limit, and another node has a lower value
	belowQuarter     // the value is below the limit, and below a quarter of the base if there is one
)

func (r *rule) id() string { return r.name + "/" + r.variant }

func (r *rule) holds(x reading) bool {
	switch r.test {
	case reaches:
		return x.Value >= r.limit
	case below:
		return x.Value < r.limit
	case belowQuarter:
		return x.Value < r.limit && (x.Base == 0 || x.Value < x.Base/4)
	case shareAbove:
		return x.Base > 0 && x.Value/x.Base > r.limit
	case aboveWithBase:
		return x.Value > r.limit && x.Base > 0
	case aboveWithoutBase:
		return x.Value > r.limit && x.Base == 0
	}
	return x.Value > r.limit
}

// A finding is a problem and the rule that found it.
type finding struct {
	adminapi.Problem
	rule *rule
	seen time.Time // time of the last evaluation in which the condition was true
	// hidden is true if another problem is the cause of this one.
	hidden bool
}

func (f finding) key() problemKey {
	if f.rule.separate {
		return problemKey{f.rule.id(), f.Kind, f.Object}
	}
	return problemKey{f.rule.name, f.Kind, f.Object}
}

// The method "found" builds the finding for an object that meets the rule's condition. The
// argument "start" is when the problem began, or zero if that is unknown.
func (r *rule) found(object string, value float64, start time.Time) finding {
	en, zh := r.en, r.zh
	if r.describe != nil {
		en, zh = r.describe(value)
	}
	p := adminapi.Problem{
		Name: "Smppbridge" + r.name, Severity: adminapi.SeverityWarning, Kind: r.kind, Object: object,
		Since: start, Value: value, English: sentence(en, object, value), Chinese: sentence(zh, object, value),
	}
	words, next := wording.Languages(), "next."+cmp.Or(r.next, r.name)
	p.NextEnglish, p.NextChinese = words[wording.English].Text(next, object), words["zh"].Text(next, object)
	if r.serious {
		p.Severity = adminapi.SeveritySerious
	}
	return finding{Problem: p, rule: r}
}

func sentence(format, object string, value float64) string {
	whole := func(v float64) string { return fmt.Sprint(int64(v)) }
	return strings.NewReplacer("{object}", object, "{count}", whole(value), "{percent}", fmt.Sprintf("%.1f", 100*value),
		"{ms}", whole(1000*value), "{minutes}", whole(value/60), "{hours}", whole(value/3600), "{MiB}", whole(value/(1<<20))).Replace(format)
}
