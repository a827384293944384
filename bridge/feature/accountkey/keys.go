// Package accountkey keeps the keys that sign an account's webhooks and HTTP requests. The keys
// are stored in the registry, the key-value part of the replicated store. Keys and signatures
// have the format of Standard Webhooks 1.0. The package also keeps the secrets of CMPP logins.
package accountkey

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

// Overlap is how long a key stays valid after New has replaced it.
const Overlap = 24 * time.Hour

// maxKeys is the maximum number of valid keys per account. Each key adds a signature to every
// webhook request.
const maxKeys = 10

// These registry namespaces are keyed by system_id.
const (
	spaceKeys = "accountkey"      // each record holds a keyRing as JSON
	spaceOff  = "accountkey-off"  // each record holds a random value, written by the function Off
	spaceCMPP = "accountkey-cmpp" // like spaceKeys, for CMPP secrets, which must never sign anything
)

// ErrConflict means that no key was created. Either the account has too many keys, or a
// concurrent request changed its keys. Test for this error with errors.Is.
var ErrConflict = errors.New("no key was created")

// A Key is the secret of an HMAC.
type Key []byte

// Text returns the key in the form that Standard Webhooks libraries accept.
func (k Key) Text() string { return "whsec_" + base64.StdEncoding.EncodeToString(k) }

// Sign returns the signature of "id.timestamp.payload", with its prefix "v1,".
func (k Key) Sign(id, timestamp string, payload []byte) string {
	mac := hmac.New(sha256.New, k)
	mac.Write([]byte(id + "." + timestamp + "."))
	mac.Write(payload)
	return "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// A keyRing holds an account's keys, newest first.
type keyRing struct {
	// Off is a copy of the account's spaceOff record. The ring is valid only while the copy
	// matches the record. Disabling the keys changes the record, so a concurrent call of New
	// cannot restore the old keys.
	Off  string      `json:"off,omitempty"`
	Keys []storedKey `json:"keys"`
}

type storedKey struct {
	Key   Key   `json:"key"`
	Until int64 `json:"until,omitempty"` // expiry time in Unix ms, or 0 for the newest key
}

// load returns the account's key ring. It leaves out keys that are disabled or expired.
func load(s *store.Store, space, account string, now time.Time) keyRing {
	record, ok := s.Record(space, account)
	var off store.Record
	if space == spaceKeys {
		off, _ = s.Record(spaceOff, account)
	}
	var ring keyRing
	if !ok || json.Unmarshal(record.Value, &ring) != nil || ring.Off != string(off.Value) {
		return keyRing{Off: string(off.Value)}
	}
	ring.Keys = slices.DeleteFunc(ring.Keys, func(k storedKey) bool { return k.Until != 0 && k.Until <= now.UnixMilli() })
	return ring
}

// Valid returns the account's valid keys, newest first. It does not access the disk.
func Valid(s *store.Store, account string, now time.Time) []Key {
	return load(s, spaceKeys, account, now).keys()
}

// CMPPSecrets is like [Valid], for the secrets of the account's CMPP logins.
func CMPPSecrets(s *store.Store, account string, now time.Time) []Key {
	return load(s, spaceCMPP, account, now).keys()
}

// CMPPVersion returns a number that changes with the account's CMPP secret, and reveals nothing about it.
func CMPPVersion(s *store.Store, account string) int64 {
	r, _ := s.Record(spaceCMPP, account) // An account without a secret has the version 0.
	return r.At
}

func (r keyRing) keys() (keys []Key) {
	for _, k := range r.Keys {
		keys = append(keys, k.Key)
	}
	return keys
}

// New creates and commits a random key for the account. The client may still use an older key,
// so each replaced key stays valid for [Overlap]. Calling New again does not shorten that time.
func New(ctx context.Context, n *state.Node, account string) (Key, error) {
	key := make(Key, 32)
	rand.Read(key)
	if err := add(ctx, n, spaceKeys, account, key, true); err != nil {
		return nil, err
	}
	n.Log.InfoContext(ctx, "account key created", "system_id", account)
	return key, nil
}

// SetCMPPSecret commits the secret of the account's CMPP logins. If overlap is true, the earlier
// secrets stay valid as they do after [New].
func SetCMPPSecret(ctx context.Context, n *state.Node, account, secret string, overlap bool) error {
	err := add(ctx, n, spaceCMPP, account, Key(secret), overlap)
	if err == nil {
		n.Log.InfoContext(ctx, "cmpp secret set", "system_id", account)
	}
	return err
}

// add makes key the newest key of the account's ring in a namespace.
func add(ctx context.Context, n *state.Node, space, account string, key Key, overlap bool) error {
	if err := n.CatchUp(ctx); err != nil {
		return err
	}
	ring := load(n.Store, space, account, n.Now())
	ring.Keys = slices.DeleteFunc(ring.Keys, func(k storedKey) bool { return !overlap || bytes.Equal(k.Key, key) })
	if len(ring.Keys) >= maxKeys {
		return fmt.Errorf("%w: the account has %d valid keys; disable them, or wait until one expires", ErrConflict, maxKeys)
	}
	if len(ring.Keys) > 0 && ring.Keys[0].Until == 0 {
		ring.Keys[0].Until = n.Now().Add(Overlap).UnixMilli()
	}
	ring.Keys = slices.Insert(ring.Keys, 0, storedKey{Key: key})
	value, _ := json.Marshal(ring) // encoding a keyRing cannot fail
	if err := put(ctx, n, store.PutItem{Space: space, Key: account, Value: value}); err != nil {
		return err
	}
	if keys := load(n.Store, space, account, n.Now()).keys(); len(keys) == 0 || !bytes.Equal(keys[0], key) {
		return fmt.Errorf("%w: another request changed the account's keys at the same time", ErrConflict)
	}
	return nil
}

// Off disables all keys of the account immediately.
func Off(ctx context.Context, n *state.Node, account string) error {
	err := put(ctx, n, store.PutItem{Space: spaceKeys, Key: account}, store.PutItem{Space: spaceOff, Key: account, Value: []byte(rand.Text())})
	if err == nil {
		n.Log.InfoContext(ctx, "account keys disabled", "system_id", account)
	}
	return err
}

// put commits records, and waits until this node's store shows them.
func put(ctx context.Context, n *state.Node, items ...store.PutItem) error {
	cmd := &store.Put{Items: items}
	ctx, cancel := context.WithTimeout(ctx, state.AcceptTimeout)
	defer cancel()
	if _, err := n.Commit(ctx, cmd); err != nil {
		return fmt.Errorf("commit the account's keys: %w", err)
	}
	return n.CatchUp(ctx)
}
