package importer

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"

	"smppbridge/configs"
)

type policy struct {
	Dialects []dialect  `yaml:"dialects,omitempty"`
	Accounts []*account `yaml:"accounts"`
	Routes   []*route   `yaml:"routes"`
}

// A dialect holds the fields of configs.Dialect that can be imported.
type dialect struct {
	Name string `yaml:"name"`
	Like string `yaml:"like"`
	Path string `yaml:"path,omitempty"`
}

// allowDialects lets an account use its old gateway's send URLs.
func (c *conversion) allowDialects(a *account, dialects ...dialect) {
	for _, d := range dialects {
		if !slices.Contains(c.dialects, d) {
			c.dialects = append(c.dialects, d)
		}
		a.Dialects = append(a.Dialects, d.Name)
	}
	c.note(Action, a.source.at, "%s: its HTTP clients need the address in api.listen, which `smppctl config open api` sets; the bridge does not call their dlr-url", a.source.label())
}

// encode returns the YAML document. It fails if the policy is invalid.
func (p policy) encode() ([]byte, error) {
	var out bytes.Buffer
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	if err := errors.Join(encoder.Encode(p), encoder.Close()); err != nil {
		return nil, err
	}
	_, err := configs.ParsePolicy("imported policy", out.Bytes())
	return out.Bytes(), err
}

func (r *route) valid() bool {
	_, err := policy{Routes: []*route{r}}.encode()
	return err == nil
}

// fault returns the reason why the account is invalid, or "" if it is valid. It ignores the
// password hash and the routes, because they are added later.
func (a *account) fault() string {
	_, err := policy{Accounts: []*account{a}}.encode()
	faults, _ := errors.AsType[configs.Faults](err)
	for _, f := range faults {
		if key := strings.TrimPrefix(f.Key, "accounts[0]."); key != "password_hash" && key != "routes" {
			return key + ": " + f.Msg
		}
	}
	return ""
}

// document returns the imported policy as YAML. In some places, the new policy can be more
// permissive than the old gateway's configuration. A comment at the top of the document lists
// those places.
func (c *conversion) document() ([]byte, error) {
	body, err := policy{c.dialects, c.accounts, c.routes}.encode()
	if err != nil {
		return nil, err
	}
	header := []byte("# Written by `smppctl import`.\n")
	for _, n := range c.notes {
		if n.Kind == Wider {
			header = fmt.Appendf(header, "# Wider access: %s\n", strings.Map(printable, n.String()))
		}
	}
	return append(header, body...), nil
}

func printable(r rune) rune {
	if unicode.IsPrint(r) {
		return r
	}
	return '?'
}
