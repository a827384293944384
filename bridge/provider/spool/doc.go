// Package spool saves pushes to disk when they cannot be committed in time. A push is an HTTP
// request from Alibaba Cloud with delivery reports or incoming messages.
//
// Alibaba Cloud waits 700 ms for the answer to a push, and retries a push only three times. A
// leader election takes longer than 700 ms. If a push is not committed within 200 ms, it is
// therefore written to a file on every voting member. Writing these files works without a leader.
// The push is acknowledged when it is committed, or when a majority of the voters has the file. In
// both cases it survives the loss of a node. If neither happens within 600 ms, the push is refused.
//
// Each node later commits the pushes in its files, even the refused ones, and then deletes the
// files. The store detects duplicates, so each report or message is delivered only once. If the
// slow commit still succeeds, the metrics may count its reports only as duplicates.
//
//	spool.go    commits a push, or stores it on the voters
//	files.go    stores each push as a JSON file, named after its arrival time
//	replay.go   commits the files and deletes them
package spool
