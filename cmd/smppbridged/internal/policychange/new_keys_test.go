package policychange

import (
	"errors"
	"testing"

	"smppbridge/store"
)

// A taggedPolicy has keys with the tag "since" in every release, unlike the real policy.
type taggedPolicy struct {
	Old      string `yaml:"old" since:"3"`
	Accounts []struct {
		Receipt *struct {
			ID string `yaml:"id" since:"5"`
		} `yaml:"receipt"`
		Vars map[string]struct {
			Shorten bool `yaml:"shorten" since:"4"`
		} `yaml:"vars"`
	} `yaml:"accounts"`
}

func TestAddedKey(t *testing.T) {
	const shorten, id = "accounts: [{vars: {x: {shorten: false}}}]", `accounts: [{receipt: {id: ""}}]`
	const both = "accounts: [{receipt: {id: a}}, {vars: {x: {shorten: true}}}]"
	for _, tt := range []struct {
		inForce, next string
		version       uint64
		want          string
	}{
		{"", "old: a", 3, ""},
		{"", shorten, 3, "shorten"},
		{"", shorten, 4, ""},
		{"", id, 4, "receipt.id"},
		{"", both, 3, "receipt.id"},
		{id, both, 3, "shorten"},
		{both, id, 3, ""},
		{"", "accounts: [{vars: {shorten: {}}}]", 3, ""},
		{"", both, store.Version, ""},
	} {
		if got := addedKey[taggedPolicy]([]byte(tt.inForce), []byte(tt.next), tt.version); got.name != tt.want {
			t.Errorf("%+v: added key = %q", tt, got.name)
		}
	}
}

func TestMemberForbidsANewKey(t *testing.T) {
	key := policyKey{name: "shorten", since: 4}
	for _, tt := range []struct {
		key    policyKey
		answer checkAnswer
		want   error
	}{
		{key, checkAnswer{Version: 4}, nil},
		{key, checkAnswer{Version: 3}, errNewKey},
		{key, checkAnswer{}, errNewKey},
		{key, checkAnswer{Version: 4, Held: true}, errHeld},
		{policyKey{}, checkAnswer{Held: true}, nil},
	} {
		if got := tt.key.check("n2", tt.answer); !errors.Is(got, tt.want) {
			t.Errorf("key %+v, answer %+v: error = %v, want %v", tt.key, tt.answer, got, tt.want)
		}
	}
}
