package main

import "testing"

func TestReplacementShowsASampleInBothWordings(t *testing.T) {
	const plan, entry = `{"successor":"SMS_2"}`, `{"code":"SMS_1","text":"支出${a}元，余额${b}元"}`
	addr, _ := startFakeNode(t, "/", plan, entry, plan)
	out, err := runCommand(t, "", "template", "remove", "SMS_1", "--use", "SMS_2", "--approved-text", "余额${b}元，支出${a}元", "--dry-run", "--http", addr)
	if err != nil {
		t.Fatal(err)
	}
	wantParts(t, out, "支出111元，余额222元", "余额222元，支出111元")
}
