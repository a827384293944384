package policychange

import (
	"context"
	"reflect"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v3"

	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
	"smppbridge/store"
)

// This file keeps a key out of the policy while an older program may still have to read it: on
// another member, or after the way back from a held version. Removing the key later does not help,
// because the journal reads the policy version that accepted a message.

// These errors end the refusal of a key.
var (
	errNewKey = i18n.Errorf("upgrade that node first, or remove the key")
	errHeld   = i18n.Errorf("remove the key, or give up the way back: remove cluster.hold_version and restart that node")
)

// A policyKey is a key whose field has the tag "since". The zero value is no key.
type policyKey struct {
	section reflect.Type
	name    string // with the sections of its entry, such as receipt.id
	since   uint64 // the first cluster version that knows the key
}

// addedKey returns the newest key of next that neither the cluster version knows, nor the policy in
// force has. It reads the documents, because a key with its default value stops an old program too.
// P is the type of the documents.
func addedKey[P any](inForce, next []byte, clusterVersion uint64) (added policyKey) {
	if clusterVersion >= store.Version {
		return added
	}
	had := keysOf[P](inForce)
	for _, key := range keysOf[P](next) {
		if key.since > max(clusterVersion, added.since) && !slices.Contains(had, key) {
			added = key
		}
	}
	return added
}

func keysOf[P any](doc []byte) []policyKey {
	root := policytext.Root(policytext.Text(doc))
	return appendKeys(nil, root, reflect.TypeFor[P](), "")
}

// appendKeys appends the further keys below n, which holds a value of the type t. Their names get the prefix.
func appendKeys(keys []policyKey, n *yaml.Node, t reflect.Type, prefix string) []policyKey {
	if n == nil {
		return keys
	}
	switch t.Kind() {
	case reflect.Pointer:
		return appendKeys(keys, n, t.Elem(), prefix)
	case reflect.Slice, reflect.Map: // The names in a map have no fields, so they add nothing.
		for _, element := range n.Content {
			keys = appendKeys(keys, element, t.Elem(), "")
		}
	case reflect.Struct:
		for field := range t.Fields() {
			key := policyKey{section: t, name: prefix + field.Tag.Get("yaml")}
			key.since, _ = strconv.ParseUint(field.Tag.Get("since"), 10, 64) // Most fields have no tag.
			value := policytext.Field(n, field.Tag.Get("yaml"))
			if value != nil && key.since != 0 && !slices.Contains(keys, key) {
				keys = append(keys, key)
			}
			keys = appendKeys(keys, value, field.Type, key.name+".")
		}
	}
	return keys
}

// check returns an error if a member's answer forbids adding the key. No answer counts as version 0.
func (k policyKey) check(member string, a checkAnswer) error {
	switch {
	case k.since > a.Version:
		return i18n.Errorf("node %s may not know the key %s: %w", member, k.name, errNewKey)
	case k.since != 0 && a.Held:
		return i18n.Errorf("node %s holds a cluster version that does not know the key %s: %w", member, k.name, errHeld)
	}
	return nil
}

// checkKeys returns errNewKey or errHeld if a member forbids a key that doc adds.
func (f *Follower) checkKeys(ctx context.Context, inForce, doc []byte) error {
	added := addedKey[configs.Policy](inForce, doc, f.Store.ClusterVersion())
	if added.since == 0 {
		return nil
	}
	for _, m := range f.Cluster.Members() {
		a := ownAnswer(&f.Config) // During its start, this node answers no requests.
		if m.ID != f.Config.NodeID {
			a, _ = askMember(ctx, f.Cluster, m.ID, checkRequest{})
		}
		if err := added.check(m.ID, a); err != nil {
			return err
		}
	}
	return nil
}
