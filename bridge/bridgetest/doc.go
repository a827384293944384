// Package bridgetest tests several steps of a message's way together, in fake time.
//
// A rig (harness_test.go) is one bridge with a real store, an SMPP server in memory and a fake API.
// A fleet (fleet_harness_test.go) has several bridges that share a simulated Raft log.
package bridgetest
