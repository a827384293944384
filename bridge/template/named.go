package template

import "unicode/utf8"

// Named takes a text for one template that the client named, whatever others the text may fit. The
// text is one of:
//
//   - what the template reads when it is sent: its values are found as in Match;
//   - the value of the template's only variable;
//   - nothing, for a template without variables.
//
// The signature is found as in Match. Options.Allowed holds for it, but not for the template: whoever
// lets a client name one says which. The error is a *NoMatch; it holds nothing of the text.
func (s *Set) Named(code, text string, opts Options) (Match, error) {
	if !opts.Allowed.of(s) {
		return Match{}, ErrForeignSubset
	}
	i, ok := s.byCode[code]
	if !ok {
		return Match{}, &NoMatch{Reason: UnknownTemplate}
	}
	t := &s.templates[i]
	match, miss := s.match(text, opts, t)
	switch {
	case miss == nil:
		return match, nil
	case len(t.names) == 1: // if it is not the whole text, it is the value
		return s.Fill(code, text, opts)
	case miss.Reason != NoTemplate:
		return Match{}, miss
	}
	if r := s.read(text, opts.Allowed, 0); r.body == "" && len(t.names) == 0 {
		sign, _ := s.signName(r, opts) // match has checked it
		return Match{SignName: sign, Code: t.Code, Params: t.params(nil), Index: int(i)}, nil
	}
	return Match{}, &NoMatch{Reason: NoTemplate, Code: t.Code}
}

// LongestText is a bound, in octets of UTF-8, on the texts that Match, Named and Fill can take: the
// longest template with the longest values, two signatures and some white space. A longer
// text need not be looked at.
func (s *Set) LongestText() int {
	const aroundIt = 256 // white space that is trimmed
	sign, body := 0, 0
	for _, name := range s.signNames {
		sign = max(sign, len(openBracket)+len(name)+len(closeBracket))
	}
	for i := range s.templates {
		p := s.templates[i].pattern
		n := p.chars * utf8.UTFMax // a client may write the literals in full width
		for _, rule := range p.rules {
			n += rule.Max * utf8.UTFMax
		}
		body = max(body, n)
	}
	return 2*sign + body + aroundIt
}
