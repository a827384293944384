package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/bridge"
	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// signatureState returns the best state of a signature, "absent" if the account does not have it.
func signatureState(c *bridge.CatalogStatus, name string) bridge.AuditState {
	state := bridge.AuditAbsent
	for _, s := range c.Signatures {
		if s.Name == name && state != bridge.AuditPassed {
			state = s.State
		}
	}
	return state
}

func newTemplateList() *cobra.Command {
	var node adminapi.Client
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "list",
		Short: "Print the templates and signatures that the Alibaba Cloud accounts have",
		Long: `Print the templates and signatures that the Alibaba Cloud accounts of the policy in force have, as any node knows them. STATE is
passed, pending, rejected, withdrawn, or absent: named by the policy, and not there. POLICY is ok, differs: the policy has another
text, or "-": the policy does not name it. Only what has passed is sent. See the policy's sync.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if asJSON {
				return printAnswer(cmd, node, "/v1/catalog")
			}
			a, err := askCatalog(cmd, node)
			if err != nil {
				return err
			}
			return printCatalogs(cmd.OutOrStdout(), &a)
		},
	}
	httpFlag(cmd, &node)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the node's answer as it is")
	return cmd
}

func askCatalog(cmd *cobra.Command, node adminapi.Client) (adminapi.Catalogs, error) {
	var a adminapi.Catalogs
	err := node.Ask(cmd.Context(), http.MethodGet, "/v1/catalog", nil, &a)
	return a, err
}

// printCatalogs writes the catalogs for people.
func printCatalogs(out io.Writer, a *adminapi.Catalogs) error {
	table := newTable(out)
	for i := range a.Accounts {
		c := &a.Accounts[i]
		note := ""
		if !c.Heeds {
			note = ", not heeded: sync is off, or this is too old"
		}
		table.rowf("account %s, asked at %s%s", c.Account, c.Seen.UTC().Format(time.DateTime), note)
		table.rowf("TEMPLATE\tTYPE\tSTATE\tNAME\tREASON")
		for _, t := range c.Templates {
			state := string(t.State)
			if slices.Contains(c.Differs, t.Code) {
				state += ", differs from the policy"
			}
			table.rowf("%s\t%s\t%s\t%s\t%s", t.Code, t.Type, state, or(oneLine(t.Name), "-"), or(oneLine(t.Reason), "-"))
		}
		for _, code := range lackingOnes(c.Lacking.Templates) {
			table.rowf("%s\t-\tabsent\t-\t-", code)
		}
		table.rowf("SIGNATURE\t\tSTATE\t\tREASON")
		for _, s := range c.Signatures {
			table.rowf("%s\t\t%s\t\t%s", s.Name, s.State, or(oneLine(s.Reason), "-"))
		}
		for _, name := range lackingOnes(c.Lacking.Signatures) {
			table.rowf("%s\t\tabsent\t\t-", name)
		}
	}
	return table.Flush()
}

// lackingOnes are the names that are not there at all, sorted.
func lackingOnes(states map[string]bridge.AuditState) (names []string) {
	for name, state := range states {
		if state == bridge.AuditAbsent {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// pullFlags are the flags of template pull.
type pullFlags struct {
	node            adminapi.Client
	policy, account string
}

func newPull() *cobra.Command {
	var f pullFlags
	cmd := &cobra.Command{
		Use:   "pull --policy FILE",
		Short: "Print, as YAML, approved templates and signatures of the accounts that a policy lacks",
		Long: `Print the templates and signatures that have passed in the Alibaba Cloud accounts and that a policy file lacks, as YAML to be put
into it. The API does not say what kind of values a variable takes: vars are yours to write. What a policy cannot have as it
is, such as variables that nothing tells apart, is printed with the reason as a comment.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runPull(cmd, f) },
	}
	policyFlag(cmd, &f.policy)
	httpFlag(cmd, &f.node)
	cmd.Flags().StringVar(&f.account, "account", "", "only this Alibaba Cloud account")
	return cmd
}

func runPull(cmd *cobra.Command, f pullFlags) error {
	p, err := loadPolicy(f.policy)
	if err != nil {
		return err
	}
	a, err := askCatalog(cmd, f.node)
	if err != nil {
		return err
	}
	known := map[string]bool{}
	for _, t := range p.Templates {
		known[t.Code] = true
	}
	for _, s := range p.Signatures {
		known[s] = true
	}
	var b bytes.Buffer
	found := false
	for i := range a.Accounts {
		c := &a.Accounts[i]
		if f.account != "" && c.Account != f.account {
			continue
		}
		found = true
		pull(&b, c, known)
	}
	if !found {
		return fmt.Errorf("the node knows no account %s", cmp.Or(quoted(f.account), "at all; see sync in the policy"))
	}
	if b.Len() == 0 {
		_, err = fmt.Fprintln(cmd.OutOrStdout(), "# the policy has all of them")
		return err
	}
	_, err = b.WriteTo(cmd.OutOrStdout())
	return err
}

func quoted(s string) string {
	if s == "" {
		return ""
	}
	return fmt.Sprintf("%q", s)
}

// pull writes the templates and signatures of an account that are not known yet, and adds them to known.
func pull(b *bytes.Buffer, c *bridge.CatalogStatus, known map[string]bool) {
	var signs, templates []string
	for _, s := range c.Signatures {
		if s.State == bridge.AuditPassed && !known[s.Name] {
			signs = append(signs, "  - "+scalar(s.Name)+"\n")
			known[s.Name] = true
		}
	}
	for i := range c.Templates {
		if t := &c.Templates[i]; t.State == bridge.AuditPassed && !known[t.Code] {
			templates = append(templates, templateYAML(t))
			known[t.Code] = true
		}
	}
	if len(signs) > 0 {
		fmt.Fprintf(b, "# of account %s\nsignatures:\n%s", c.Account, strings.Join(signs, ""))
	}
	if len(templates) > 0 {
		fmt.Fprintf(b, "# of account %s\ntemplates:\n%s", c.Account, strings.Join(templates, ""))
	}
}

// templateYAML spells a template as a policy has it.
func templateYAML(t *bridge.CatalogTemplate) string {
	var b strings.Builder
	if t.Name != "" {
		fmt.Fprintf(&b, "  # %s\n", oneLine(t.Name))
	}
	class, comment := t.Type, ""
	if _, ok := configs.BuiltinClasses()[class]; !ok {
		class, comment = configs.ClassNotice, " # the account has it as "+cmp.Or(t.Type, "nothing")
	}
	prefix := "  "
	if fault := templateFault(t); fault != "" {
		fmt.Fprintf(&b, "  # not as it is: %s\n", strings.ReplaceAll(fault, "\n", "; "))
		prefix = "  # "
	}
	fmt.Fprintf(&b, "%s- code: %s\n%s  text: %s\n%s  class: %s%s\n", prefix, t.Code, prefix, scalar(t.Text), prefix, class, comment)
	return b.String()
}

// templateFault says why a policy cannot have the template as it is.
func templateFault(t *bridge.CatalogTemplate) string {
	if t.Text == "" {
		return "its text was left out, because the account has very many"
	}
	if _, err := template.New([]template.Template{{Code: t.Code, Text: t.Text}}, nil); err != nil {
		return err.Error()
	}
	return ""
}

// scalar spells a text as a YAML scalar of one line: JSON's strings are YAML's, too.
func scalar(text string) string {
	var b strings.Builder
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(text) // strings always encode
	return strings.TrimSuffix(b.String(), "\n")
}

// loadCatalogs reads what `template list --json` has printed.
func loadCatalogs(path string) ([]bridge.CatalogStatus, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var a adminapi.Catalogs
	if err := json.Unmarshal(b, &a); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if len(a.Accounts) == 0 {
		return nil, fmt.Errorf("%s: %w", path, errNoCatalogs)
	}
	return a.Accounts, nil
}

var errNoCatalogs = errors.New("no accounts in it; make it with `smppctl template list --json`")
