package template

import "errors"

// Fill uses the whole text as the value of a template's only variable. It is used for fallback
// templates, which carry texts that match no other template. Fill determines the SMS signature
// (sender name) in the same way as Match. The error is a *NoMatch.
func (s *Set) Fill(code, text string, opts Options) (Match, error) {
	r := s.read(text, opts.Allowed, 0)
	sign, miss := s.signName(r, opts)
	if miss != nil {
		return Match{}, miss
	}
	i, ok := s.byCode[code]
	if !ok || len(s.templates[i].names) != 1 {
		return Match{}, &NoMatch{Reason: UnknownTemplate, Code: code}
	}
	params, err := s.Params(code, map[string]string{s.templates[i].names[0]: r.body})
	if errors.As(err, &miss) {
		return Match{}, r.refineError(miss)
	}
	return Match{SignName: sign, Code: code, Params: params, Index: int(i)}, nil
}
