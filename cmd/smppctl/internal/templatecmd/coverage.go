package templatecmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/onboard/source"
	"smppbridge/cmd/smppctl/internal/policycmd"
	"smppbridge/configs/i18n"
)

type coverageFlags struct {
	ExplainFlags
	source source.Options
	show   bool
	least  float64
	shapes int
}

func newCoverage() *cobra.Command {
	var f coverageFlags
	cmd := &cobra.Command{
		Use:   "coverage [--policy FILE] TEXTS",
		Short: "Count the messages in a file that match a template, and explain the others",
		Long: `Match real messages against the templates of a policy, and count the matches of each template.
TEXTS is a file, or "-" for standard input. It can have one message per line, or be a log of Kannel or
Jasmin, an SMPP capture, a CSV file or an .xlsx file. The format, gzip compression and the encoding
(UTF-8, UTF-16 or GB18030) are detected.

Refused messages are listed with the reason, the nearest template and the first difference. They are
grouped by shape, which hides their content: a run of digits becomes 9, a run of letters becomes a,
and a run of Chinese characters becomes 字. --show also prints one real message of each group.

The command exits with 1 if fewer than --least percent of the messages match.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return runCoverage(cmd, f, args[0]) },
	}
	policycmd.PolicyOrInForceFlag(cmd, &f.Policy)
	cli.HTTPFlag(cmd, &f.Node)
	cmd.Flags().StringVar(&f.Sign, "sign", "", "SignName for messages without a signature")
	cmd.Flags().StringVar(&f.Account, "account", "", "use the templates, signatures and sign_name of this system_id")
	cmd.Flags().BoolVar(&f.show, "show", false, "print one real message of each shape")
	f.source.AddFlags(cmd.Flags())
	cmd.Flags().Float64Var(&f.least, "least", 0, "minimum percentage of messages that must match")
	cmd.Flags().IntVar(&f.shapes, "shapes", 50, "maximum number of shapes to print, the most frequent first")
	return cmd
}

var errCoverage = i18n.Errorf("fewer texts match than --least requires")

func runCoverage(cmd *cobra.Command, f coverageFlags, path string) error {
	x, err := f.loadExplainer(cmd.Context())
	if err != nil {
		return err
	}
	c := &coverage{words: cli.TerminalLanguage(cmd), explainer: x, matched: map[string]int{}, missed: map[missKey]*miss{}}
	if err := c.read(cmd, path, f.source); err != nil {
		return err
	}
	if err := c.print(cmd.OutOrStdout(), f); err != nil {
		return err
	}
	if c.hasUnsigned {
		f.suggestAccount(cmd)
	}
	if c.total > 0 && 100*float64(c.total-c.misses) < f.least*float64(c.total) {
		return errCoverage
	}
	return nil
}

// A coverage counts how many message texts match a template, and how many the policy refuses.
type coverage struct {
	words     *wording.Language
	explainer *policy.Explainer

	total, misses int
	matched       map[string]int // number of matches for each template
	missed        map[missKey]*miss
	hasUnsigned   bool // a text was refused because it has no signature
}

// A missKey identifies a group of similar texts that the policy refuses. The key does not
// reveal the content of the texts.
type missKey struct {
	shape, why string
	nearest    string // the most similar template and its first difference (may be empty)
}

type miss struct {
	missKey
	count   int
	example string
}

// read matches each text in a file against the templates. It also prints a summary of the file
// to standard error. The summary is omitted for a plain text file with no skipped entries.
func (c *coverage) read(cmd *cobra.Command, path string, opts source.Options) error {
	var damaged []int
	opts.Damaged = func(line int, raw string) {
		damaged = append(damaged, line)
		c.count(raw)
	}
	summary, err := source.ReadFile(path, cmd.InOrStdin(), opts, c.count)
	if err != nil {
		return err
	}
	if summary.Format != "text" || len(summary.Skipped) > 0 {
		fmt.Fprintln(cmd.ErrOrStderr(), summary.In(c.words))
	}
	if len(damaged) > 0 {
		cmd.PrintErrln(c.words.Sprintf("smppctl: warning: lines that are not UTF-8 or GB18030: %d (%s)", len(damaged), cli.FirstPositions(damaged)))
	}
	if c.total == 0 && len(summary.Skipped) > 0 {
		return i18n.Errorf("%s: found no readable text", path)
	}
	return nil
}

// errFits stands in for the difference if a text is refused although it matches its template.
var errFits = i18n.Errorf("the wording and the values fit")

func (c *coverage) count(text string) {
	c.total++
	v := c.explainer.Decide(text)
	if m := v.Match; m != nil {
		name := m.Template
		if m.Fallback {
			name = c.words.Sprintf("%s (fallback)", name)
		}
		c.matched[name]++
		return
	}
	c.misses++
	c.hasUnsigned = c.hasUnsigned || lacksSignature(v)
	key := missKey{shape: template.Shape(text), why: c.words.Detail(v.Why)}
	if code := cmp.Or(v.Refusal.Nearest, v.Refusal.Template); code != "" {
		difference := cmp.Or(c.explainer.MaskedMismatch(code, text), errFits)
		key.nearest = code + ": " + c.words.Explain(difference)
	}
	if c.missed[key] == nil {
		c.missed[key] = &miss{missKey: key, example: text}
	}
	c.missed[key].count++
}

func (c *coverage) print(out io.Writer, f coverageFlags) error {
	share := func(n int) string { return fmt.Sprintf("%.1f%%", 100*float64(n)/float64(max(c.total, 1))) }
	table := cli.NewTableIn(out, c.words)
	texts, matched := cli.Noun("text").In(c.words).Count(c.total), c.total-c.misses
	table.Rowf("%s: %d matched (%s), %d unmatched", texts, matched, share(matched), c.misses)
	if len(c.matched) > 0 {
		table.Rowf("TEMPLATE\tTEXTS\tSHARE")
	}
	codes := sortedNames(c.matched)
	slices.SortStableFunc(codes, func(a, b string) int { return cmp.Compare(c.matched[b], c.matched[a]) })
	for _, code := range codes {
		table.Rowf("%s\t%d\t%s", code, c.matched[code], share(c.matched[code]))
	}
	list := make([]*miss, 0, len(c.missed))
	for _, m := range c.missed {
		list = append(list, m)
	}
	slices.SortFunc(list, func(a, b *miss) int {
		return cmp.Or(cmp.Compare(b.count, a.count), strings.Compare(a.shape, b.shape), strings.Compare(a.why, b.why),
			strings.Compare(a.nearest, b.nearest))
	})
	if len(list) > 0 {
		table.Rowf("%s\tSHARE\tWHY\tSHAPE", cli.StableCell(out, c.words, c.words.Sprintf("UNMATCHED"), "NOT TAKEN"))
	}
	for _, m := range list[:min(len(list), max(f.shapes, 0))] {
		table.Rowf("%d\t%s\t%s\t%s", m.count, share(m.count), m.why, m.shape)
		if m.nearest != "" {
			table.Rowf("\t\t\tnearest %s", m.nearest)
		}
		if f.show {
			table.Rowf("\t\t\t%s", fmt.Sprintf("%q", m.example))
		}
	}
	if more := len(list) - f.shapes; more > 0 {
		table.Rowf("and %d shapes more", more)
	}
	return table.Flush()
}
