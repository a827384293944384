package check

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
)

// A template.Set needs a template code and an SMS signature (sender name). These dummy values
// are used to compile a draft template on its own.
const (
	onlyCode    = "draft"
	defaultSign = "签名"
)

func compile(d *drafts.Draft) (*template.Set, error) {
	t, err := d.Template(onlyCode)
	if err != nil {
		return nil, err
	}
	set, err := template.New([]template.Template{t}, []string{defaultSign})
	if err != nil {
		return nil, errors.New(strings.TrimPrefix(err.Error(), "template "+onlyCode+": "))
	}
	return set, nil
}

// Clients checks a draft template against the texts that the SMPP clients send. The draft
// should match its sample texts. If the draft has a client_text, that text must contain every
// variable of the template.
func Clients(d *drafts.Draft) (fs Findings) {
	if (d.State == drafts.InAudit || d.State == drafts.Approved) && cmp.Or(d.FiledText, d.Text) != d.Text {
		fs.fail("was edited after filing: copy filed_text back to text, and add a new draft for the new wording")
	}
	client := d.ForClients()
	if _, err := compile(client); err != nil {
		if d.ClientText != "" {
			fs.fail("has an invalid client_text: %v", err)
		}
		return fs
	}
	for _, v := range d.UsedVariables() {
		if !client.Uses(v.Name) {
			fs.fail("${%s} gets no value, because client_text does not have it", v.Name)
		}
	}
	for _, v := range d.Dropped() {
		fs.warn("leaves out ${%s}: phones do not get that part of the clients' texts", v.Name)
	}
	if n := len(d.Samples) - len(Matching(client, d.Samples)); n > 0 {
		fs.warn("does not match %d of its %d samples: check the variables, or put the clients' wording into client_text", n, len(d.Samples))
	}
	return fs
}

// Matching returns the texts that match the template d.Text. It uses the same matcher as a
// running node. It returns nil if the draft is invalid.
func Matching(d *drafts.Draft, texts []string) []string {
	set, err := compile(d)
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(texts), func(text string) bool {
		_, err := set.Match(text, template.Options{Sign: defaultSign})
		return err != nil
	})
}
