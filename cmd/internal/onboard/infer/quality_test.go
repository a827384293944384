package infer

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"testing"
	"time"

	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/onboard/textgen"
)

var (
	fileFlag  = flag.String("file", "testdata/templates.txt", "file with one template per line")
	linesFlag = flag.String("lines", "", "range of lines to use, such as 1-70 (default: all)")
	seedFlag  = flag.Uint64("seed", 1, "seed of the generated texts")
	textsFlag = flag.Int("texts", 10_000, "number of texts per day")
	dirtFlag  = flag.Float64("dirt", 0.05, "share of damaged texts in the second run of TestQuality")
	showFlag  = flag.Bool("show", false, "print the drafts that differ from the templates")
)

func newGenerator(t testing.TB) (*textgen.Generator, []string) {
	t.Helper()
	data, err := os.ReadFile(*fileFlag)
	if err != nil {
		t.Fatal(err)
	}
	templates := textgen.Lines(string(data))
	if *linesFlag != "" {
		var first, last int
		if _, err := fmt.Sscanf(*linesFlag, "%d-%d", &first, &last); err != nil || first < 1 || last < first || last > len(templates) {
			t.Fatalf("-lines = %q, want a range within 1-%d", *linesFlag, len(templates))
		}
		templates = templates[first-1 : last]
	}
	g, err := textgen.New(templates, *seedFlag)
	if err != nil {
		t.Fatal(err)
	}
	return g, templates
}

func newCorpus(t testing.TB) *Corpus {
	t.Helper()
	c, err := NewCorpus()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

func mustInfer(t testing.TB, c *Corpus) *Result {
	t.Helper()
	r, err := c.Infer(Options{MinPercent: DefaultMinPercent})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func inferDay(t testing.TB, g *textgen.Generator, day textgen.Options) *Result {
	t.Helper()
	c := newCorpus(t)
	for text := range g.Texts(day) {
		c.Add("【青禾生活】" + text.Text)
	}
	return mustInfer(t, c)
}

// TestQuality generates one day's SMS texts from known templates, and infers draft templates
// from those texts. The drafts must match most of the next day's texts. With -v, the test
// prints the results.
func TestQuality(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	clean := measure(t, 0)
	if clean < 95 {
		t.Errorf("the drafts match %.2f%% of the next day's texts, want at least 95%%", clean)
	}
	if *dirtFlag > 0 {
		if loss := clean - measure(t, *dirtFlag); loss > 100**dirtFlag {
			t.Errorf("damaged texts lowered the match rate by %.2f%%, want at most the percentage of damaged texts", loss)
		}
	}
}

// measure infers draft templates from one day's texts. It returns the drafts' match rate on the
// next day's texts, in percent. The argument "dirt" is the fraction of texts that the generator
// damages.
func measure(t *testing.T, dirt float64) float64 {
	g, templates := newGenerator(t)
	day := textgen.Options{Count: *textsFlag, Chatter: textgen.UsualChatter, Dirt: dirt}
	start := time.Now()
	r := inferDay(t, g, day)
	elapsed := time.Since(start).Round(time.Millisecond)
	m, err := newMatcher(r.Drafts)
	if err != nil {
		t.Fatal(err)
	}
	day.Day++
	matched := 0
	for text := range g.Texts(day) {
		if m.match(text.Text) != nil {
			matched++
		}
	}
	percent, ratio := 100*float64(matched)/float64(day.Count), float64(len(r.Drafts))/float64(len(templates))
	exact := countExact(t, r, templates)
	// The error is ignored: this file exists only on Linux, and is needed only to log the peak
	// memory use.
	status, _ := os.ReadFile("/proc/self/status")
	t.Logf("dirt %g: %d drafts for %d templates (%.2f), %d exact; same day %.2f%%, next day %.2f%%; lint errors %d; %v; %s",
		dirt, len(r.Drafts), len(templates), ratio, exact, 100*float64(r.Matched)/float64(r.Texts), percent,
		lint(t, r), elapsed, regexp.MustCompile(`VmHWM.*`).Find(status))
	if ratio > 1.3 || 2*exact < len(templates) {
		t.Errorf("got %.2f drafts per template, want at most 1.3; %d templates were inferred exactly, want at least half", ratio, exact)
	}
	return percent
}

// lint returns the number of drafts that "template lint --drafts" would refuse.
func lint(t *testing.T, r *Result) (refused int) {
	for d, findings := range check.All(r.Drafts) {
		if findings.HasError() {
			refused++
			t.Errorf("lint refuses %q: %v", d.Text, findings)
		}
	}
	return refused
}

// countExact counts the inferred drafts that have the same fixed text as one of the original
// templates.
func countExact(t *testing.T, r *Result, templates []string) (exact int) {
	variables := regexp.MustCompile(`(` + drafts.Placeholder.String() + `)+`)
	wanted := map[string]bool{}
	for _, text := range templates {
		wanted[variables.ReplaceAllString(text, "§")] = true
	}
	for _, d := range r.Drafts {
		if wanted[variables.ReplaceAllString(d.Text, "§")] {
			exact++
		} else if *showFlag {
			t.Log(d.Texts, d.Text)
		}
	}
	for _, o := range r.Omitted {
		if *showFlag && 100*o.Texts > r.Texts {
			t.Log("omitted:", o)
		}
	}
	return exact
}

func TestEqualInputGivesEqualDrafts(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	g, _ := newGenerator(t)
	day := textgen.Options{Count: 2000, Chatter: 0.1, Dirt: 0.1}
	if !reflect.DeepEqual(inferDay(t, g, day), inferDay(t, g, day)) {
		t.Error("two runs on the same texts gave different results")
	}
}

func TestChatterGivesNoDraft(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	g, _ := newGenerator(t)
	for _, d := range inferDay(t, g, textgen.Options{Count: *textsFlag, Chatter: 1}).Drafts {
		t.Errorf("unexpected draft %q for %d texts", d.Text, d.Texts)
	}
}

func BenchmarkMillionTexts(b *testing.B) {
	g, _ := newGenerator(b)
	for b.Loop() {
		inferDay(b, g, textgen.Options{Count: 1_000_000, Chatter: textgen.UsualChatter})
	}
}
