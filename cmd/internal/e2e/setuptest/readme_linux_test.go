package setuptest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The machine has its own network, so the node gets the default ports.
func TestFirstStepsOfTheReadme(t *testing.T) {
	s := newSite(t)
	m := s.machine(1)
	home := filepath.Join(s.root, "home")
	s.shell("mkdir home && ln -s " + *bin + " home/bin && printf 'sim-key\\nsim-secret\\n' >home/AccessKey.csv").exits(0)
	shell := func(line string) *process {
		return m.run("", "env", "-C", home, "HOME="+home, "sh", "-c", "exec "+line)
	}
	_, section, _ := strings.Cut(string(must(os.ReadFile("../../../../README.md"))), "## Use a real account")
	readme := func(command string) string {
		return regexp.MustCompile("bin/" + command + "[^`\n]*").FindString(section)
	}

	shell(readme("smppctl init") + " --yes --plain --endpoint " + s.endpoint).exits(0)
	node := shell(readme("smppbridged run"))
	node.says("node started")
	stranger := func(stdin string, args ...string) *process {
		return m.run(stdin, append([]string{*bin + "/smppctl"}, args...)...)
	}
	stranger("", "policy", "show").exits(1).says("401 .*user add")

	password := shell(readme("smppctl user add")).exits(0).says(`password (\w+)`)
	for _, example := range []string{"status", "problems", "account add shop --yes", "pause all", "resume all", "doctor --offline sms/smppbridged.yaml"} {
		shell("bin/smppctl " + example).exits(0)
	}
	stranger("", "policy", "show").exits(1).says("401 .*smppctl login")
	stranger("admin\n"+password+"\n", "login").exits(0)
	stranger("", "policy", "show").exits(0).says("system_id: shop")
}
