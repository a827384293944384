package main

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"smppbridge/cmd/internal/e2e/daemontest"
)

const chinesePolicy = `
classes: {notice: {cost: 0.045}}
signatures: [速通银行]
templates:
  - {code: SMS_100000001, class: otp, text: "您的验证码是${code}，5分钟内有效，请勿泄露。", vars: {code: {kind: digits, max: 6}}}
  - {code: SMS_100000003, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 1000}}}
routes: [{name: sim, kind: dysmsapi, endpoint: ENDPOINT, plain: true}]
caps: [{name: c1, account: capped, limit: 1, per: day}]
accounts:
  - {system_id: shop, LOGIN}
  - {system_id: quota, LOGIN, daily_quota: 1, budget: {day: 0.04}}
  - {system_id: capped, LOGIN, rate: 0.01, burst: 1}
  - {system_id: held, LOGIN, window: 1}
  - {system_id: dry, LOGIN, dry_run: true}
  - {system_id: codes, LOGIN, templates: [SMS_100000001]}
  - {system_id: web, LOGIN, bind: {types: [http]}, webhook: "http://ENDPOINT/none"}
`

const chineseConfig = `
data_dir: %s
smpp: {listen: %q}
http: {listen: %q}
callback: {listen: ""}
cluster: {listen: "127.0.0.1:0"}
policy: {file: policy.yaml}
credentials: {default: {source: file, file: key}}
`

// A chineseReader reads the pages and commands of a node in Chinese.
type chineseReader struct {
	*devNode
	dir, policy string
	reported    map[string]bool // the English sentences so far
}

// All texts that this test enters are Chinese or single words. So each English sentence is ours.
func TestChineseHasNoEnglishSentence(t *testing.T) {
	t.Parallel()
	r := &chineseReader{devNode: startDevNode(t), dir: t.TempDir(), reported: map[string]bool{}}
	r.setUp()
	r.send("13800138000", "你好", "DELIVRD")
	r.eventually("count", "shop 1 1 1 ")
	r.readCommands([]string{"shop"}, "13800138000")
	r.readPages()

	r.makeTrouble()
	r.readCommands(strings.Fields("shop quota capped held dry codes web"),
		"13800130001", "13800130004", "13800130005", "13800130006", "13800130007", "13800130009")
	r.readPages()
	r.readDailyCommands()
	r.readTemplateCommands()
	r.postForms()
	r.readRecipientCommands()
	r.readUserCommands()
	r.readWhileNotReady()
	r.readDoctorWithoutNode()
}

func (r *chineseReader) setUp() {
	login := fmt.Sprintf("password_hash: %q, sign_name: 速通银行", daemontest.HashOf(r.t, "secret"))
	r.policy = strings.NewReplacer("ENDPOINT", r.addrs["simulator"], "LOGIN", login).Replace(chinesePolicy)
	r.write("policy.yaml", r.policy)
	r.write("key", "sim-key\n"+daemontest.SimSecret+"\n")
	r.write("node.yaml", fmt.Sprintf(chineseConfig, r.dataDir, r.addrs["SMPP"], r.addrs["HTTP"]))
	r.run("policy apply --yes " + r.dir + "/policy.yaml")
}

func (r *chineseReader) write(name, text string) {
	daemontest.WriteFile(r.t, filepath.Join(r.dir, name), text)
}

func (r *chineseReader) makeTrouble() {
	submit := func(account, phone string) {
		// The node refuses some of these messages.
		_, _ = r.output("send --wait 0s --text 你好 --addr " + r.addrs["SMPP"] + " --account " + account + " --phone " + phone)
	}
	r.rejectNumbers("0001", "isv.MOBILE_NUMBER_ILLEGAL")
	r.send("13800130001", "你好", "REJECTD")
	r.run("pause account held")
	for range 2 {
		submit("quota", "13800130002")
		submit("capped", "13800130003")
		submit("held", "13800130004")
	}
	submit("dry", "13800130005")
	submit("codes", "13800130006")
	submit("web", "13800130006") // The bind is refused.
	submit("shop", "1380013")
	r.run("account password shop")
	r.rejectNumbers("0007", "isv.AMOUNT_NOT_ENOUGH")
	submit("shop", "13800130007")
	r.eventually("problems", "the balance is too low")
	r.eventually("find --phone 13800130007", "shop")
	r.run("pause route sim")
	r.run("pause template SMS_100000001")
	r.write("policy.yaml", strings.Replace(r.policy, "${content}", "${content}{姓名}", 1))
}

// output returns standard output and standard error, also of a command that fails.
func (r *chineseReader) output(args string) (string, error) {
	cmd := r.command(args)
	cmd.Stderr = nil
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (r *chineseReader) readCommands(accounts []string, phones ...string) {
	commands := []string{"status", "accounts", "bill", "bill --by class,reason", "bill --month last", "doctor " + r.dir + "/node.yaml"}
	for _, account := range accounts {
		commands = append(commands, "accounts "+account)
	}
	for _, phone := range phones {
		commands = append(commands, "where "+phone)
	}
	for _, args := range commands {
		r.readCommand(args)
	}
}

// readCommand reads a command on a terminal, where people read it.
func (r *chineseReader) readCommand(args string, typed ...string) (output string) {
	var notes strings.Builder
	n := *r.devNode
	n.command = func(args string) *exec.Cmd {
		cmd := r.command(args)
		cmd.Stderr = &notes
		return cmd
	}
	out, _ := n.tryOnTerminal(args+" --lang zh", typed...) // Troubles give an exit code.
	r.judge("smppctl "+args, out+notes.String())
	return out + notes.String()
}

func (r *chineseReader) readWhileNotReady() {
	r.run("drain --force --grace 0s")
	commands := []string{"status", "cluster status --check", "doctor --offline " + r.dir + "/node.yaml",
		"where 999", "accounts nobody", "bill --month 上月", "status --http " + r.dir + "/none.sock"}
	for _, args := range commands {
		r.readCommand(args)
	}
}

func (r *chineseReader) readDoctorWithoutNode() {
	stopped := fmt.Sprintf(chineseConfig, r.dir+"/data", r.addrs["SMPP"], daemontest.FreeAddr(r.t))
	r.write("stopped.yaml", stopped)
	r.write("invalid.yaml", stopped+"log: {level: 高}\n名称: 1\n")
	r.write("no_key.yaml", strings.NewReplacer("file: key", "file: none", "policy.yaml", "invalid.yaml").Replace(stopped))
	r.write("key", "sim-key\nwrong\n")
	for _, name := range []string{"stopped", "invalid", "no_key", "missing"} {
		r.readCommand("doctor " + r.dir + "/" + name + ".yaml")
	}
}

// consoleRoutes returns the paths that the console serves with a method.
func (r *chineseReader) consoleRoutes(method string) (paths []string) {
	names, _ := filepath.Glob("../smppbridged/internal/console/*.go") // The pattern is valid.
	route := regexp.MustCompile(`c\.handle\("` + method + ` (/\S*)"`)
	examples := strings.NewReplacer("{$}", "", "accounts/{id}", "accounts/shop", "{id}", "0000000001", "{code}", "SMS_100000003")
	for _, name := range names {
		source, err := os.ReadFile(name)
		r.check(err)
		for _, m := range route.FindAllSubmatch(source, -1) {
			paths = append(paths, examples.Replace(string(m[1])))
		}
	}
	if len(paths) < 10 {
		r.t.Fatalf("found only these routes for %s: %q", method, paths)
	}
	return paths
}

// readPages reads each route, and follows the links. It skips links with several parameters, and
// links that differ from an earlier one only in a value.
func (r *chineseReader) readPages() {
	queue := append(r.consoleRoutes(http.MethodGet), "/accounts/nobody", "/messages/0000009999", "/statistics?by=class", "/statistics?by=carrier")
	seen := map[string]bool{}
	for i := 0; i < len(queue); i++ {
		for _, link := range r.readPage(queue[i], nil) {
			path, query, _ := strings.Cut(link, "?")
			kind := path + queryValue.ReplaceAllString(query, "")
			isPage := strings.HasPrefix(path, "/") && !strings.HasPrefix(path, "/manual") && !strings.HasPrefix(path, "/v1/")
			if hasFilters := strings.Contains(query, "&"); isPage && !hasFilters && !seen[kind] && !slices.Contains(queue, link) {
				seen[kind], queue = true, append(queue, link)
			}
		}
	}
}

var queryValue = regexp.MustCompile(`=[^&]*`)

// postForms reads the pages that only a POST shows. At the end, it posts an empty form to each route.
func (r *chineseReader) postForms() {
	version := regexp.MustCompile(`\d+`).FindString(r.run("policy show"))
	for _, form := range []struct{ path, fields string }{
		{"/messages", "q=13800130006"},
		{"/messages", "q=13800130004"},
		{"/messages", "q=你好"},
		{"/templates", "account=codes&text=您的验证码是1234，请勿泄露。"},
		{"/templates", "account=codes&text=您的验证码是1二3，5分钟内有效，请勿泄露。"},
		{"/templates", "account=codes&text=您的验证码是1234567，5分钟内有效，请勿泄露。"},
		{"/test", "account=codes&template=SMS_100000001&phone=13800138000&var.code=1234567"},
		{"/test", "account=codes&phone=13800138000&text=你好&step=check"},
		{"/test", "account=shop&phone=13800138000&text=你好&step=check"},
		{"/policy/edit", "base=" + version + "&document=" + url.QueryEscape(r.policy+"\t名称：1")},
		{"/policy/edit", "base=" + version + "&document=" + url.QueryEscape(strings.ReplaceAll(r.policy, "held", "other"))},
		{"/accounts/new/form", "account=名称&protocol=smpp"},
		{"/accounts/new/form", "account=crm&protocol=cmpp"},
		{"/accounts/crm/remove", "confirm=crm"},
	} {
		fields, err := url.ParseQuery(form.fields)
		r.check(err)
		r.readPage(form.path, fields)
	}
	for _, path := range append(r.consoleRoutes(http.MethodPost), "/audit") {
		r.readPage(path, url.Values{})
	}
	r.readPage("/policy", nil)
}

// readPage gets a page, or posts a form that is not nil. It returns the page's links.
func (r *chineseReader) readPage(path string, form url.Values) (links []string) {
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	req, err := http.NewRequest(method, "http://"+r.addrs["HTTP"]+path, strings.NewReader(form.Encode()))
	r.check(err)
	req.Header.Set("Accept-Language", "zh-CN")
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp, err := http.DefaultClient.Do(req)
	r.check(err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	r.check(err)
	page, err := html.Parse(strings.NewReader(string(body)))
	r.check(err)
	var texts []string
	for node := range page.Descendants() {
		if node.Type == html.TextNode && !isVerbatim(node) {
			texts = append(texts, node.Data)
		}
		for _, a := range node.Attr {
			switch {
			case a.Key == "href" && node.Data == "a":
				link, _, _ := strings.Cut(a.Val, "#")
				links = append(links, link)
			case a.Key == "title", a.Key == "placeholder", a.Key == "aria-label":
				texts = append(texts, a.Val)
			}
		}
	}
	r.judge(method+" "+path, strings.Join(texts, "\n"))
	return links
}

// isVerbatim reports whether a text is part of a command or of a document.
func isVerbatim(text *html.Node) bool {
	for node := range text.Ancestors() {
		isDiff := slices.Contains(node.Attr, html.Attribute{Key: "class", Val: "diff"})
		if isDiff || slices.Contains([]string{"code", "pre", "textarea"}, node.Data) {
			return true
		}
	}
	return false
}

var (
	// notProse matches commands, PDUs, a diff's hashes, and the original error that follows a translated one.
	notProse = regexp.MustCompile("`[^`]*`|(?:smppctl|systemctl|timedatectl|journalctl|chmod|ulimit) [ -~]*|submit_sm_resp .*|hidden hash|技术详情：.*")
	// englishWords matches two words in a row. Keys, codes and names such as "Alibaba Cloud" have none.
	englishWords = regexp.MustCompile(`(?:^|[^\w./=-])[A-Za-z][a-z']* (?:\d+ )?[a-z][a-z']+(?:$|[^\w/=-])`)
)

func (r *chineseReader) judge(place, text string) {
	if !regexp.MustCompile(`\p{Han}`).MatchString(text) {
		r.t.Errorf("%s has no Chinese:\n%s", place, text)
	}
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if !englishWords.MatchString(notProse.ReplaceAllString(line, "")) || r.reported[line] {
			continue
		}
		r.reported[line] = true
		r.t.Errorf(`%s shows English in Chinese:
	%s
If it is the stored detail of a refusal, add or reword it in cmd/internal/wording/words/details.yaml.
If it comes from words.Sprintf, Rowf or i18n.Errorf, TestEachFormatHasItsChinese in cmd/internal/wording
prints the missing line, once phraseSources lists the file.
Otherwise, use one of these functions, or words.Text("AREA.NAME", arguments...) with this line in cmd/internal/wording/words/AREA.yaml:
	AREA.NAME: [%q, "中文"]
with {1}, {2} and so on for the arguments.`, place, line, line)
	}
}
