// Package infer proposes templates for the texts of a log. A proposed template is called a draft.
//
// A [Corpus] collects the texts, and [Corpus.Infer] analyses a random sample of them. Equal
// input gives equal drafts. The files follow the steps:
//
//   - corpus.go: the sample, the temporary file with all texts, and signatures
//   - token.go: dividing a text into characters, words, numbers and times
//   - pattern.go: patterns, which are tokens with gaps, and their alignment
//   - cluster.go: grouping similar texts
//   - mine.go: choosing the pattern of each cluster
//   - split.go: splitting a cluster that holds several templates
//   - merge.go: detecting damaged texts, and merging clusters of the same template
//   - wording.go: the fixed text and the class of a draft
//   - variable.go: the names, kinds and attributes of variables
//   - infer.go: selecting drafts, and counting their texts with the bridge's matcher
package infer
