package main

import (
	"net"
	"regexp"
	"testing"
)

func TestDevSimulatorKeepsItsAddress(t *testing.T) {
	const free = "127.0.0.1:0"
	f := devFlags{smpp: free, http: free, callback: free, cluster: free, sim: free, data: t.TempDir()}
	startAndStop := func() string {
		output, stop := runDevInProcess(t, f)
		stop()
		return regexp.MustCompile(`simulator http://([^/]+)`).FindStringSubmatch(output)[1]
	}
	first := startAndStop()
	want(t, "simulator address after a restart", startAndStop(), first)

	occupied, err := net.Listen("tcp", first)
	if err != nil {
		t.Fatal(err)
	}
	defer occupied.Close()
	if startAndStop() == first {
		t.Errorf("simulator address = %s, although this address is in use", first)
	}
}
