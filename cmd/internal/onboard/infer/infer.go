package infer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
)

// DefaultMinPercent is the recommended value of Options.MinPercent.
const DefaultMinPercent = 0.05

const (
	maxSamples = 3
	// maxSignatures limits the number of distinct SMS signatures (sender names). Texts with
	// further signatures are counted as having none.
	maxSignatures = 1000
)

// Options holds the settings for [Corpus.Infer].
type Options struct {
	// A new draft (proposed template) must match at least MinPercent percent of the texts.
	MinPercent float64
	NoSamples  bool // omit real texts and values from new drafts
	HoldOut    bool // also measure Result.HeldOut
	// Existing lists the drafts from an earlier run. A text that matches one of these drafts
	// produces no new draft.
	Existing []*drafts.Draft
	// Signatures is optional. It returns the site's signatures for [NewSigning].
	Signatures func() []string
	// Replacements is optional. Its result maps each former signature to the one that is sent instead.
	Replacements func() map[string]string
	Rest         func(text string) // optional callback for each text that matches no draft
	// Matched is an optional callback for each other text.
	Matched func(text string, d *drafts.Draft)
}

// A Result holds the drafts (proposed templates) and statistics for a corpus. Each list is
// sorted by frequency, highest first.
type Result struct {
	Texts      int
	Matched    int             // number of texts that match a draft
	Unsigned   int             // number of texts without a signature
	Drafts     []*drafts.Draft // new drafts (with ID 0) and copies of the existing drafts
	Signatures []*drafts.Signature
	Omitted    []Omitted

	// HeldOut texts were matched against trial drafts that were made without them.
	HeldOut, HeldOutMatched int
}

// Omitted describes a frequent text pattern that is not usable as a template.
type Omitted struct {
	Text   string
	Reason error
	Texts  int // estimated number of texts with this pattern
}

// Infer proposes drafts for the texts in c.
func (c *Corpus) Infer(o Options) (*Result, error) {
	var listed, former []string
	if o.Signatures != nil && slices.ContainsFunc(c.sample, hasBrackets) {
		listed = o.Signatures()
		if o.Replacements != nil {
			former = slices.Collect(maps.Keys(o.Replacements()))
		}
	}
	signs, err := NewSigning(c.sample, listed, former...)
	if err != nil {
		return nil, err
	}
	return c.inferWith(signs, o)
}

func (c *Corpus) inferWith(signs Signing, o Options) (*Result, error) {
	r := &Result{Texts: c.texts}
	for _, d := range o.Existing {
		r.Drafts = append(r.Drafts, new(*d))
		r.Drafts[len(r.Drafts)-1].Texts = 0
	}
	existing, err := newMatcher(r.Drafts)
	if err != nil {
		return nil, fmt.Errorf("an existing draft is invalid: %w", err)
	}
	bodies := make([]string, len(c.sample))
	for i, text := range c.sample {
		_, bodies[i] = signs.cut(text)
	}
	proposed, omitted, err := draftFrom(bodies, o.MinPercent, existing)
	if err == nil && o.HoldOut {
		err = r.holdOut(bodies, o.MinPercent, existing)
	}
	if err != nil {
		return nil, err
	}
	for _, p := range omitted {
		r.Omitted = append(r.Omitted, Omitted{p.draft.ForClients().Text, p.unusable, p.texts * c.texts / len(bodies)})
	}
	if err := c.count(r, o, signs, existing, proposed); err != nil {
		return nil, fmt.Errorf("temporary file for the texts: %w", err)
	}
	if o.NoSamples {
		for _, d := range proposed.drafts {
			d.RemoveSamples()
		}
	}
	r.Drafts = append(r.Drafts, proposed.drafts...)
	slices.SortStableFunc(r.Drafts, func(a, b *drafts.Draft) int { return cmp.Compare(b.Texts, a.Texts) })
	slices.SortStableFunc(r.Signatures, func(a, b *drafts.Signature) int { return cmp.Compare(b.Texts, a.Texts) })
	return r, nil
}

// draftFrom returns a matcher with the new drafts for the texts, and the wordings that cannot
// be templates.
func draftFrom(texts []string, minPercent float64, existing matcher) (m matcher, omitted []proposal, err error) {
	needed := max(minTexts, int(math.Ceil(minPercent/100*float64(len(texts)))))
	known := map[string]*drafts.Draft{}
	for _, d := range existing.drafts {
		known[d.ForClients().Text] = d
	}
	var list []*drafts.Draft
	for _, p := range propose(texts, needed) {
		if text := p.draft.ForClients().Text; p.unusable != nil {
			omitted = append(omitted, p)
		} else if same := known[text]; same != nil {
			same.Former = append(same.Former, p.draft.Former...)
		} else {
			known[text], list = p.draft, append(list, p.draft)
		}
	}
	if m, err = newMatcher(list); err != nil {
		return m, nil, err
	}
	counts := map[*drafts.Draft]int{}
	for _, text := range texts {
		if existing.match(text) == nil {
			counts[m.match(text)]++
		}
	}
	slices.SortStableFunc(omitted, func(a, b proposal) int { return cmp.Compare(b.texts, a.texts) })
	m, err = newMatcher(slices.DeleteFunc(list, func(d *drafts.Draft) bool { return counts[d] < needed }))
	return m, omitted, err
}

// holdOut estimates the coverage of future texts. It makes trial drafts from four fifths of the
// texts, and matches the other fifth. With few texts, it repeats that for further fifths.
func (r *Result) holdOut(texts []string, minPercent float64, existing matcher) error {
	const parts, enough, most = 5, 800, 25_000
	texts = slices.Clone(texts)
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(texts), func(i, j int) { texts[i], texts[j] = texts[j], texts[i] })
	texts = texts[:min(len(texts), most)]
	for part := 0; part < parts && r.HeldOut < enough; part++ {
		from, to := part*len(texts)/parts, (part+1)*len(texts)/parts
		trial, _, err := draftFrom(slices.Concat(texts[:from], texts[to:]), minPercent, existing)
		if err != nil {
			return err
		}
		for _, text := range texts[from:to] {
			if r.HeldOut++; existing.match(text) != nil || trial.match(text) != nil {
				r.HeldOutMatched++
			}
		}
	}
	return nil
}

// count counts the texts that each draft matches in the whole corpus. It also stores example
// texts and the most frequent signature in each new draft.
func (c *Corpus) count(r *Result, o Options, signs Signing, existing, proposed matcher) error {
	signatures, byDraft := map[string]*drafts.Signature{}, map[*drafts.Draft]map[string]int{}
	for _, d := range proposed.drafts {
		byDraft[d] = map[string]int{}
	}
	err := c.replay(func(text string) {
		name, body := signs.cut(text)
		if name != "" && o.Replacements != nil {
			name = cmp.Or(o.Replacements()[name], name)
		}
		signature := r.countSignature(signatures, name)
		d := existing.match(body)
		if d == nil {
			if d = proposed.match(body); d == nil {
				if o.Rest != nil {
					o.Rest(text)
				}
				return
			}
			if signature != nil {
				byDraft[d][signature.Name]++
			}
			if len(d.Samples) < maxSamples && !slices.Contains(d.Samples, body) {
				d.Samples = append(d.Samples, body)
			}
		}
		d.Texts++
		r.Matched++
		if o.Matched != nil {
			o.Matched(text, d)
		}
	})
	for d, counts := range byDraft {
		d.Signature = mostFrequent(counts)
		for i := range d.Variables {
			d.Variables[i].TooLong = d.Variables[i].TooLong * c.texts / len(c.sample)
		}
	}
	return err
}

// countSignature counts one more text for the named signature and returns that signature. If
// the name is empty or there are too many signatures, the text is counted in r.Unsigned. The
// result is then nil.
func (r *Result) countSignature(known map[string]*drafts.Signature, name string) *drafts.Signature {
	s := known[name]
	if s == nil {
		if name == "" || len(known) == maxSignatures {
			r.Unsigned++
			return nil
		}
		s = &drafts.Signature{Name: strings.Clone(name)}
		known[s.Name], r.Signatures = s, append(r.Signatures, s)
	}
	s.Texts++
	return s
}

// AddTo appends the new drafts and signatures to the given content. It returns the number of
// new drafts. Existing entries do not change.
func (r *Result) AddTo(content *drafts.Content) (added int) {
	content.Texts = cmp.Or(content.Texts, r.Texts)
	for _, s := range r.Signatures {
		if content.Signature(s.Name) == nil {
			content.Signatures = append(content.Signatures, s)
		}
	}
	for _, d := range r.Drafts {
		if d.ID == 0 {
			content.Drafts = append(content.Drafts, d)
			added++
		}
	}
	return added
}

// A matcher finds the draft for a text, using the same rules as a running node. The text's
// signature must already be removed.
type matcher struct {
	drafts []*drafts.Draft
	set    *template.Set
}

// defaultSignature is a dummy value. It is needed because template.Set requires a signature for
// each text.
const defaultSignature = "\x00"

func newMatcher(list []*drafts.Draft) (m matcher, err error) {
	templates := make([]template.Template, len(list))
	for i, d := range list {
		if templates[i], err = d.ForClients().Template(strconv.Itoa(cmp.Or(d.ID, i+1))); err != nil {
			return m, fmt.Errorf("draft %d: %w", d.ID, err)
		}
	}
	set, err := template.New(templates, []string{defaultSignature})
	return matcher{slices.Clone(list), set}, err
}

// match returns the draft that matches the text, or nil.
func (m matcher) match(body string) *drafts.Draft {
	if len(m.drafts) == 0 {
		return nil
	}
	found, err := m.set.Match(body, template.Options{Sign: defaultSignature})
	if err != nil {
		return nil
	}
	return m.drafts[found.Index]
}
