// Package adopt adds approved drafts (proposed templates) to a policy file, a directory or the
// policy in force. It only appends missing entries to lists, so it preserves comments and manual
// changes. Running it a second time changes nothing.
package adopt

import (
	"errors"
	"slices"

	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// Options lists the accounts and routes that may use the new templates and SMS signatures
// (sender names). If the policy has only one account, that account is selected automatically.
// The same applies to a single Alibaba Cloud route.
type Options struct {
	Accounts, Routes []string
	Rehearsal        bool   // accept template codes that come from the simulator
	Drafts           string // the file's name, for the commands that the notes propose
}

// A Change is a valid new policy that is not written yet.
type Change struct {
	Policy  *configs.Policy // the new policy
	Added   int             // number of new templates
	Adopted []*drafts.Draft // the approved drafts, including any that are already in the policy
	Notes   []error         // messages to show to the operator

	old   *configs.Policy
	files []*policyFile
	// These are all approved template codes and signatures, including any that are already in
	// the policy.
	codes, signatures []string
}

// Prepare reads the policy at path and adds the approved drafts to it in memory.
func Prepare(path string, content *drafts.Content, o Options) (*Change, error) {
	c := new(Change)
	if err := c.read(path); err != nil {
		return nil, err
	}
	return c.add(content, o)
}

// PrepareDocument is like Prepare for the policy in force. [Change.Document] returns the result.
// A node whose routes to Alibaba Cloud all lead to a simulator takes the simulator's codes.
func PrepareDocument(text string, content *drafts.Content, o Options) (*Change, error) {
	c := &Change{old: policytext.Parse([]byte(text)), files: []*policyFile{{old: text, next: text}}}
	routes := slices.DeleteFunc(slices.Clone(c.old.Routes), func(r configs.Route) bool { return r.Kind != configs.KindDysmsapi })
	simulated := len(routes) > 0 && !slices.ContainsFunc(routes, func(r configs.Route) bool { return !r.Plain })
	o.Rehearsal = o.Rehearsal || simulated
	return c.add(content, o)
}

// Document returns the new text of a change that PrepareDocument has made.
func (c *Change) Document() string { return c.files[0].next }

func (c *Change) add(content *drafts.Content, o Options) (*Change, error) {
	if content.Calls.Simulator && !o.Rehearsal {
		return nil, i18n.Errorf("the drafts have template codes from the simulator, which do not work at Alibaba Cloud; to adopt them into a test policy, pass --rehearsal")
	}
	entries := c.selectTemplates(content)
	c.Added = len(entries)
	c.noteUnapproved(content, o.Drafts)
	c.selectSignatures(content)
	err := errors.Join(
		c.appendTopLevel("signatures", missing(c.old.Signatures, c.signatures)),
		c.appendTopLevel("templates", entries),
		c.extendAccounts(o.Accounts),
		c.extendRoutes(o.Routes),
	)
	if err != nil {
		return nil, err
	}
	if err := c.validate(); err != nil {
		return nil, i18n.Errorf("nothing was written, because the new policy would be invalid: %w", err)
	}
	return c, nil
}

func (c *Change) note(format string, args ...any) {
	c.Notes = append(c.Notes, i18n.Errorf(format, args...))
}

// selectTemplates returns the policy entries for the approved drafts that the policy lacks.
func (c *Change) selectTemplates(content *drafts.Content) (entries []string) {
	for _, d := range content.Drafts {
		if d.State != drafts.Approved {
			continue
		}
		client := d.ForClients()
		problems := slices.DeleteFunc(check.Clients(d), func(f check.Finding) bool { return !f.Error })
		switch i := slices.IndexFunc(c.old.Templates, func(t configs.Template) bool { return t.Code == d.Code }); {
		case d.Code == "" || slices.Contains(c.codes, d.Code):
			c.note("Draft %d is left out: it has no code of its own.", d.ID)
			continue
		case len(problems) > 0:
			c.note("Draft %d is left out: %v.", d.ID, problems[0].Cause)
			continue
		case i < 0:
			entries = append(entries, templateEntry(d))
			if d.ClientText != "" {
				c.note("%s has the clients' wording in the policy. Phones get the approved text %q.", d.Code, d.Text)
			}
		case c.old.Templates[i].Text != client.Text:
			c.note("%s has another text in the policy than draft %d. It stays unchanged.", d.Code, d.ID)
		}
		c.codes, c.Adopted = append(c.codes, d.Code), append(c.Adopted, d)
		// Adopt the template's signature even if the drafts do not record its approval. Alibaba
		// Cloud approves a template for mainland China only after approving the signature.
		if s := content.Signature(d.Signature); d.Signature != "" && !d.International && (s == nil || s.State == drafts.Unfiled) {
			c.signatures = append(c.signatures, d.Signature)
		}
	}
	return entries
}

// noteUnapproved counts the drafts that are not approved, and names the next command for them.
func (c *Change) noteUnapproved(content *drafts.Content, path string) {
	var unagreed, rejected, unfiled, inAudit int
	for _, d := range content.Drafts {
		switch {
		case d.State == drafts.Approved:
		case d.State == drafts.Filing, d.State == drafts.InAudit:
			inAudit++
		case d.Agreed:
			unfiled++
		case d.State == drafts.Unfiled:
			unagreed++
		default:
			rejected++
		}
	}
	note := func(count int, reason error, command string) {
		if count > 0 {
			c.note(`Drafts left out because they are %v: %d. Run "smppctl template %s".`, reason, count, command)
		}
	}
	note(unagreed, i18n.Errorf("not agreed"), "review "+path)
	note(rejected, i18n.Errorf("rejected or cancelled"), "review "+path+" --rejected")
	note(unfiled, i18n.Errorf("not filed"), "file "+path+" "+drafts.FilingFlags)
	note(inAudit, i18n.Errorf("waiting for the audit result"), "follow "+path)
}

func templateEntry(d *drafts.Draft) string {
	client := d.ForClients()
	t := configs.Template{Code: d.Code, Text: client.Text, Class: d.Type(), Vars: map[string]configs.VarRule{}}
	if d.ClientText != "" {
		t.ApprovedText = d.Text
	}
	// A one-time code keeps its priority, even if it was filed as a notice or for abroad.
	if d.Class == drafts.OTP || d.Class == drafts.Notice && d.KeepOTP {
		t.Class = drafts.OTP
		if d.International {
			t.Numbers = configs.NumbersInternational
		}
	}
	for _, v := range client.UsedVariables() {
		t.Vars[v.Name] = configs.VarRule{Kind: v.PolicyKind(), Min: v.Min, Max: v.Max}
	}
	return policytext.TemplateEntry(&t)
}

func (c *Change) selectSignatures(content *drafts.Content) {
	replacements := c.old.SignatureReplacements()
	for _, s := range content.Signatures {
		switch {
		case s.Name == "":
		case s.State == drafts.Approved, replacements[s.Name] != "":
			c.signatures = append(c.signatures, s.Name)
		case !slices.Contains(c.signatures, s.Name) && !slices.Contains(c.old.Signatures, s.Name):
			c.note("The signature %s is left out: it is not known to be approved.", s.Name)
		}
	}
	for i, name := range c.signatures {
		if use, isFormer := replacements[name]; isFormer {
			c.signatures[i] = use
		}
	}
}

// missing returns the wanted names that are not in the list. Each name is quoted for YAML if
// necessary.
func missing(list, wanted []string) (entries []string) {
	for i, name := range wanted {
		if !slices.Contains(list, name) && slices.Index(wanted, name) == i {
			entries = append(entries, policytext.Quote(name))
		}
	}
	return entries
}

// An owner is an account or a route. The lists hold the templates and signatures that the owner
// may use.
type owner struct {
	name                  string
	templates, signatures []string
}

func (c *Change) extendAccounts(names []string) error {
	var owners []owner
	for _, a := range c.old.Accounts {
		owners = append(owners, owner{a.SystemID, a.Templates, a.Signatures})
	}
	return errors.Join(c.extend("account", owners, names), c.reserveSignatures(names))
}

// reserveSignatures keeps new signatures for the named accounts. Each other account without a list
// gets the list of those that it could use so far.
func (c *Change) reserveSignatures(names []string) (err error) {
	if len(names) == 0 || len(c.old.Signatures) == 0 || len(missing(c.old.Signatures, c.signatures)) == 0 {
		return nil
	}
	for _, a := range c.old.Accounts {
		if len(a.Signatures) == 0 && !slices.Contains(names, a.SystemID) {
			err = errors.Join(err, c.appendTo("accounts", a.SystemID, "signatures", missing(nil, c.old.Signatures)))
		}
	}
	return err
}

func (c *Change) extendRoutes(names []string) error {
	var owners []owner
	for _, r := range c.old.Routes {
		if r.Kind == configs.KindDysmsapi || slices.Contains(names, r.Name) {
			owners = append(owners, owner{r.Name, r.Templates, r.Signatures})
		}
	}
	return c.extend("route", owners, names)
}

func (c *Change) extend(kind string, owners []owner, names []string) (err error) {
	for _, name := range names {
		if !slices.ContainsFunc(owners, func(o owner) bool { return o.name == name }) {
			return i18n.Errorf("the policy has no %s %q", kind, name)
		}
	}
	for _, o := range owners {
		extendList := func(key string, list, wanted []string) error {
			switch entries := missing(list, wanted); {
			case len(list) == 0 || len(entries) == 0: // An empty list allows everything.
			case len(owners) == 1 || slices.Contains(names, o.name):
				return c.appendTo(kind+"s", o.name, key, entries)
			case len(names) == 0:
				c.note("The %s %s cannot use %d of the adopted %s. To allow them, repeat with --%[1]s %[2]s.", kind, o.name, len(entries), key)
			}
			return nil
		}
		err = errors.Join(err, extendList("templates", o.templates, c.codes), extendList("signatures", o.signatures, c.signatures))
	}
	return err
}
