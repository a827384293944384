package cluster

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestPlainAddressesAreLoopback(t *testing.T) {
	tests := []struct {
		addr     string
		insecure bool
		ok       bool
		want     error
	}{
		{"127.0.0.1:7775", false, true, nil},
		{"[::1]:7775", false, true, nil},
		{"localhost:7775", false, true, nil},
		{"192.0.2.1:7775", false, false, ErrNotEncrypted},
		{"192.0.2.1:7775", true, true, nil},
		{"node1.example:7775", false, false, ErrNotEncrypted},
		{"node1.example:7775", true, true, nil},
		{":7775", true, false, nil},
		{"0.0.0.0:7775", true, false, nil},
		{"[::]:7775", true, false, nil},
		{"127.0.0.1", false, false, nil},
	}
	for _, test := range tests {
		err := checkAddr(test.addr, test.insecure)
		if (err == nil) != test.ok || test.want != nil && !errors.Is(err, test.want) {
			t.Errorf("checkAddr(%q, %v) = %v; want success = %v, wrapped error = %v", test.addr, test.insecure, err, test.ok, test.want)
		}
	}
}

func TestConfigNamesAllFaults(t *testing.T) {
	_, err := Start(Config{
		Addr: "192.0.2.1:7775", SegmentBytes: 1, HeartbeatTimeout: time.Second, ElectionTimeout: time.Millisecond,
		Peers: []Peer{{ID: "n1", Addr: "127.0.0.1:1"}, {ID: "n1", Addr: ":2"}},
	}, nil)
	if err == nil {
		t.Fatal("Start succeeded, want an error")
	}
	for _, want := range []string{
		"no store", "no id", "no directory", "election timeout", "segments of 1", "not encrypted", `peer id "n1"`,
		"names no host", "do not name this node",
	} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("the error does not say %q: %v", want, err)
		}
	}
}

func TestConfigRefusesIDThatCannotJoin(t *testing.T) {
	_, err := Start(Config{NodeID: strings.Repeat("n", maxNodeID+1)}, nil)
	if err == nil || !strings.Contains(err.Error(), "id has 65 bytes") {
		t.Errorf("Start error = %v, want an error about the length of the id", err)
	}
}
