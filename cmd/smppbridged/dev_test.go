package main

import (
	"net"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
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

func TestDevKeepsAChangedPolicyAndFollowsItsFlags(t *testing.T) {
	t.Parallel()
	const free, first, second = "127.0.0.1:0", "http://127.0.0.1:1/first", "http://127.0.0.1:1/second"
	f := devFlags{smpp: free, http: free, callback: free, cluster: free, sim: free, data: t.TempDir(), webhook: first}
	var sim string
	// run starts and stops the node. It returns the policy of the start, and applies the replacements to it.
	run := func(replacements ...string) string {
		output, stop := runDevInProcess(t, f)
		defer stop()
		sim = regexp.MustCompile(`simulator http://([^/]+)`).FindStringSubmatch(output)[1]
		node := adminapi.Client{Addr: regexp.MustCompile(`console +http://([^/]+)`).FindStringSubmatch(output)[1]}
		p, err := adminapi.GetPolicy.Call(t.Context(), node, adminapi.Empty{}, nil)
		if err == nil && replacements != nil {
			_, err = adminapi.ApplyPolicy.Call(t.Context(), node, adminapi.PolicyRequest{Document: strings.NewReplacer(replacements...).Replace(p.Document)}, nil)
		}
		if err != nil {
			t.Fatal(err)
		}
		return p.Document
	}
	has := func(what, doc string, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if text, absent := strings.CutPrefix(part, "!"); strings.Contains(doc, text) == absent {
				t.Errorf("%s: want %q in the policy:\n%s", what, part, doc)
			}
		}
	}
	run("system_id: slow", "system_id: shop", first, "http://127.0.0.1:1/own")
	has("the same flags", run(), "system_id: shop", "/own")

	oldSim, err := net.Listen("tcp", sim)
	if err != nil {
		t.Fatal(err)
	}
	defer oldSim.Close()
	f.webhook, f.cmpp = second, free
	doc := run()
	has("other flags", doc, "system_id: shop", second, devCMPPAccount, sim)

	f.webhook = ""
	has("no webhook", run(), "system_id: shop", "!"+second)
}
