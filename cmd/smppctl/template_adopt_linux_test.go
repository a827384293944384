package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync"
	"testing"
)

func TestAdoptChangesThePolicyInForce(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	n.usePricedPolicy()
	path := t.TempDir() + "/d.yaml"
	n.check(os.WriteFile(path, []byte(`calls: {simulator: true}
drafts:
  - {text: "图书${no}已到店。", client_text: "★图书${no}到店", class: notice, signature: 青禾书店, state: approved, code: SMS_2,
     variables: [{name: no, kind: digits, max: 8}]}
`), 0o600))
	adopt := "adopt " + path + " --http " + n.addrs["HTTP"]
	wantTemplateOutput(t, adopt+" --dry-run", "", "+signatures: [速通银行, 青禾书店]", "Dry run: nothing was changed.")
	wantTemplateOutput(t, "adopt "+path+" --policy= --http "+n.addrs["HTTP"], "", "the value is empty")

	// Another change comes between the command's reading and writing of the policy.
	node, once := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: n.addrs["HTTP"]}), new(sync.Once)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			once.Do(func() {
				if err := n.command("account set shop rate=77").Run(); err != nil {
					t.Error(err)
				}
			})
		}
		node.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	wantTemplateOutput(t, "adopt "+path+" --reason books --http "+proxy.URL, "",
		"coverage: about 100.0%", "New templates: 1. Policy version 4 is active.", "SMS_2 is approved: 图书${no}已到店。\nAccounts that may use it: shop.")
	policy := n.run("policy show")
	wantParts(t, policy, "rate: 77", "青禾书店", "approved_text:", "kind: digits, max: 8", "[SMS_100000003, SMS_2]")
	wantParts(t, n.run("policy history"), "template adopt: books")
	wantTemplateOutput(t, adopt, "", "Nothing to change. Policy version 4")

	// The simulator's codes are not for a node with a route that may lead to Alibaba Cloud.
	next := t.TempDir() + "/policy.yaml"
	document, err := runCommand(t, "", "policy", "show", "--http", n.addrs["HTTP"])
	n.check(err)
	n.check(os.WriteFile(next, []byte(strings.Replace(document, "plain: true", "plain: false", 1)), 0o600))
	n.run("policy apply --yes " + next)
	wantTemplateOutput(t, adopt, "", "pass --rehearsal")
}

// The reader of texts advises flags in its errors, so each command that uses it must have them.
func TestCommandsTakeTheFlagsThatTheyAdvise(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for name, content := range map[string]string{
		"policy.yaml": "routes: [{name: main}]\nsignatures: [青禾书店]\n",
		"d.yaml":      `drafts: [{text: "图书已到店。", class: notice, signature: 青禾书店, state: approved, code: SMS_2}]`,
		"texts.csv":   "1,1001\n2,1002\n3,1003\n",
	} {
		if err := os.WriteFile(dir+"/"+name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, command := range []string{
		"adopt DIR/d.yaml --policy DIR/policy.yaml --texts DIR/texts.csv",
		"coverage --policy DIR/policy.yaml DIR/texts.csv",
		"draft -o DIR/new.yaml DIR/texts.csv",
	} {
		command = strings.ReplaceAll(command, "DIR", dir)
		wantTemplateOutput(t, command, "", "choose one with --column")
		wantTemplateOutput(t, command+" --column 2", "", "3 texts")
		wantTemplateOutput(t, command+" --from text", "", "3 texts")
	}
}

// The draft for a bank's code leaves out the payee and the amount. The simulator rejects a call that
// still carries them.
func TestBankCodesAreDeliveredAfterOnboarding(t *testing.T) {
	t.Parallel()
	n := startDevNode(t, "--approve")
	n.usePricedPolicy()
	text := func(i int) string {
		payee := string([]rune("赵钱孙李周吴郑王冯陈")[i%10]) + string([]rune("伟芳娜敏静磊洋勇艳杰涛")[i%11])
		return fmt.Sprintf("【速通银行】您正在向%s转账%d.%02d元，验证码%06d，5分钟内有效，请勿告诉他人。", payee, 10+i*37, i%100, 100003+i*4391)
	}
	var texts strings.Builder
	for i := range 200 {
		texts.WriteString(text(i) + "\n")
	}
	dir := t.TempDir()
	n.check(os.WriteFile(dir+"/texts.txt", []byte(texts.String()), 0o600))
	n.check(os.WriteFile(dir+"/key", []byte("sim-key\nsim-secret\n"), 0o600))
	drafts := dir + "/drafts.yaml"
	api := " --plain --key-file " + dir + "/key --endpoint " + n.addrs["simulator"]
	wantTemplateOutput(t, "draft "+dir+"/texts.txt -o "+drafts, "", "200 texts")
	wantTemplateOutput(t, "review "+drafts, "y\n", "1 of 1")
	wantTemplateOutput(t, "file "+drafts+api, "y", "is filed")
	wantTemplateOutput(t, "follow "+drafts+api, "", "1 approved")
	wantTemplateOutput(t, "adopt "+drafts+" --account shop --http "+n.addrs["HTTP"], "", "New templates: 1.")
	wantParts(t, n.run("policy show"), "approved_text:")
	for i := range 3 {
		n.send(fmt.Sprint("1380013000", i), text(200+i), "DELIVRD")
	}
}
