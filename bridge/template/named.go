package template

import "unicode/utf8"

// Named matches a text only against the template that the client named. The text is one of:
//
//   - the filled-in template, whose values are found as in Match;
//   - the value of the template's only variable;
//   - empty, for a template without variables.
//
// The SMS signature (sender name) is found as in Match. Options.Allowed restricts only the
// signature, so the caller must check that the client may use the template. The error is a
// *NoMatch, which contains no part of the text.
func (s *Set) Named(code, text string, opts Options) (Match, error) {
	if !opts.Allowed.belongsTo(s) {
		return Match{}, ErrForeignSubset
	}
	i, ok := s.byCode[code]
	if !ok {
		return Match{}, &NoMatch{Reason: UnknownTemplate}
	}
	t := &s.templates[i]
	match, miss := s.matchOnly(i, text, opts)
	if miss != nil {
		if sure, sureMiss := s.Sure().matchOnly(i, text, opts); sureMiss == nil {
			return sure, nil
		}
	}
	switch {
	case miss == nil:
		return match, nil
	case s.limits != nil && miss.Variable != "": // Only the template's own words would remain.
		return Match{}, miss
	case len(t.names) == 1: // Use the whole text as the value of the only variable.
		return s.Fill(code, text, opts)
	case miss.Reason != NoTemplate:
		return Match{}, miss
	}
	if r := s.read(text, opts.Allowed, 0); r.body == "" && len(t.names) == 0 {
		// The error is ignored, because s.match has already checked the SMS signature.
		sign, _ := s.signName(r, opts)
		return Match{SignName: sign, Code: t.Code, Params: t.params(nil), Index: int(i)}, nil
	}
	return Match{}, &NoMatch{Reason: NoTemplate, Code: t.Code}
}

// matchOnly compares a text with template number i.
func (s *Set) matchOnly(i int32, text string, opts Options) (Match, *NoMatch) {
	return s.match(text, opts, &s.templates[i])
}

// LongestText returns an upper bound on the size of any text that Match, Named or Fill accepts.
// The size is in UTF-8 bytes. The bound assumes the longest template with its longest values.
// It adds room for two SMS signatures and some white space.
func (s *Set) LongestText() int {
	const padding = 256 // extra bytes for white space around the text
	sign, body := 0, 0
	for name := range s.signs {
		sign = max(sign, len(openBracket)+len(name)+len(closeBracket))
	}
	for i := range s.templates {
		p := s.templates[i].pattern
		n := p.chars * utf8.UTFMax // A client can replace ASCII characters with longer full-width ones.
		for _, rule := range p.rules {
			n += rule.Max * utf8.UTFMax
		}
		body = max(body, n)
	}
	return 2*sign + body + padding
}
