package cluster

import (
	"errors"
	"fmt"

	"smppbridge/store"
)

// These errors mean that a proposed command never entered the Raft log. Propose wraps each of
// them together with store.ErrNotProposed.
var (
	// ErrNotLeader means that another node leads, or that there is no leader.
	ErrNotLeader = errors.New("this node does not lead")
	// ErrBacklog means that too many proposals are waiting.
	ErrBacklog = fmt.Errorf("%w: too many proposals wait", store.ErrFull)
	// ErrDiskFull means that the disk is too full to accept new messages.
	ErrDiskFull = fmt.Errorf("%w: too little free disk space", store.ErrFull)
	// ErrTooLarge means that the command exceeds the size limit.
	ErrTooLarge = errors.New("command too large")
	// ErrVersion means that the command needs a higher cluster version.
	ErrVersion = fmt.Errorf("%w is too low", store.ErrVersion)
	// ErrShutdown means that the node was asked to stop.
	ErrShutdown = errors.New("the node is shut down")
)

// ErrNotEncrypted means that a non-loopback address is used without TLS. Start then returns an
// error that wraps ErrNotEncrypted.
var ErrNotEncrypted = errors.New("not a loopback address, and the transport is not encrypted: permit it explicitly (insecure) or use loopback")

// ErrLogLost means that the Raft log does not match the store's state file: log entries or the
// node's past votes are missing. Start fails with an error that wraps ErrLogLost. Running such
// a node could lose committed commands or make the nodes' states diverge.
var ErrLogLost = errors.New("raft's log does not continue the store's file")
