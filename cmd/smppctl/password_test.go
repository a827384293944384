package main

import (
	"strings"
	"testing"

	"github.com/alexedwards/argon2id"

	"smppbridge/configs"
)

// The printed hash matches the password and is valid in a policy.
func TestHashFitsAPolicy(t *testing.T) {
	out, err := runCommand(t, "secret\n", "hash-password")
	if err != nil {
		t.Fatal(err)
	}
	hash := strings.TrimSpace(out)
	if ok, err := argon2id.ComparePasswordAndHash("secret", hash); err != nil || !ok {
		t.Errorf("checking the correct password returned %v, %v; want true", ok, err)
	}
	if ok, _ := argon2id.ComparePasswordAndHash("secret\n", hash); ok {
		t.Error("the hash includes the line break after the password, want the line break removed")
	}
	doc := "accounts:\n  - system_id: a\n    password_hash: " + hash + "\nroutes: [{name: r}]\n"
	if _, err := configs.ParsePolicy("p", []byte(doc)); err != nil {
		t.Error(err)
	}
}
