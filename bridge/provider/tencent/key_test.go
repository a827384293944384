package tencent

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestKeyFileFormats(t *testing.T) {
	for _, text := range []string{
		"AKID1\nhidden", "\ufeffAKID1\r\n\r\nhidden\r\n", "# SMS\nsecret_key: \"hidden\"\nsecret_id: AKID1\nregion: x\n",
		"export TENCENTCLOUD_SECRET_ID=AKID1\nexport TENCENTCLOUD_SECRET_KEY=hidden", "Username,SecretId,SecretKey\nsms,AKID1,hidden\n",
	} {
		k, err := parseKey(text)
		want(t, fmt.Sprintf("parseKey(%q)", text), []any{k, err}, []any{key{id: "AKID1", secret: "hidden"}, nil})
	}
	for _, text := range []string{
		"", "hidden", "AKID1\nhidden value", "AKID1\n<hidden>", "a\nb\nc\nhidden", "access_key_id: a\naccess_key_secret: hidden",
		"secret_id: a\nsecret_key: hidden\nsecret_id: b", "SecretId,SecretKey\na,hidden\nb,hidden",
	} {
		if _, err := parseKey(text); err == nil || strings.Contains(err.Error(), "hidden") {
			t.Errorf("parseKey(%q): error = %v, want an error that does not contain the secret", text, err)
		}
	}
}

func TestKeyFileIsReloaded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, path := newKeyFile(t)
		check(t, os.Remove(path))
		time.Sleep(reloadInterval)
		_, err := f.load()
		want(t, "loading the deleted file failed", err != nil, true)
		check(t, os.WriteFile(path, []byte("new\nsecret"), 0o600))
		time.Sleep(reloadInterval)
		k, err := f.load()
		check(t, err)
		want(t, "key ID", k.id, "new")
	})
}

func TestKeyFileWithExcelsSeparatorLine(t *testing.T) {
	k, err := parseKey("\uFEFFsep=;\r\nSecretId;SecretKey\r\nAKID1;hidden\r\n")
	want(t, "the key", []any{k, err}, []any{key{id: "AKID1", secret: "hidden"}, nil})
}
