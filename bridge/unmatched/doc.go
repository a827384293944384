// Package unmatched keeps a random sample of the texts that match no template, for accounts with
// the option "learn". Operators draft new templates from the sample.
//
// Each text gets a random rank, and a full sample drops the text with the highest rank. So early
// and late texts have the same chance to stay. The samples of several nodes are merged by the same
// rule, so a busy node contributes more texts than an idle node.
//
//	sample.go    holds the texts of one account in memory
//	recorder.go  follows the policy, adds texts and deletes expired texts
//	files.go     writes, reads and deletes the file of each account
//	collect.go   merges the samples of all nodes
//
// Adding a text never waits for the disk. The files are written once a minute and when the node
// stops, so a crash loses the texts of the last minute.
package unmatched
