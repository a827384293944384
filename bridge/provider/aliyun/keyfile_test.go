package aliyun

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"smppbridge/configs/textfile"
)

const commentedProfile = "[default] # 生产\ntype = access_key ; 长期\naccess_key_id = LTAI1 # 甲\naccess_key_secret = 's#1' # 乙\n"

func TestKeyFilesAsUsersSaveThem(t *testing.T) {
	for _, text := range []string{
		"LTAI1\ns#1\n",
		"LTAI1\rs#1\r",
		"“LTAI1”\u3000# 生产\n's#1'\u200b\n",
		"export ALIBABA_CLOUD_ACCESS_KEY_ID=\"LTAI1\"\nexport ALIBABA_CLOUD_ACCESS_KEY_SECRET=s#1\nREGION=x\n",
		"aliyun.sms.accessKeyId=LTAI1\naliyun.sms.accessKeySecret=s#1\n",
		"AccessKey ID：LTAI1\nAccessKey Secret：s#1\n",
		"access_key_id: LTAI1\naccess_key_secret: s#1\nold.access_key_id: other\n",
		"AccessKey ID,AccessKey Secret\r\nLTAI1,s#1\r\n",
		"\"用户\";\"AccessKeySecret\";\"AccessKeyId\"\n\"甲\";\"s#1\";\"LTAI1\"\n;;\n",
		"Password\tAccessKeyId\tAccessKeySecret\n\tLTAI1\ts#1\n",
		commentedProfile,
	} {
		for _, e := range []encoding.Encoding{unicode.UTF8, unicode.UTF8BOM, simplifiedchinese.GB18030, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)} {
			saved, err := e.NewEncoder().String(text)
			if err != nil {
				t.Fatal(err)
			}
			c, err := FromFile(writeKeyFile(t, t.TempDir(), saved, 0o600))
			if err != nil {
				t.Errorf("FromFile failed for %q in encoding %v: %v", text, e, err)
				continue
			}
			wantKeys(t, c, "LTAI1", "s#1", "")
		}
	}
}

func TestUnclearKeyFilesAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"# ours\nUSER=LTAI1\nPASS=secret1\n":                   "line 2:",
		"name,value\nLTAI1,secret1\n":                          "line 1:",
		"LTAI1\n\"secret1\n":                                   "line 2:",
		"LTAI1\nPASS=secret1\n":                                "line 2:",
		"access_key_id: LTAI1\naccess_key_secret: ${SECRET}\n": "line 2:",
		"AccessKeyId,AccessKeySecret\nLTAI1\n":                 "line 2:",
		"AccessKeyId,AccessKeySecret\nLTAI1,secret1\nb,c\n":    "line 3:",
		commentedProfile + "[test]\naccess_key_id = b\n":       "line 5:",
		commentedProfile + "role_arn = acs:ram::1:role/r\n":    "line 5:",
	} {
		_, err := FromFile(writeKeyFile(t, t.TempDir(), text, 0o600))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "LTAI1") || strings.Contains(err.Error(), "secret1") {
			t.Errorf("%q: error = %v, want an error that contains %q and does not quote the key", text, err, want)
		}
	}
}

func TestProfileWithComments(t *testing.T) {
	c, err := FromProfile(writeKeyFile(t, t.TempDir(), "\uFEFF"+commentedProfile, 0o600), "default", nil)
	if err != nil {
		t.Fatal(err)
	}
	wantKeys(t, c, "LTAI1", "s#1", "")
}

func TestKeyFileKeepsThePaddingOfAToken(t *testing.T) {
	c, err := FromFile(writeKeyFile(t, t.TempDir(), "STS.a\nb=\nc+/d==\n", 0o600))
	if err != nil {
		t.Fatal(err)
	}
	wantKeys(t, c, "STS.a", "b=", "c+/d==")
}

// remoteKeys stands for a caller's own Credentials, which may use the network.
type remoteKeys struct{ calls int }

func (r *remoteKeys) Keys() (Keys, error) {
	r.calls++
	return keysOf("id", "secret", ""), nil
}

func TestKeyIDHashIgnoresOtherCredentials(t *testing.T) {
	remote := new(remoteKeys)
	if hash := KeyIDHash(remote); hash != "" || remote.calls > 0 {
		t.Errorf("KeyIDHash = %q after %d calls of Keys, want no hash and no call", hash, remote.calls)
	}
}

// Like chown, which needs root, this repair changes neither the file's time, size nor mode.
func TestKeyFileIsReadAgainAfterAnError(t *testing.T) {
	dir := t.TempDir()
	now := time.Unix(1e9, 0)
	write := func(text string) string {
		path := writeKeyFile(t, dir, text, 0o600)
		if err := os.Chtimes(path, now, now); err != nil {
			t.Fatal(err)
		}
		return path
	}
	f := &keyFile{path: write("id secret"), parse: parseKeys, now: func() time.Time { return now }}
	if _, err := f.Keys(); err == nil {
		t.Fatal("a file with one line was accepted")
	}
	write("id\nsecret")
	now = now.Add(recheckKeyFile)
	wantKeys(t, f, "id", "secret", "")
}

func TestKeyFileWithExcelsSeparatorLine(t *testing.T) {
	want, _ := ParseKeys([]byte("LTAI1\nhidden\n"))
	for _, comma := range []string{",", ";", "\t", "|"} {
		file := strings.ReplaceAll("\uFEFFsep=,\r\nAccessKey ID,AccessKey Secret\r\nLTAI1,hidden\r\n", ",", comma)
		if got, err := ParseKeys([]byte(file)); err != nil || !got.Equal(want) {
			t.Errorf("ParseKeys(%q): %v, or another key", file, err)
		}
	}
}

func TestKeyFileInUTF16WithoutBOM(t *testing.T) {
	file, _ := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewEncoder().Bytes([]byte("AccessKey ID,AccessKey Secret\r\nLTAI1,hidden\r\n"))
	if _, err := ParseKeys(file); !errors.Is(err, textfile.ErrNoBOM) {
		t.Errorf("error = %v, want %v", err, textfile.ErrNoBOM)
	}
}
