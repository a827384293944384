// Package unmatched keeps a random sample of the message texts that match no template. It does
// so only for accounts with the option "learn". Operators use the sample to write new
// templates.
//
// Each text gets a random number, called its rank. When a sample is full, the text with the
// highest rank is dropped. Every text therefore has the same chance of being kept, no matter
// when it arrived. The samples of several nodes are merged by the same rule, so a busy node
// contributes more texts than an idle node.
//
//	sample.go    holds the texts of one account in memory
//	recorder.go  applies policy changes, adds texts and deletes expired texts
//	files.go     writes, reads and deletes the file of each account
//	collect.go   merges the samples of all nodes
//
// Adding a text never waits for the disk. The files are written once a minute and when the node
// stops, so a crash loses the texts of the last minute.
package unmatched
