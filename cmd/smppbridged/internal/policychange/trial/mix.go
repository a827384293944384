package trial

import (
	"bytes"
	"reflect"
	"slices"

	"go.yaml.in/yaml/v3"

	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// Mix builds the policy for a trial. A trial tests a policy change on one ESME account. The
// first two arguments are the current and the new policy, as YAML. The result is the current
// policy with that account's entry from the new policy. The two policies may differ only in
// their accounts. The new policy must not remove an account.
func Mix(current, next []byte, account string) ([]byte, error) {
	old, err := parseDocument("policy in force", current)
	if err != nil {
		return nil, err
	}
	file, err := parseDocument("document", next)
	if err != nil {
		return nil, err
	}
	if err := checkChange(old, file, account); err != nil {
		return nil, err
	}
	from, to := file.index[account], old.index[account]
	want := *old.policy
	want.Accounts = slices.Clone(want.Accounts)
	want.Accounts[to] = file.policy.Accounts[from]

	// First try to replace the account's lines in the text. This keeps the layout, so a diff of
	// the two policy versions stays small.
	entry := file.lines[file.line(from):file.line(from+1)]
	mixed := bytes.Join(slices.Concat(old.lines[:old.line(to)], entry, old.lines[old.line(to+1):]), nil)
	if checkMixture(mixed, &want) == nil {
		return mixed, nil
	}
	// Replacing lines fails if entries share a line, or if the documents are indented
	// differently. Replace the YAML node instead.
	old.accounts.Content[to] = file.accounts.Content[from]
	if mixed, err = yaml.Marshal(&old.root); err != nil {
		return nil, err
	}
	if err := checkMixture(mixed, &want); err != nil {
		return nil, i18n.Errorf("the new entry of account %s conflicts with the other accounts of the current policy: %w", account, err)
	}
	return mixed, nil
}

func checkChange(old, file *document, account string) error {
	from, ok := file.index[account]
	if !ok {
		return i18n.Errorf("the document has no account %q", account)
	}
	a, b := reflect.ValueOf(*old.policy), reflect.ValueOf(*file.policy)
	for i := range a.NumField() {
		key := a.Type().Field(i).Tag.Get("yaml")
		if key != "accounts" && !reflect.DeepEqual(a.Field(i).Interface(), b.Field(i).Interface()) {
			return i18n.Errorf("a trial can change only accounts, but the document changes %q; apply that change separately", key)
		}
	}
	for i := range old.policy.Accounts {
		id := old.policy.Accounts[i].SystemID
		if _, ok := file.index[id]; !ok {
			return i18n.Errorf("a trial cannot remove accounts, but the document lacks %s", id)
		}
	}
	to, ok := old.index[account]
	if !ok {
		// A trial cannot use a new account. Undoing the trial would remove the account, and its
		// waiting messages would fail.
		return i18n.Errorf("account %s is new; a trial needs an existing account", account)
	}
	if reflect.DeepEqual(old.policy.Accounts[to], file.policy.Accounts[from]) {
		return i18n.Errorf("the document does not change account %s, so a trial would test nothing", account)
	}
	return nil
}

// checkMixture validates a result of Mix, and compares it with the expected policy.
func checkMixture(doc []byte, want *configs.Policy) error {
	got, err := configs.ParseStoredPolicy("policy during the trial", doc)
	if err == nil && !reflect.DeepEqual(got, want) {
		return i18n.Errorf("copying the entry changes other settings")
	}
	return err
}

// A document is a valid policy with the positions of its accounts.
type document struct {
	policy   *configs.Policy
	index    map[string]int // position in the list of accounts, by system_id
	root     yaml.Node
	accounts *yaml.Node // the list of accounts within root
	lines    [][]byte
	end      int // index of the first line after the list of accounts
}

func parseDocument(name string, text []byte) (_ *document, err error) {
	d := &document{index: map[string]int{}, lines: slices.Collect(bytes.Lines(text))}
	if d.policy, err = configs.ParseStoredPolicy(name, text); err != nil {
		return nil, err
	}
	if len(d.policy.Accounts) == 0 {
		return nil, i18n.Errorf("%s: a trial needs at least one account", name)
	}
	for i := range d.policy.Accounts {
		d.index[d.policy.Accounts[i].SystemID] = i
	}
	if err := yaml.Unmarshal(text, &d.root); err != nil {
		return nil, i18n.Errorf("%s: %w", name, err)
	}
	d.end = len(d.lines)
	for pair := range slices.Chunk(d.root.Content[0].Content, 2) {
		if d.accounts != nil {
			d.end = min(d.end, pair[0].Line-1)
		} else if pair[0].Value == "accounts" {
			d.accounts = pair[1]
		}
	}
	return d, nil
}

// line returns the index in d.lines at which account i begins. For the position after the last
// account, the result is d.end.
func (d *document) line(i int) int {
	if i == len(d.accounts.Content) {
		return d.end
	}
	return min(d.end, d.accounts.Content[i].Line-1)
}
