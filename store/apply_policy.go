package store

import (
	"encoding/binary"
	"strings"
)

const (
	// KeptPolicies is the minimum number of policy versions that are kept.
	KeptPolicies = 100
	// policyGrace is how long a replaced policy version is kept at least, in ms. The message
	// journal computes costs some time after sending, so it may still need the SMS prices of
	// the old version.
	policyGrace = 7 * 24 * 3600 * 1000
)

// policyCommandVersion is the first cluster version that stores the command of a policy version.
const policyCommandVersion = 7

// acceptingPolicyVersion is the first cluster version that keeps the policy version of every stored message,
// and gives a joined message the oldest version of its parts.
const acceptingPolicyVersion = 15

// ChangePolicy is a command that adds a policy version. Unlike PutPolicy, it also stores the
// reason for the change and deletes old policy versions. It requires cluster version 4. Its
// result is a PolicyResult.
type ChangePolicy struct {
	PutPolicy
	Reason string
	Trial  []byte // see Policy.Trial
	// Command is nil, or not empty. If it is set, cluster version 7 is required. See Policy.Command.
	Command []byte
}

func (m *ChangePolicy) kind() Kind {
	if m.Command != nil {
		return kindChangePolicyCommand
	}
	return KindChangePolicy
}

func (m *ChangePolicy) walk(c *codec) {
	m.PutPolicy.walk(c)
	c.string(&m.Reason, maxString)
	c.octets(&m.Trial, maxDocument)
	if m.Command != nil {
		c.octets(&m.Command, maxDocument)
		c.check(len(m.Command) > 0, "command")
	}
}

func (t *txn) putPolicy(c *ChangePolicy) *PolicyResult {
	if c.Base != t.meta.policy {
		return &PolicyResult{Version: t.meta.policy}
	}
	t.meta.policy++
	p := Policy{Version: t.meta.policy, Doc: cloneOctets(c.Doc), Author: strings.Clone(c.Author), At: t.at,
		Reason: strings.Clone(c.Reason), Trial: cloneOctets(c.Trial), Command: cloneOctets(c.Command)}
	t.put(bktPolicy, key8(p.Version), appendPolicy(nil, &p))
	t.view.newPolicy(&p)
	return &PolicyResult{OK: true, Version: p.Version}
}

func applyChangePolicy(t *txn, c *ChangePolicy) *PolicyResult {
	r := t.putPolicy(c)
	if r.OK && r.Version > KeptPolicies {
		deletePolicies(t, r.Version-KeptPolicies+1)
	}
	return r
}

// deletePolicies deletes the versions below keepFrom. It keeps those that bills or stored messages
// may still need:
//
//   - the version that the oldest stored message uses, and all later versions
//   - versions that were replaced less than policyGrace before that message was accepted, or before now
//
// The first rule alone is not enough. A replace_sm gives the oldest message a newer version than
// later ones have, and a joined message has the version of its earliest part.
func deletePolicies(t *txn, keepFrom uint64) {
	neededAt := t.at
	if key, oldest := t.bucket(bktMessages).Cursor().First(); oldest != nil {
		d := decoder{b: oldest}
		keepFrom = min(keepFrom, d.view().policy)
		status, ok := t.status(Number(binary.BigEndian.Uint64(key)))
		if ok && t.meta.clusterVersion >= acceptingPolicyVersion {
			neededAt = min(neededAt, status.AcceptedAt)
		}
	}
	first, _ := t.bucket(bktPolicy).Cursor().First()
	for v := binary.BigEndian.Uint64(first); v < keepFrom; v++ {
		next, err := decodePolicy(v+1, t.get(bktPolicy, key8(v+1)))
		if err != nil || neededAt-next.At < policyGrace {
			return
		}
		t.del(bktPolicy, key8(v))
	}
}
