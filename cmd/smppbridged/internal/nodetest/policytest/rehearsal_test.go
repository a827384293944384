package policytest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// TestRehearsalOfMovingASystem runs the commands of the manual.
func TestRehearsalOfMovingASystem(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	t.Parallel()
	manual, err := os.ReadFile("../../../../manual/en/move.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(manual), "## Rehearse")
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, 2)
	if len(blocks) != 2 {
		t.Fatalf("the section has %d blocks of commands, want one for the node and one for filing", len(blocks))
	}
	d := daemontest.RunDev(t, "--api=", fmt.Sprint("--approve=", strings.Contains(blocks[0][1], "--approve")))
	c, dir := UserAt(t, d.Addr("console")), t.TempDir()
	upload := func(first int) {
		var texts strings.Builder
		for i := range 30 {
			fmt.Fprintf(&texts, "【青禾书店】您于1月%d日预订的图书已到店，请及时领取。\n", 1+(first+i)%28)
		}
		c.Upload(303, texts.String())
	}

	upload(0)
	c.Browse(200, TextsPath).Submit(303, "Check now")
	c.Browse(200, TextsPath).Shows(`data-next="signature"`, "has not approved: 【青禾书店】")
	if err := os.WriteFile(filepath.Join(dir, "drafts.yaml"), []byte(c.Browse(200, TextsPath+"/drafts.yaml").HTML), 0o600); err != nil {
		t.Fatal(err)
	}
	for command := range strings.Lines(strings.ReplaceAll(blocks[1][1], "127.0.0.1:18080", d.Addr("simulator"))) {
		cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", command)
		cmd.Dir, cmd.Stdin = dir, strings.NewReader("y\n")
		cmd.Env = []string{"HOME=" + dir, "PATH=" + filepath.Dir(daemontest.Program(t, "smppctl"))}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
	}
	c.Browse(200, TextsPath).Submit(303, "Check now")
	c.Browse(200, TextsPath).Shows("<small>none left")
	c.Browse(200, TextsPath).Submit(200, "Add this template")
	upload(7)
	var page BrowsedPage
	if err := RetryUntilOK(func() error { // The node first asks for the signature's registration.
		if page = c.Browse(200, TextsPath); !strings.Contains(page.HTML, "You can switch") {
			return errors.New(`the page does not say "You can switch"`)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	page.Shows("If the drafts were made from these messages", "!has not approved")
	test := regexp.MustCompile(`href="(/test\?account=otp&amp;template=.*?)"`).FindStringSubmatch(page.HTML)[1]
	c.Browse(200, strings.ReplaceAll(test, "&amp;", "&")).Shows(`value="青禾书店" selected`)
}
