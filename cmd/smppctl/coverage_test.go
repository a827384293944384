package main

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

func TestCoverageReadsEncodings(t *testing.T) {
	for _, enc := range []encoding.Encoding{
		unicode.UTF8, unicode.UTF8BOM, simplifiedchinese.GBK,
		unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		for _, end := range []string{"\n", "\r\n", "\r", "\x00"} {
			file, err := enc.NewEncoder().String("您的验证码是123456，5分钟内有效，请勿泄露给他人。" + end + "别的" + end)
			if err != nil {
				t.Fatal(err)
			}
			args := strings.Fields("template coverage --policy ../../configs/policy.yaml --account bank-otp -")
			if end == "\x00" {
				args = append(args, "--null")
			}
			if out, err := runCommand(t, file, args...); err != nil || !strings.HasPrefix(out, "2 texts: 1 matched") {
				t.Errorf("encoding %v, line ending %q: output = %.20q, error = %v; want 1 of 2 texts to match", enc, end, out, err)
			}
		}
	}
}

func TestCoverageCountsEachLineOnce(t *testing.T) {
	const text = "您的验证码是123456，5分钟内有效，请勿泄露给他人。"
	gbk, err := simplifiedchinese.GBK.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ file, flags, want string }{
		{text + "\n" + text[:10], "", "2 texts: 1 matched"},
		{text + "\x00" + text[:10], "--null", "2 texts: 1 matched"},
		{gbk + "\n" + gbk[:5], "", "2 texts: 1 matched"},
		{text + "\n" + gbk, "", "2 texts: 2 matched"},
		{text + "\na\x00b\u2028c\rd", "", "2 texts: 1 matched"},
	} {
		args := strings.Fields("template coverage --policy ../../configs/policy.yaml --account bank-otp - " + tt.flags)
		if out, err := runCommand(t, tt.file, args...); err != nil || !strings.Contains(out, tt.want) {
			t.Errorf("input %q: output = %.20q, error = %v; want the output to contain %s", tt.file, out, err, tt.want)
		}
	}
}

func TestCoverageReadsLogsAndExports(t *testing.T) {
	const text = "您的验证码是123456，5分钟内有效，请勿泄露给他人。"
	args := strings.Fields("template coverage --policy ../../configs/policy.yaml --account bank-otp -")
	for _, file := range []string{
		"phone,content\n13800138000," + text + "\n",
		"2026-03-01 08:00:00 send-SMS request added - sender:u:1069 127.0.0.1 target:13800138000 request: '" + text + "'\n",
	} {
		if out, err := runCommand(t, file, args...); err != nil || !strings.Contains(out, "1 text: 1 matched") {
			t.Errorf("input %q: output = %q, error = %v; want the only text to match", file, out, err)
		}
	}
	if _, err := runCommand(t, "SMS-MT [cid:a] [content:** 9 byte content **]\n", args...); err == nil {
		t.Error("the command succeeded for a log without message texts, want an error")
	}
}
