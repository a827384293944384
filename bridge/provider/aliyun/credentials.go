package aliyun

import (
	"fmt"
	"io"
	"log/slog"
	"os"

	"smppbridge/configs/i18n"
)

// Credentials provides the AccessKey for the next API call. Implementations are safe for
// concurrent use and return quickly. Their errors never contain any part of a key.
type Credentials interface {
	Keys() (Keys, error)
}

// Keys holds a permanent or temporary AccessKey. It always prints as a placeholder.
//
// A String method alone cannot hide the key. If a Keys value is an unexported field of another
// struct, package fmt prints it without calling its methods. The AccessKey is therefore stored
// in a closure, which fmt cannot inspect.
type Keys struct{ reveal func() *accessKey }

type accessKey struct{ id, secret, token string }

// errKeys means that an AccessKey is malformed.
var errKeys = i18n.Errorf("AccessKey id and secret must be printable ASCII without spaces")

// newKeys validates an AccessKey and wraps it in Keys. The id and the security token are sent
// in HTTP headers, so they must not contain line breaks.
func newKeys(id, secret, token string) (Keys, error) {
	if !printable(id) || !printable(secret) || id == "" || secret == "" || !printable(token) {
		return Keys{}, errKeys
	}
	return keysOf(id, secret, token), nil
}

func keysOf(id, secret, token string) Keys {
	key := &accessKey{id, secret, token}
	return Keys{func() *accessKey { return key }}
}

func printable(s string) bool {
	for i := 0; i < len(s); i++ {
		if s[i] <= ' ' || s[i] > '~' {
			return false
		}
	}
	return true
}

const hiddenKeys = "[AccessKey]"

// String hides the keys.
func (Keys) String() string { return hiddenKeys }

// Format hides the keys from every verb of package fmt.
func (Keys) Format(s fmt.State, _ rune) { _, _ = io.WriteString(s, hiddenKeys) }

// LogValue hides the keys from log/slog.
func (Keys) LogValue() slog.Value { return slog.StringValue(hiddenKeys) }

// MarshalText hides the keys from encoders.
func (Keys) MarshalText() ([]byte, error) { return []byte(hiddenKeys), nil }

// Equal reports whether k and other hold the same AccessKey, or both hold none.
func (k Keys) Equal(other Keys) bool {
	if k.reveal == nil || other.reveal == nil {
		return k.reveal == nil && other.reveal == nil
	}
	return *k.reveal() == *other.reveal()
}

// static always returns the same AccessKey.
type static struct{ keys Keys }

// Static returns credentials with a fixed AccessKey. Use it with simulators, or if the caller
// has already loaded the key.
func Static(id, secret, token string) (Credentials, error) {
	keys, err := newKeys(id, secret, token)
	if err != nil {
		return nil, err
	}
	return static{keys}, nil
}

// Keys implements Credentials.
func (s static) Keys() (Keys, error) { return s.keys, nil }

// FromEnv reads these environment variables. envKeyID is the documented name. Old versions of
// Alibaba Cloud's credentials library use envKeyIDOld instead.
const (
	envKeyID    = "ALIBABA_CLOUD_ACCESS_KEY_ID"
	envKeyIDOld = "ALIBABA_CLOUD_ACCESS_KEY_Id"
	envSecret   = "ALIBABA_CLOUD_ACCESS_KEY_SECRET"
	envToken    = "ALIBABA_CLOUD_SECURITY_TOKEN"
)

// FromEnv reads ALIBABA_CLOUD_ACCESS_KEY_ID, ALIBABA_CLOUD_ACCESS_KEY_SECRET and the optional
// ALIBABA_CLOUD_SECURITY_TOKEN. Later changes to the environment have no effect.
func FromEnv() (Credentials, error) {
	id := os.Getenv(envKeyID)
	if id == "" {
		id = os.Getenv(envKeyIDOld)
	}
	if id == "" || os.Getenv(envSecret) == "" {
		return nil, i18n.Errorf("environment: %s and %s must be set", envKeyID, envSecret)
	}
	c, err := Static(id, os.Getenv(envSecret), os.Getenv(envToken))
	if err != nil {
		return nil, i18n.Errorf("environment: %w", err)
	}
	return c, nil
}
