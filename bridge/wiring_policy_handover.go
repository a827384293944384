package bridge

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/configs/i18n"
)

// subjectPolicy identifies a request that asks whether a node can use the current policy. The
// policy defines the cluster's accounts, routes and templates. A leader sends this request if
// it cannot use the policy itself.
//
// The request contains the policy version (8 bytes, big endian). The response is one byte: 1 if
// the node uses at least this version, and 0 otherwise.
const subjectPolicy = "policy"

var errPolicyRequest = errors.New("cannot decode the request from another node")

// policyAnswerTimeout is the timeout of a subjectPolicy request.
const policyAnswerTimeout = time.Second

// yieldUnusable transfers leadership if this node cannot use the policy, for example because it
// lacks credentials. Such a leader cannot send any messages. If no node can use the policy,
// this node stays the leader, and messages stay queued. yieldUnusable runs on the leader until
// ctx ends.
func (b *Bridge) yieldUnusable(ctx context.Context) error {
	return state.Every(ctx, state.IdleScanInterval, nil, func() {
		if err := b.policy.WhyUnusable(); err != nil && b.cfg.HandOver != nil {
			b.yield(ctx, err)
		}
	})
}

// yield logs the given reason, and transfers leadership to a node that can use the policy. If a
// transfer fails, the next suitable node is tried.
func (b *Bridge) yield(ctx context.Context, reason error) {
	version := b.state.Store.Policy().Version
	for _, node := range slices.Sorted(maps.Keys(b.state.Store.Nodes())) {
		// The error is ignored. A node that does not respond is simply skipped.
		if uses, _ := b.UsesPolicy(ctx, node, version); !uses || node == b.state.ID {
			continue
		}
		b.state.Log.WarnContext(ctx, "handing over leadership because this node cannot use the policy", "node", node, "err", reason)
		if err := b.cfg.HandOver(ctx, node); err == nil || ctx.Err() != nil {
			return
		}
	}
}

// UsesPolicy reports whether a node uses the given policy version or a newer version.
func (b *Bridge) UsesPolicy(ctx context.Context, node string, version uint64) (bool, error) {
	if node == b.state.ID {
		return b.policy.Load().Version >= version, nil
	}
	ctx, cancel := context.WithTimeout(ctx, policyAnswerTimeout)
	defer cancel()
	answer, err := b.state.Cluster.Ask(ctx, node, subjectPolicy, binary.BigEndian.AppendUint64(nil, version))
	return err == nil && bytes.Equal(answer, []byte{1}), err
}

// answerPolicy handles the request that UsesPolicy sends.
func (b *Bridge) answerPolicy(_ context.Context, _ string, request []byte) ([]byte, error) {
	if len(request) != 8 {
		return nil, fmt.Errorf("policy request has %d bytes: %w", len(request), errPolicyRequest)
	}
	if b.policy.Load().Version < binary.BigEndian.Uint64(request) {
		return []byte{0}, nil
	}
	return []byte{1}, nil
}

// Ready returns nil if this node can accept messages. Otherwise the error gives the reason.
func (b *Bridge) Ready() error {
	if err := b.policy.WhyUnusable(); err != nil {
		return i18n.Errorf("the policy is not usable on this node: %w", err)
	}
	if p := b.policy.Load(); p == nil || len(p.Accounts) == 0 {
		return i18n.Errorf("no policy with accounts yet")
	}
	return nil
}
