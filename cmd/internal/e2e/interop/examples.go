package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

const examplesName = "Java and PHP examples"

// examplePage is the manual's page that links to the example programs, relative to the repository's root.
const examplePage = "cmd/manual/en/http.md"

// exampleSections lists its sections. Each has a sender, followed by a webhook receiver.
var exampleSections = []struct{ title, tool string }{
	{"Java 8", "javac"},
	{"PHP", "php"},
}

// exampleProgram matches a program in a page: the link to its file, and its command line.
var exampleProgram = regexp.MustCompile("(?s)\\]\\((\\.\\./examples/[\\w.]+)\\).*?`(.+?)`")

// playExamples runs the programs of all sections against one node, as a reader would. Only the
// addresses and the key are replaced.
func (r *report) playExamples(ctx context.Context, daemonPath, dir string) error {
	var port int // of the webhook receiver
	dir, err := os.MkdirTemp(dir, "examples-")
	if err = cmp.Or(err, freePorts(&port)); err != nil {
		return err
	}
	d, err := startDaemon(ctx, daemonPath, dir, "--api", "127.0.0.1:0", "--webhook", fmt.Sprintf("http://127.0.0.1:%d/", port))
	if err != nil {
		return err
	}
	key, _, _ := strings.Cut(d.Line("key"), " ")
	local := strings.NewReplacer("127.0.0.1:8775", d.Addr("API"), "8099", fmt.Sprint(port), "whsec_...", key)
	for _, p := range exampleSections {
		page, err := os.ReadFile(examplePage)
		_, toolErr := exec.LookPath(p.tool)
		if err = cmp.Or(err, toolErr); err != nil {
			fmt.Printf("skip  %-40s %v\n", p.title, err)
			continue
		}
		_, section, _ := strings.Cut(string(page), "\n### "+p.title+"\n")
		section, _, _ = strings.Cut(section, "\n### ")
		r.check(p.title, "sends a code and receives its webhook", playPage(ctx, section, local, dir, port))
	}
	return d.stop()
}

// playPage checks that both programs of a page report the delivery of a one-time code.
func playPage(ctx context.Context, page string, local *strings.Replacer, dir string, port int) error {
	ctx, cancel := context.WithTimeout(ctx, 2*clientLimit)
	defer cancel()
	programs, err := buildExamples(ctx, page, local, dir)
	if err != nil {
		return err
	}
	if len(programs) != 2 {
		return fmt.Errorf("the page has %d programs, want a sender and a receiver", len(programs))
	}
	sender, receiver := programs[0], programs[1]
	log, err := os.CreateTemp(dir, "receiver-*.log")
	if err != nil {
		return err
	}
	defer log.Close()
	receiver.Stdout, receiver.Stderr = log, log
	s, err := startServer(ctx, receiver, port)
	if err != nil {
		return err
	}
	defer s.stop()
	out, err := sender.CombinedOutput()
	delivered := regexp.MustCompile(`(?m)^(\w+) delivered`).FindSubmatch(out)
	if err != nil || delivered == nil || strings.Contains(string(out), "phone_limit") {
		return errors.Join(fmt.Errorf("the sender printed %q, want a delivery without a wait for the phone limit", out), err)
	}
	event := regexp.MustCompile(`"` + string(delivered[1]) + `".*"delivered"`)
	// After a failed read nothing matches, so poll tries again.
	if err := poll(ctx, func() bool { out, _ = os.ReadFile(log.Name()); return event.Match(out) }); err != nil {
		return fmt.Errorf("the receiver printed %q, want the delivery of message %s: %w", out, delivered[1], err)
	}
	return nil
}

// buildExamples saves the programs that a page links to, with the local addresses, and compiles
// them. It returns the commands that start them.
func buildExamples(ctx context.Context, page string, local *strings.Replacer, dir string) (programs []*exec.Cmd, err error) {
	command := func(line string) *exec.Cmd {
		// The program "env" handles a leading assignment, such as KEY=value.
		cmd := exec.CommandContext(ctx, "env", strings.Fields(line)...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "JDK_JAVAC_OPTIONS=--release 8")
		return cmd
	}
	for _, m := range exampleProgram.FindAllStringSubmatch(page, -1) {
		name, line := filepath.Base(m[1]), local.Replace(m[2])
		source, err := os.ReadFile(filepath.Join(filepath.Dir(examplePage), m[1]))
		if err != nil {
			return nil, err
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(local.Replace(string(source))), 0o600); err != nil {
			return nil, err
		}
		if compile, start, ok := strings.Cut(line, "&&"); ok {
			if out, err := command(compile).CombinedOutput(); err != nil {
				return nil, fmt.Errorf("compile %s: %w: %s", name, err, out)
			}
			line = start
		}
		programs = append(programs, command(line))
	}
	return programs, nil
}
