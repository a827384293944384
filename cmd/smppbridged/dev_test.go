package main

import (
	"bufio"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

func TestDevSimulatorKeepsItsAddress(t *testing.T) {
	nodetest.InFakeTime(t, func(t *testing.T) {
		const free = "127.0.0.1:0"
		f := devFlags{smpp: free, http: free, callback: free, cluster: free, sim: free, data: t.TempDir()}
		startAndStop := func() string {
			output, stop := runDevInProcess(t, f)
			stop()
			return regexp.MustCompile(`simulator http://([^/]+)`).FindStringSubmatch(output)[1]
		}
		first := startAndStop()
		nodetest.Want(t, "simulator address after a restart", startAndStop(), first)

		occupied, err := nodetest.Listen("tcp", first)
		if err != nil {
			t.Fatal(err)
		}
		defer occupied.Close()
		if startAndStop() == first {
			t.Errorf("simulator address = %s, although this address is in use", first)
		}
	})
}

func TestDevKeepsAChangedPolicyAndFollowsItsFlags(t *testing.T) {
	nodetest.InFakeTime(t, func(t *testing.T) {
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

		oldSim, err := nodetest.Listen("tcp", sim)
		if err != nil {
			t.Fatal(err)
		}
		defer oldSim.Close()
		f.webhook, f.cmpp = second, free
		doc := run()
		has("other flags", doc, "system_id: shop", second, devCMPPAccount, sim)

		f.webhook = ""
		has("no webhook", run(), "system_id: shop", "!"+second)
	})
}

// runDevInProcess runs `smppbridged dev` inside the test process and waits until it is ready.
// It returns the output so far, and a function that stops the command.
func runDevInProcess(t *testing.T, f devFlags) (output string, stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	f.host = nodetest.Host()
	r, w := io.Pipe()
	go func() { w.CloseWithError(dev(ctx, f, w, io.Discard)) }()
	stop = func() { cancel(); _, _ = io.Copy(io.Discard, r) }
	t.Cleanup(stop)
	for lines := bufio.NewReader(r); !strings.HasSuffix(output, "\nready\n"); {
		line, err := lines.ReadString('\n')
		if err != nil {
			t.Fatalf("the dev command exited before it was ready: %v", err)
		}
		output += line
	}
	return output, stop
}

func TestDevAPIAvoidsUsedPortAndKeepsKey(t *testing.T) {
	nodetest.InFakeTime(t, func(t *testing.T) {
		const free = "127.0.0.1:0"
		used, err := nodetest.Listen("tcp", free)
		if err != nil {
			t.Fatal(err)
		}
		defer used.Close()
		f := devFlags{smpp: free, http: free, callback: free, cluster: free, sim: free, data: t.TempDir(), api: used.Addr().String(), apiAnyPort: true}
		output, stop := runDevInProcess(t, f)
		key := regexp.MustCompile(`whsec_\S+`).FindString(output)
		curl := regexp.MustCompile(`curl -u (\S+) http://(\S+) -d (\S+) -d (\S+)`).FindStringSubmatch(output)
		if key == "" || curl == nil {
			t.Fatalf("the webhook key or the curl example is missing from the output:\n%s", output)
		}
		resp, err := http.Post("http://"+curl[1]+"@"+curl[2], "", strings.NewReader(curl[3]+"&"+curl[4]))
		if err != nil || resp.StatusCode != http.StatusOK {
			t.Fatalf("%s: response = %v, error = %v; want status 200", curl[0], resp, err)
		}
		resp.Body.Close()
		_, faults, _ := strings.Cut(output, "\nfaults ")
		if status, body := nodetest.Request(t, http.MethodPut, strings.Fields(faults)[0], "[]"); status/100 != 2 {
			t.Errorf("PUT to the printed URL for faults: response = %d %s; want success", status, body)
		}
		stop()
		if output, _ = runDevInProcess(t, f); !strings.Contains(output, key) {
			t.Errorf("the webhook key changed after a restart:\n%s", output)
		}
	})
}

// The dev command prints the fingerprint of the certificate that it serves.
func TestDevOverTLS(t *testing.T) {
	nodetest.NeedsRealTime(t)
	t.Parallel()
	d := daemontest.RunDev(t, "--tls", "127.0.0.1:0")
	conn, err := nodetest.DialTLS(d.Addr("SMPP/TLS"), &tls.Config{InsecureSkipVerify: true})
	if err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256(conn.ConnectionState().PeerCertificates[0].Raw)
	if got := strings.ReplaceAll(fmt.Sprintf("% X", sum[:]), " ", ":"); !strings.HasSuffix(d.Line("SMPP/TLS"), "(certificate with SHA-256 "+got+")") {
		t.Errorf("certificate fingerprint = %s, want the printed %s", got, d.Line("SMPP/TLS"))
	}
	smpptest.New(t, conn).MustBind(smpp.Transceiver, "test", "secret")
}

func TestDevNamesTheConsole(t *testing.T) {
	nodetest.InFakeTime(t, func(t *testing.T) {
		s, help := nodetest.StartSystem(t), new(strings.Builder)
		printDevHelp(t.Context(), help, s.Node, "", "")
		nodetest.Want(t, "this output contains the console's address: "+help.String(), strings.Contains(help.String(), "console   http://"+s.HTTPAddr.String()+"/"), true)
	})
}
