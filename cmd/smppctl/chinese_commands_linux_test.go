package main

import (
	"fmt"
	"strings"
)

// This file has the steps of TestChineseHasNoEnglishSentence that read the on-call and first-day commands.

func (r *chineseReader) readAll(commands ...string) {
	for _, args := range commands {
		r.readCommand(strings.ReplaceAll(args, "DIR", r.dir))
	}
}

func (r *chineseReader) readDailyCommands() {
	r.readAll("routes", "uncertain", "outcomes", "binds", "cluster status --check", "routes --http DIR/none.sock",
		"policy check DIR/policy.yaml", "policy apply DIR/node.yaml", "policy rollback 上一个")
	r.readCommand("policy apply "+r.dir+"/policy.yaml", "no")
	if out, _ := r.tryOnTerminal("problems --lang zh"); !strings.Contains(out, "级别") || strings.Contains(out, "serious") {
		r.t.Errorf("problems = %q, want Chinese columns", out)
	}
	if out := r.run("problems --lang zh"); !strings.Contains(out, "serious") {
		r.t.Errorf("problems in a pipe = %q, want the released columns", out)
	}
	r.readAll("kept --help", "kept list --help", "kept discard --help", "audit")
	for args, heads := range map[string][2]string{"find": {"受理时间", "MESSAGE_ID"}, "find --refused": {"拒绝时间", "REFUSED"}} {
		chinese, english := heads[0], heads[1]
		if out, _ := r.tryOnTerminal(args + " --lang zh"); !strings.Contains(out, chinese) || strings.Contains(out, english) {
			r.t.Errorf("%s = %q, want %s instead of %s", args, out, chinese, english)
		}
		if out := r.run(args + " --lang zh"); strings.Contains(out, chinese) || !strings.Contains(out, english) {
			r.t.Errorf("%s in a pipe = %q, want the released output", args, out)
		}
	}
	if out, _ := r.tryOnTerminal("audit --lang zh"); !strings.Contains(out, "修改策略") || strings.Contains(out, "ACTION") {
		r.t.Errorf("audit = %q, want Chinese actions and columns", out)
	}
	wantParts(r.t, r.run("audit --lang zh"), "操作人 来源 节点")
	wantParts(r.t, r.run("audit --lang en"), "BY ADDRESS NODE ACTION")
	if out, _ := r.output("compare --lang zh"); !strings.Contains(out, "\n受理时间 ") {
		r.t.Errorf("compare = %q, want its period in one language", out)
	}
	send := "send --text 你好 --phone 13800138000 --addr " + r.addrs["SMPP"] + " --account "
	r.readAll(send+"nobody", send+"codes")
}

func (r *chineseReader) readTemplateCommands() {
	var texts strings.Builder
	for i := range 40 {
		fmt.Fprintf(&texts, "【速通银行】您的订单%d已发货，请注意查收。\n【速通银行】您的验证码是%d，5分钟内有效，请勿泄露。\n", 73105+i*977, 99990+i*50001)
	}
	r.write("texts.txt", texts.String()+"你好\n\n")
	r.readAll("template list", "template pull --cloud-account 无", "template add SMS_9",
		"template lint --ask", "template lint DIR/policy.yaml",
		"template explain --account shop 你好", "template explain --account nobody 你好",
		"template explain --account codes 您的验证码是1234，请勿泄露。",
		"template explain --policy DIR/policy.yaml --account codes 您的验证码是1234567，5分钟内有效，请勿泄露。",
		"template coverage --account codes --least 100 DIR/texts.txt", "template coverage --account nobody DIR/texts.txt",
		"template draft", "template draft -o DIR/drafts.yaml DIR/texts.txt", "template lint --drafts DIR/drafts.yaml")
	r.readCommand("template review "+r.dir+"/drafts.yaml", "?", "j", "9", "y", "y", "q")
	file := "template file " + r.dir + "/drafts.yaml --plain --endpoint " + r.addrs["simulator"]
	r.readCommand(file, "n")
	r.readCommand(file, "y")
	r.readAll("template file DIR/drafts.yaml", "template follow DIR/drafts.yaml", "template adopt --dry-run DIR/drafts.yaml",
		"template adopt --dry-run --rehearsal --policy DIR/policy.yaml --texts DIR/texts.txt DIR/drafts.yaml")
}

func (r *chineseReader) readRecipientCommands() {
	r.write("optouts.csv", "手机号\n13800130021\n+85251234567\n")
	r.write("damaged.csv", "1.38E+10\n")
	r.readAll("optout add --account shop 13800130020", "optout add --account shop 1.38E+10", "optout import --account shop DIR/damaged.csv",
		"blocklist add 13800130022", "blocklist list", "blocklist remove 13800130022",
		"price set otp=0.05 --dry-run", "top --by 号码")
	r.readCommand("forget 13800130020", "no")
	r.readCommand("forget 13800130020 --now", "yes")
	for args, english := range map[string]string{
		"optout import --dry-run --account shop " + r.dir + "/optouts.csv": "numbers read",

		"optout list --account shop":               "operator",
		"optout remove --account shop 13800130029": "0 of 1 changed",
		"optout remove --account shop 1.38E+10":    "of the list",
		"forget 13800130020 --yes":                 "hidden on all nodes",
		"price list":                               "PRICE",
		"top --frames 1":                           "ACCOUNT",
	} {
		if out := r.readCommand(args); strings.Contains(out, english) {
			r.t.Errorf("%s = %q, want a translation of %q", args, out, english)
		}
		if out, _ := r.output(args + " --lang en"); !strings.Contains(out, english) {
			r.t.Errorf("%s in a pipe = %q, want %q", args, out, english)
		}
	}
}

// readUserCommands leaves the node without users.
func (r *chineseReader) readUserCommands() {
	for _, args := range []string{"add li --role view", "add li --role 管理员", "add li --role admin --expires 1d", "add li --role admin",
		"add li --role admin", "add wang --role view --account shop", "role wang operate --account nobody", "password wang", "token wang",
		"list", "remove wang"} {
		r.readCommand("user " + args + " --http " + r.dataDir + "/admin.sock")
	}
	if out, _ := r.output("user remove nobody --lang zh --http " + r.dataDir + "/admin.sock"); out != "smppctl: 没有该用户。\n" {
		r.t.Errorf("output = %q, want the node's own translation", out)
	}
	r.readCommand("user list")
	r.readCommand("login li", "wrong")
	r.readCommand("login --token", "wrong")
	r.readCommand("user remove --all --http " + r.dataDir + "/admin.sock")
}
