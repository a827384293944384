// Package infer proposes templates for the texts of a log. A proposed template is called a
// draft.
//
// A [Corpus] collects the texts, and [Corpus.Infer] analyses a random sample of them. The same
// input always produces the same drafts. Each file implements one step:
//
//   - corpus.go: sampling and storing the texts
//   - signature.go: removing signatures, and telling them from labels
//   - label.go: finding the labels that share a wording
//   - token.go: dividing a text into tokens (characters, words, numbers and times)
//   - masked.go: values that an export hides with asterisks
//   - pattern.go: comparing patterns, which are sequences of tokens and gaps (wildcards)
//   - cluster.go: grouping similar texts into clusters
//   - mine.go: choosing the pattern of each cluster
//   - split.go: splitting a cluster that holds several templates
//   - merge.go: detecting damaged texts, and merging clusters of the same template
//   - propose.go: keeping the classes apart, and splitting or omitting catch-all drafts
//   - layout.go: choosing the fixed text, which never has a customer's values
//   - calendar.go: making variables of calendar words
//   - long.go: making fixed text of a recurring value that is too long for a variable
//   - words.go: moving the border of a variable out of a Chinese word
//   - negation.go: keeping negations in the fixed text
//   - wording.go: choosing the message class of a draft, and the text that the class allows
//   - doubt.go: warning if that class may be wrong
//   - variable.go: choosing the names, kinds and attributes of variables
//   - example.go: inventing values for the auditor
//   - infer.go: selecting drafts, and counting the texts that each draft matches
//   - survey.go: drafting in rounds, which finds rare kinds among many texts
//   - sample.go: choosing some texts of each kind
//   - edit.go: a person's turning of fixed text into variables, and back
//   - variant.go: drafting a template again, for the values that it refuses
package infer
