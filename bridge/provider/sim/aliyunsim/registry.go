package aliyunsim

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"strings"
	"sync"
	"time"
	"unicode/utf8"
)

// An account holds the configuration and the current state of a simulated Alibaba Cloud
// account.
type account struct {
	*Account
	rates rates

	mu            sync.RWMutex // guards the fields below
	signs         map[string]*Sign
	templates     map[string]*template
	signList      []*Sign  // in the order of creation
	templateList  []string // template codes, in the order of creation
	audits        map[auditKey]Audit
	listedFrom    map[auditKey]time.Time // when each new template or SMS signature first appears in lists
	registrations map[registrationKey]Registration
	listsByType   map[string]bool // by signature; see Registration
	applications  []Application
}

// A credential is an AccessKey and its account.
type credential struct {
	key     *Key
	account *account
	macs    sync.Pool // reusable HMAC-SHA256 instances for the secret
}

func newCredential(k *Key, a *account) *credential {
	return &credential{key: k, account: a,
		macs: sync.Pool{New: func() any { return hmac.New(sha256.New, []byte(k.Secret)) }}}
}

// A template is a configured Template whose text is split into fixed parts (literals) and
// variables.
type template struct {
	*Template
	literals  []string // the len(variables)+1 pieces of fixed text around the variables
	variables []variable
	length    int // total number of characters in the literals
}

// A variable is a placeholder in a template.
type variable struct {
	name string
	rule Variable
}

// newRegistry validates the accounts and indexes them by key ID.
func newRegistry(accounts []Account) ([]*account, map[string]*credential, error) {
	var list []*account
	keys := map[string]*credential{}
	for i := range accounts {
		a, err := newAccount(&accounts[i])
		if err != nil {
			return nil, nil, fmt.Errorf("account %q: %w", accounts[i].Name, err)
		}
		list = append(list, a)
		for j := range a.Keys {
			k := &a.Keys[j]
			if k.ID == "" || k.Secret == "" {
				return nil, nil, fmt.Errorf("account %q: a key lacks its id or its secret", a.Name)
			}
			if _, ok := keys[k.ID]; ok {
				return nil, nil, fmt.Errorf("account %q: duplicate key id", a.Name)
			}
			keys[k.ID] = newCredential(k, a)
		}
	}
	return list, keys, nil
}

func newAccount(a *Account) (*account, error) {
	out := &account{Account: a, signs: map[string]*Sign{}, templates: map[string]*template{},
		audits: map[auditKey]Audit{}, listedFrom: map[auditKey]time.Time{}, registrations: map[registrationKey]Registration{},
		listsByType: map[string]bool{}}
	for i := range a.Signs {
		g := &a.Signs[i]
		out.signs[g.Name], out.signList = g, append(out.signList, g)
		out.audits[auditKey{sign: g.Name}] = Audit{Account: a.Name, Sign: g.Name, Status: g.Status}
	}
	for i := range a.Templates {
		t, err := newTemplate(&a.Templates[i])
		if err != nil {
			return nil, fmt.Errorf("template %q: %w", a.Templates[i].Code, err)
		}
		out.templates[t.Code], out.templateList = t, append(out.templateList, t.Code)
		out.audits[auditKey{template: t.Code}] = Audit{Account: a.Name, Template: t.Code, Status: t.Status}
	}
	return out, nil
}

func newTemplate(t *Template) (*template, error) {
	out := &template{Template: t}
	rest := t.Content
	for {
		literal, tail, ok := strings.Cut(rest, "${")
		out.literals = append(out.literals, literal)
		out.length += utf8.RuneCountInString(literal)
		if !ok {
			break
		}
		name, after, ok := strings.Cut(tail, "}")
		if !ok || name == "" {
			return nil, fmt.Errorf("a variable has no name or no closing brace")
		}
		out.variables = append(out.variables, variable{name, t.Variables[name].withDefaults()})
		rest = after
	}
	for name := range t.Variables {
		if !strings.Contains(t.Content, "${"+name+"}") {
			return nil, fmt.Errorf("variable %q has a rule but is not in the content", name)
		}
	}
	return out, nil
}

// maxContent returns the length limit of a whole SMS, including its signature (sender name).
func (t *template) maxContent() int {
	if t.MaxContent > 0 {
		return t.MaxContent
	}
	return 500
}

// render returns the text that the phone shows.
func (t *template) render(sign string, params []param) string {
	var b strings.Builder
	b.WriteString("【" + sign + "】")
	for i, literal := range t.literals {
		b.WriteString(literal)
		if i < len(t.variables) {
			value, _ := find(params, t.variables[i].name)
			b.WriteString(value)
		}
	}
	return b.String()
}

// find returns the value of the last parameter with the given name.
func find(params []param, name string) (string, bool) {
	for i := len(params) - 1; i >= 0; i-- {
		if params[i].name == name {
			return params[i].value, true
		}
	}
	return "", false
}

// The parts function returns the number of SMS that are billed for a text of the given length.
func parts(characters int) int {
	if characters <= 70 {
		return 1
	}
	return (characters + 66) / 67
}
