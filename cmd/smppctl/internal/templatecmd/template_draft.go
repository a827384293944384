package templatecmd

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/onboard/infer"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/onboard/source"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// fromNode is a special value of --from. With this value, the command asks a running node for
// the SMS texts that matched no template.
const fromNode = "node"

type draftFlags struct {
	node                  adminapi.Client
	source                source.Options
	infer                 infer.Options
	output, rest, account string
}

func newTemplateDraft() *cobra.Command {
	var f draftFlags
	cmd := &cobra.Command{
		Use:   "draft [FILE...]",
		Short: "Propose templates for the messages in logs, captures or exports",
		Long: `Derive new templates from real messages. The result is a drafts file for "template review".
FILE is a log of Kannel or Jasmin, an SMPP capture, an export, or "-" for standard input.
"--from node" reads the messages that a running node could not match. A node keeps these messages only
for accounts that have the setting "learn" in the policy.

If the drafts file exists, its drafts and decisions stay unchanged. The command only adds drafts for
messages that the file does not cover, and updates replaced signatures in unsubmitted drafts.

If a node is reachable, the output also shows whether Alibaba Cloud and the carriers have approved
each SMS signature (sender name).`,
		Args: cobra.ArbitraryArgs,
		RunE: f.run,
	}
	f.source.AddFlags(cmd.Flags())
	cmd.Flag("from").Usage += `; "node" reads from a node instead`
	cli.HTTPFlag(cmd, &f.node)
	cmd.Flags().StringVarP(&f.output, "output", "o", "drafts.yaml", "drafts file to create or extend")
	cmd.Flags().StringVar(&f.rest, "rest", "", "write the messages that match no draft to this file, one per line")
	cmd.Flags().StringVar(&f.account, "account", "", "with --from node, read only the messages of this system_id")
	cmd.Flags().BoolVar(&f.infer.NoSamples, "no-samples", false, "store no sample texts or values with the new drafts")
	cmd.Flags().Float64Var(&f.infer.MinPercent, "min-percent", infer.DefaultMinPercent, "omit drafts that match less than this percentage of the messages")
	return cmd
}

func (f *draftFlags) run(cmd *cobra.Command, paths []string) error {
	if err := f.validate(paths); err != nil {
		return err
	}
	file, err := drafts.OpenOrCreate(f.output)
	if err != nil {
		return err
	}
	defer file.Close()
	corpus, err := infer.NewCorpus()
	if err != nil {
		return err
	}
	defer corpus.Close()
	if err := f.read(cmd, paths, corpus); err != nil {
		return err
	}
	if corpus.Len() == 0 {
		return i18n.Errorf("the input contains no texts")
	}
	f.infer.Existing, f.infer.HoldOut = file.Drafts, true
	site := newDraftSite(cmd.Context(), f.node)
	f.infer.Signatures = site.signatures
	f.infer.Replacements = sync.OnceValue(func() map[string]string { return site.policy().SignatureReplacements() })
	result, err := f.inferWithRest(corpus)
	if err != nil {
		return err
	}
	updated := f.replaceFormerSignatures(file.Drafts)
	added := result.AddTo(&file.Content)
	if err := file.Save(); err != nil {
		return err
	}
	table := cli.NewTableIn(cmd.OutOrStdout(), cli.TerminalLanguage(cmd))
	addDraftSummary(table, result, f.rest)
	addDraftRows(table, result)
	addDraftSignatures(table, site, result)
	table.Rowf("")
	for _, d := range updated {
		table.Rowf("Draft %d now has the signature %s.", d.ID, d.Signature)
	}
	table.Rowf("%s: %s added, %d unchanged. Next: smppctl template review %[1]s",
		f.output, cli.Noun("draft").In(table.Words).Count(added), len(file.Drafts)-added-len(updated))
	return table.Flush()
}

// replaceFormerSignatures updates the drafts that are still to be submitted, and returns those that
// it has changed. "template file" cannot do this, because it works without a node.
func (f *draftFlags) replaceFormerSignatures(list []*drafts.Draft) (updated []*drafts.Draft) {
	for _, d := range list {
		isSubmitted := d.State == drafts.Filing || d.State == drafts.InAudit || d.State == drafts.Approved
		if isSubmitted || d.Signature == "" {
			continue
		}
		if use, isFormer := f.infer.Replacements()[d.Signature]; isFormer {
			d.Signature = use
			updated = append(updated, d)
		}
	}
	return updated
}

// A draftSite asks a node about the site's signatures, once and only when needed. Drafting also works
// without a node, and "template adopt" then applies the replaced signatures.
type draftSite struct {
	policy   func() *configs.Policy // empty if it cannot be read
	catalogs func() (adminapi.Catalogs, error)
}

func newDraftSite(ctx context.Context, node adminapi.Client) draftSite {
	const timeout = 5 * time.Second
	return draftSite{
		policy: sync.OnceValue(func() *configs.Policy {
			ctx, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			active, err := adminapi.GetPolicy.Call(ctx, node, adminapi.Empty{}, nil)
			if err != nil {
				return &configs.Policy{}
			}
			return policytext.Parse([]byte(active.Document))
		}),
		catalogs: sync.OnceValues(func() (adminapi.Catalogs, error) {
			ctx, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			return adminapi.GetCatalog.Call(ctx, node, adminapi.Empty{}, nil)
		}),
	}
}

// signatures returns the policy's current and former signatures, and the providers' in any state.
func (s draftSite) signatures() []string {
	names := slices.Clone(s.policy().Signatures)
	for _, former := range s.policy().FormerSignatures {
		names = append(names, former.Name)
	}
	catalogs, _ := s.catalogs() // addDraftSignatures reports the error.
	for i := range catalogs.Accounts {
		for _, signature := range catalogs.Accounts[i].Signatures {
			names = append(names, signature.Name)
		}
	}
	return names
}

func (f *draftFlags) validate(paths []string) error {
	switch node := f.source.Format == fromNode; {
	case node == (len(paths) > 0):
		return i18n.Errorf("name either files with texts or --from node")
	case !node && f.account != "":
		return i18n.Errorf("--account needs --from node")
	case !(0 <= f.infer.MinPercent && f.infer.MinPercent <= 100):
		return i18n.Errorf("--min-percent must be between 0 and 100")
	}
	for _, path := range append([]string{f.output}, paths...) {
		if f.rest != "" && namesSameFile(f.rest, path) {
			return i18n.Errorf("--rest would overwrite %s", path)
		}
	}
	return nil
}

// namesSameFile reports whether two paths refer to the same file. It also works if the file
// does not exist yet.
func namesSameFile(a, b string) bool {
	same := func(a, b string) bool {
		infoA, errA := os.Stat(a)
		infoB, errB := os.Stat(b)
		return errA == nil && errB == nil && os.SameFile(infoA, infoB)
	}
	return same(a, b) || filepath.Base(a) == filepath.Base(b) && same(filepath.Dir(a), filepath.Dir(b))
}

func (f *draftFlags) read(cmd *cobra.Command, paths []string, corpus *infer.Corpus) error {
	if f.source.Format == fromNode {
		sample, err := adminapi.ListUnmatchedTexts.Call(cmd.Context(), f.node, adminapi.Empty{}, url.Values{"account": {f.account}})
		cli.WarnOfUnanswered(cmd, cli.TerminalLanguage(cmd), sample.Unanswered)
		for _, text := range sample.Texts {
			corpus.Add(text)
		}
		return err
	}
	for _, path := range paths {
		summary, err := source.ReadFile(path, cmd.InOrStdin(), f.source, corpus.Add)
		if err != nil {
			return err
		}
		fmt.Fprintf(cmd.OutOrStdout(), "%s: %s\n", path, summary.In(cli.TerminalLanguage(cmd)))
	}
	return nil
}

// inferWithRest derives draft templates from the texts in the corpus. If --rest is set, it
// writes the texts that match no draft to that file.
func (f *draftFlags) inferWithRest(corpus *infer.Corpus) (*infer.Result, error) {
	if f.rest == "" {
		return corpus.Infer(f.infer)
	}
	file, err := os.OpenFile(f.rest, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, err
	}
	w := bufio.NewWriter(file) // w.Flush reports any write error
	lineBreaks := strings.NewReplacer("\r", " ", "\n", " ")
	f.infer.Rest = func(text string) { w.WriteString(lineBreaks.Replace(text) + "\n") }
	result, err := corpus.Infer(f.infer)
	return result, errors.Join(err, w.Flush(), file.Close())
}
