package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/smppctl/internal/sendcmd"
)

func TestCommandsNameTheNextStep(t *testing.T) {
	n := startDevNode(t)
	n.usePricedPolicy()
	t.Setenv(sendcmd.PasswordEnv, "secret")
	outputAndError := func(args string) string {
		return fmt.Sprint(runCommand(t, "", strings.Fields(args+" --http "+n.addrs["HTTP"])...))
	}
	send := "send --wait 0s --account shop --phone 13800130001 --addr " + n.addrs["SMPP"] + " --text "

	wantParts(t, n.onTerminal("hash-password", "secret"), "$argon2id$")
	wantParts(t, n.onTerminal("pause account shop --by wang --reason drill"), "account shop is paused")
	wantParts(t, n.runWithNotes("pause account shop --by li"), "account shop is paused", "already paused, by wang", "Reason: drill")
	n.run(send + "first")
	n.eventually("find", "0000000001")
	wantParts(t, outputAndError(send+"x --account shpo"), "smppctl accounts lists the accounts")
	t.Setenv(sendcmd.PasswordEnv, "wrong")
	wantParts(t, outputAndError(send+"x"), "smppctl accounts shop")
	t.Setenv(sendcmd.PasswordEnv, "secret")
	wantParts(t, outputAndError(send+"x --phone 12"), "smppctl find --refused --account shop")
	wantParts(t, outputAndError("find --phone 0001"), "0000000001", "last four digits")
	wantParts(t, outputAndError("count --phone 0001"), "last four digits")
	wantParts(t, outputAndError("resend --since today --phone 0001"), "must be a whole number")
	wantParts(t, outputAndError("find --phone 13800139999"), "ask the application's team")
	wantParts(t, outputAndError("find --id 77 --lang zh"), "请向业务系统确认")
	wantParts(t, n.run("where 1"), `"message_id": "0000000001"`)
	wantParts(t, outputAndError("where 77"), "no recent message has this id")
	wantParts(t, n.onTerminal("cancel --account shop --yes"), "1 message waits")
	n.run(send + "second")
	wantParts(t, n.run("cancel --account shop --yes"), "1 message waits\n")
	wantParts(t, n.onTerminal("resume account shop"), "account shop is resumed")

	for _, args := range []string{"find --account shpo", "find --refused --account shpo", "count --route x", "redeliver --template x"} {
		wantParts(t, outputAndError(args), "the policy has no")
	}
	if out := outputAndError("find --account shop --state delivered"); strings.Contains(out, "the policy has no") {
		t.Errorf("find warns of an existing account:\n%s", out)
	}

	n.rejectNumbers("0001", "isv.AMOUNT_NOT_ENOUGH")
	for i := range 14 {
		n.run(fmt.Sprint(send, "text", i))
	}
	n.eventually("problems", "the balance is too low")
	wantParts(t, outputAndError("routes"), "the balance is too low")
	n.eventually("find", "0000000010")
	wantParts(t, outputAndError("where 10"), "choose one message_id: 000000000a, 0000000010")
}

func TestAccountExampleWorksOnDevNode(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	page, err := os.ReadFile("../manual/en/daily.md")
	n.check(err)
	example := regexp.MustCompile(`(?m)^smppctl (account add .*)`).FindSubmatch(page)[1]
	send := n.command("send --account shop --phone 13800138000 --text hello --addr " + n.addrs["SMPP"])
	send.Env = append(send.Env, sendcmd.PasswordEnv+"="+regexp.MustCompile(`password (\w+)`).FindStringSubmatch(n.run(string(example)))[1])
	out, err := send.Output()
	n.check(err)
	wantParts(t, string(out), "stat=DELIVRD")
}
