package main

import (
	"slices"
	"strings"
	"testing"
)

func TestDoctorUsesTheNetworkOfTheRunningNode(t *testing.T) {
	const accepted = "the API accepts credentials.default"
	s := newSite(t)
	s.startService(false)

	withOwnProxy, _ := s.command("doctor smppbridged.yaml").CombinedOutput()
	if strings.Contains(string(withOwnProxy), accepted) {
		t.Errorf("doctor ignores the caller's proxy, which is unreachable:\n%s", withOwnProxy)
	}

	doctor := s.command("doctor smppbridged.yaml")
	doctor.Env = slices.DeleteFunc(doctor.Env, func(entry string) bool {
		return strings.Contains(strings.ToUpper(entry), "_PROXY=") || strings.HasPrefix(entry, "SSL_CERT_")
	})
	out, _ := doctor.CombinedOutput() // Other checks depend on the machine.
	wantParts(t, string(out), accepted)
}
