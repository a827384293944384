package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/daemontest"
)

func TestDevSimulatorKeepsItsAddress(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		const free = "127.0.0.1:0"
		f := devFlags{smpp: free, http: free, callback: free, cluster: free, sim: free, data: t.TempDir()}
		startAndStop := func() string {
			output, stop := runDevInProcess(t, f)
			stop()
			return regexp.MustCompile(`simulator http://([^/]+)`).FindStringSubmatch(output)[1]
		}
		first := startAndStop()
		want(t, "simulator address after a restart", startAndStop(), first)

		occupied, err := listen("tcp", first)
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
	inFakeTime(t, func(t *testing.T) {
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

		oldSim, err := listen("tcp", sim)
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

// TestRehearsalOfMovingASystem runs the commands of the manual.
func TestRehearsalOfMovingASystem(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	t.Parallel()
	manual, err := os.ReadFile("../manual/en/move.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(manual), "## Rehearse")
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, 2)
	if len(blocks) != 2 {
		t.Fatalf("the section has %d blocks of commands, want one for the node and one for filing", len(blocks))
	}
	const free = "127.0.0.1:0"
	output, _ := runDevInProcess(t, devFlags{smpp: free, http: free, callback: free, cluster: free, sim: free,
		approve: strings.Contains(blocks[0][1], "--approve")})
	addr := func(name string) string {
		return regexp.MustCompile(name + ` +http://([^/]+)`).FindStringSubmatch(output)[1]
	}
	c, dir := userAt(t, addr("console")), t.TempDir()
	upload := func(first int) {
		var texts strings.Builder
		for i := range 30 {
			fmt.Fprintf(&texts, "【青禾书店】您于1月%d日预订的图书已到店，请及时领取。\n", 1+(first+i)%28)
		}
		c.upload(303, texts.String())
	}

	upload(0)
	c.browse(200, textsPath).submit(303, "Check now")
	c.browse(200, textsPath).shows(`data-next="signature"`, "has not approved: 【青禾书店】")
	if err := os.WriteFile(filepath.Join(dir, "drafts.yaml"), []byte(c.browse(200, textsPath+"/drafts.yaml").html), 0o600); err != nil {
		t.Fatal(err)
	}
	for command := range strings.Lines(strings.ReplaceAll(blocks[1][1], "127.0.0.1:18080", addr("simulator"))) {
		cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", command)
		cmd.Dir, cmd.Stdin = dir, strings.NewReader("y\n")
		cmd.Env = []string{"HOME=" + dir, "PATH=" + filepath.Dir(daemontest.Program(t, "smppctl"))}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
	}
	c.browse(200, textsPath).submit(303, "Check now")
	c.browse(200, textsPath).shows("<small>none left")
	c.browse(200, textsPath).submit(200, "Add this template")
	upload(7)
	var page browsedPage
	if err := retryUntilOK(func() error { // The node first asks for the signature's registration.
		if page = c.browse(200, textsPath); !strings.Contains(page.html, "You can switch") {
			return errors.New(`the page does not say "You can switch"`)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	page.shows("If the drafts were made from these texts", "!has not approved")
	test := regexp.MustCompile(`href="(/test\?account=otp&amp;template=.*?)"`).FindStringSubmatch(page.html)[1]
	c.browse(200, strings.ReplaceAll(test, "&amp;", "&")).shows(`value="青禾书店" selected`)
}
