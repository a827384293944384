package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/smppctl/internal/cli"
)

// TestTrialOfStartPage types the commands of the section "Try it" into one shell, as its reader
// does, and waits for the output that the page shows.
func TestTrialOfStartPage(t *testing.T) {
	daemontest.SkipIfShort(t)
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("needs curl")
	}
	t.Parallel()
	page, err := os.ReadFile("../manual/en/start.md")
	if err != nil {
		t.Fatal(err)
	}
	_, trial, _ := strings.Cut(string(page), "\n### 2. ") // Step 1 is the build.
	trial, _, _ = strings.Cut(trial, "\n## ")
	smppAddr, admin := daemontest.FreeAddr(t), daemontest.FreeAddr(t)
	steps := pageSteps(t, strings.NewReplacer(
		"127.0.0.1:2775", smppAddr, "127.0.0.1:9775", admin, "127.0.0.1:18080", daemontest.FreeAddr(t),
		"smppbridged dev", daemontest.Program(t, "smppbridged")+" dev --api= --smpp "+smppAddr+" --http "+admin,
		"smppctl send", "smppctl send --addr "+smppAddr,
		"kill -9 $!", "kill -9 $!; wait", // A person is slower than the kernel.
	).Replace(trial))
	if len(steps) < 10 {
		t.Fatalf("found %d commands, want at least 10", len(steps))
	}

	var screen daemontest.Log
	typeIn := startShell(t, &screen, cli.HTTPEnv+"="+admin)
	for _, s := range steps {
		from := len(screen.String())
		typeIn(s.command)
		for deadline := time.Now().Add(time.Minute); ; <-time.After(50 * time.Millisecond) {
			output := screen.String()[from:]
			missing, ended := s.missingLine(output), strings.HasSuffix(output, prompt)
			if missing == "" && strings.Contains(output, prompt) {
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("$ %s\n%smissing line = %q", s.command, output, missing)
			}
			if ended && strings.HasPrefix(s.command, "smppctl find") { // The state may still be "sent".
				from += len(output)
				typeIn(s.command)
			}
		}
	}
}

const prompt = "\nprompt\n"

// startShell returns a function that types a command. The screen shows the prompt after each command.
func startShell(t *testing.T, screen *daemontest.Log, env string) (typeIn func(command string)) {
	shell := exec.Command("sh")
	shell.Dir, shell.Stdout, shell.Stderr = t.TempDir(), screen, screen
	shell.Env = append(os.Environ(), env, "HOME="+shell.Dir) // TestMain puts smppctl on the PATH.
	keyboard, err := shell.StdinPipe()
	if err == nil {
		err = shell.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	typeIn = func(command string) {
		if _, err := keyboard.Write([]byte(command + "\nprintf '" + prompt + "'\n")); err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(func() {
		typeIn("kill $!; wait; exit")
		_ = shell.Wait() // The steps have judged the output.
	})
	return typeIn
}
