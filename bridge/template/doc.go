// Package template turns the free text of a legacy client into what Dysmsapi
// takes: a SignName, a TemplateCode and a TemplateParam, or says why it cannot.
//
// A [Set] is compiled once from the approved templates and signatures by [New]
// and is then read by any number of goroutines. [Set.Match] works in four steps:
//
//  1. The signature: a known name in brackets is removed from each end of the text
//     (signature.go); without one, the caller's default is used.
//  2. Candidates: tries over the templates' first literals, last literals and
//     literals in between lead from the text to the few templates whose literals
//     all occur in it (index.go, trie.go).
//  3. The match: a candidate's literals are found leftmost first and each value
//     is checked against its variable's rule (pattern.go). Where a rule refuses
//     the leftmost split, every split is tried at once (backtrack.go). A URL does not
//     rule a split out; it refuses the template (chars.go).
//  4. If no template matches exactly, text and templates are compared again in a
//     normal form (normal.go, tolerant.go).
//
// The most specific template wins: the one with more literal characters, then
// with fewer variables, then with the lower code. Among the splits of one
// template the one with the shortest first value wins, then with the shortest
// second, and so on, as with non-greedy regular expressions.
//
// # Cost
//
// For one template with k variables and a text of n bytes, an exact match costs
// O(k·n) in the worst case, whatever the text repeats. Over a set it costs one
// descent per trie, plus that bound for each candidate. A candidate is a
// template all of whose literals occur in the text; sharing a prefix, a suffix
// or both with thousands of others does not make a template one. What is left to
// an adversary is thousands of templates made of the very same literals in
// different orders: then each of them is tried.
//
// # The normal form
//
// The API writes the SMS from the approved template, so the client's spelling of the
// fixed part does not matter. The normal form has no blanks, no full-width characters,
// one kind of quote, one kind of bracket, and no full stop or exclamation mark at the end.
// All spellings of a promotion's opt-out notice are equal. Values are cut from the client's
// own text (value.go). The work for one candidate is bounded by splitBudget.
//
// For a text that no template takes, [Set.Nearest] names the most similar template
// (nearest.go) and looks for the wording of promotions and codes (marks.go).
// [Set.Explain] shows the first difference (explain.go).
//
// # Alibaba Cloud's rules
//
// A variable has a general kind (kind.go) or one of the API's attributes (attribute.go).
// [Set.Lint] compares a template's wording with the rules of the audit (lint.go).
// [Set.Overlaps] finds templates that take the same texts (overlap.go, sample.go).
package template
