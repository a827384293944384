// Package textgen generates SMS texts from templates. Tests use the texts to measure how well
// templates are inferred from a log.
//
// Template frequencies follow Zipf's law: the nth most frequent template is used 1/n times as
// often as the first. The name of a variable determines which values it gets; see values.go.
package textgen

import (
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
)

// Chatter is the template index of a text that was not made from a template.
const Chatter = -1

// UsualChatter is the fraction of texts in a typical log that follow no template.
const UsualChatter = 0.02

// A Text is one generated message.
type Text struct {
	Text     string
	Template int  // index of its template, or Chatter
	Dirty    bool // whether the text was damaged on purpose
}

// Options describe the texts of one day.
type Options struct {
	Count   int     // number of texts
	Day     int     // day number, which seeds the random choices
	Chatter float64 // fraction of texts without a template, from 0 to 1
	Dirt    float64 // fraction of texts that are damaged on purpose, from 0 to 1
}

// A Generator fills templates with values. The same seed and options always produce the same
// texts.
type Generator struct {
	seed      uint64
	templates []pattern
	byRank    []int // template indexes, the most frequent first
	ranks     zipf
}

// A pattern is a parsed template. Its text is fixed[0], variables[0], fixed[1] and so on, and
// ends with a fixed part.
type pattern struct {
	fixed     []string
	variables []form
}

// Lines returns the templates of a file that has one template per line.
func Lines(file string) []string {
	return strings.FieldsFunc(file, func(c rune) bool { return c == '\n' || c == '\r' })
}

// New parses templates whose variables are written as ${name}. An unknown name is an error.
func New(templates []string, seed uint64) (*Generator, error) {
	if len(templates) == 0 {
		return nil, errors.New("there are no templates")
	}
	g := &Generator{seed: seed, ranks: newZipf(len(templates)), byRank: rand.New(rand.NewPCG(seed, 0)).Perm(len(templates))}
	for i, text := range templates {
		p, err := parse(text)
		if err != nil {
			return nil, fmt.Errorf("template %d: %w", i+1, err)
		}
		g.templates = append(g.templates, p)
	}
	return g, nil
}

func parse(text string) (pattern, error) {
	parts := strings.Split(text, "${")
	p := pattern{fixed: []string{parts[0]}}
	for _, part := range parts[1:] {
		name, fixed, closed := strings.Cut(part, "}")
		if !closed {
			return p, errors.New("a variable has no closing brace")
		}
		if forms[name] == nil {
			return p, fmt.Errorf("unknown variable name %q", name)
		}
		p.fixed, p.variables = append(p.fixed, fixed), append(p.variables, forms[name])
	}
	return p, nil
}

// Texts yields the texts of one day.
func (g *Generator) Texts(o Options) iter.Seq[Text] {
	return func(yield func(Text) bool) {
		r := rand.New(rand.NewPCG(g.seed, uint64(2*o.Day+1)))
		dirt := rand.New(rand.NewPCG(g.seed, uint64(2*o.Day+2)))
		var parts []string
		for range o.Count {
			t := Text{Template: Chatter}
			if r.Float64() < o.Chatter {
				parts = append(parts[:0], chatter(r))
			} else {
				t.Template = g.byRank[g.ranks.draw(r)]
				parts = g.templates[t.Template].fill(parts[:0], r)
			}
			if t.Dirty = dirt.Float64() < o.Dirt; t.Dirty {
				t.Text = damage(parts, dirt)
			} else {
				t.Text = strings.Join(parts, "")
			}
			if !yield(t) {
				return
			}
		}
	}
}

// Strings returns the texts of one day without their template indexes.
func (g *Generator) Strings(o Options) []string {
	texts := make([]string, 0, o.Count)
	for t := range g.Texts(o) {
		texts = append(texts, t.Text)
	}
	return texts
}

// fill generates one text and appends its pieces to parts. Fixed pieces alternate with
// generated values.
func (p pattern) fill(parts []string, r *rand.Rand) []string {
	for i, value := range p.variables {
		parts = append(parts, p.fixed[i], value(r))
	}
	return append(parts, p.fixed[len(p.variables)])
}

// damage joins the parts of a text and adds one defect. The result always differs from the
// undamaged text.
func damage(parts []string, r *rand.Rand) string {
	clean := strings.Join(parts, "")
	text := clean
	for text == clean {
		switch r.IntN(5) {
		case 0:
			text = strings.ReplaceAll(clean, "，", ",")
		case 1:
			if len(parts) > 1 {
				parts[1+2*r.IntN(len(parts)/2)] = ""
				text = strings.Join(parts, "")
			}
		case 2:
			chars := []rune(clean)
			text = string(chars[:min(len(chars), 40)])
		case 3:
			text = clean + strings.Repeat(" ", 1+r.IntN(3))
		case 4:
			text = strings.TrimSuffix(clean, "。")
		}
	}
	return text
}

// zipf holds the cumulative sums of the weights 1, 1/2, 1/3 and so on.
type zipf []float64

func newZipf(n int) zipf {
	z, sum := make(zipf, n), 0.0
	for i := range z {
		sum += 1 / float64(i+1)
		z[i] = sum
	}
	return z
}

func (z zipf) draw(r *rand.Rand) int {
	i, _ := slices.BinarySearch(z, r.Float64()*z[len(z)-1])
	return i
}
