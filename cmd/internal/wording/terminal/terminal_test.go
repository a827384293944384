package terminal

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
)

var gbk, gb18030, big5 = simplifiedchinese.GBK, simplifiedchinese.GB18030, traditionalchinese.Big5

func encoded(t *testing.T, enc encoding.Encoding, text string) string {
	t.Helper()
	s, err := enc.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestLocaleNamesTheEncoding(t *testing.T) {
	for _, tt := range []struct {
		all, ctype, lang string
		want             encoding.Encoding
	}{
		{"", "", "zh_CN.GBK", gbk},
		{"", "", "zh_CN.gb2312@pinyin", gbk},
		{"", "", "zh_CN.eucCN", gbk},
		{"", "zh_CN.GB-18030", "en_US.UTF-8", gb18030},
		{"zh_HK.Big5-HKSCS", "zh_CN.GBK", "", big5},
		{"C", "", "zh_CN.GBK", nil},
		{"", "zh_CN.utf8", "zh_CN.GBK", nil},
		{"", "", "zh_XX", nil},
		{"", "", "", nil},
	} {
		t.Setenv("LC_ALL", tt.all)
		t.Setenv("LC_CTYPE", tt.ctype)
		t.Setenv("LANG", tt.lang)
		if got := localeEncoding(); got != tt.want {
			t.Errorf("got %v for %+v", got, tt)
		}
	}
}

func TestArgumentsInBothEncodings(t *testing.T) {
	unchanged := []string{"hello", "café", "¥100", "25°C", "hyvää", "код 1234", "Привет", "رمز", "קוד", "այո", "oʻn", "😀", "\xff"}
	for enc, texts := range map[encoding.Encoding][]string{
		gbk:     {"您的验证码是1234", "你好", "联通", "通知", "OA系统", "平台", "女士", "谢谢", "失效"},
		gb18030: {"𠮷😀"},
		big5:    {"許功蓋", "驗證碼"},
	} {
		for _, text := range texts {
			if got := decodeArgument(enc, encoded(t, enc, text)); got != text {
				t.Errorf("%q in %v became %q", text, enc, got)
			}
		}
		for _, text := range append(texts, unchanged...) {
			if got := decodeArgument(enc, text); got != text {
				t.Errorf("%q in UTF-8 became %q under %v", text, got, enc)
			}
		}
	}
}

func TestPathsKeepTheirBytes(t *testing.T) {
	root := &cobra.Command{}
	for _, use := range []string{"explain [--policy FILE] TEXT", "draft [FILE...]"} {
		cmd := &cobra.Command{Use: use}
		cmd.Flags().StringP("output", "o", "", "")
		cmd.Flags().String("sign", "", "")
		cmd.Flags().Bool("list", false, "")
		root.AddCommand(cmd)
	}
	raw := encoded(t, gbk, "银行")
	for _, line := range []string{
		"explain --output PATH TEXT", "explain -oPATH --list TEXT", "explain --output= TEXT -o PATH", "explain -- -o TEXT",
		"draft --sign TEXT PATH -", "draft --sign=TEXT --output=PATH PATH --sign", "TEXT --unknown=TEXT",
	} {
		args, _ := decodeArguments(gbk, root, strings.Fields(strings.NewReplacer("PATH", raw, "TEXT", raw).Replace(line)))
		if got := strings.NewReplacer(raw, "PATH", "银行", "TEXT").Replace(strings.Join(args, " ")); got != line {
			t.Errorf("got %q, want %q", got, line)
		}
	}
}

func TestOutputSurvivesSplitAndMissingCharacters(t *testing.T) {
	const text = "好😀ß\xff¥…完"
	var screen strings.Builder
	w := newWriter(&screen, gbk, nil)
	for _, b := range []byte(text) {
		if _, err := w.Write([]byte{b}); err != nil {
			t.Fatal(err)
		}
	}
	want := encoded(t, gbk, "好????￥…完")
	if screen.String() != want || Width(w, text) != len(want) {
		t.Errorf("got %q in %d columns, want %q", screen.String(), Width(w, text), want)
	}
}

func TestDerivedFileNamesAreDecoded(t *testing.T) {
	for typed, want := range map[string]string{"名单.csv": "名单.failed.csv", "1.5名单.failed.csv": "1.5名单.progress"} {
		w := newWriter(nil, gbk, []string{encoded(t, gbk, typed)})
		if got := DecodePaths(w, encoded(t, gbk, want)); got != want {
			t.Errorf("with the argument %s, got %q, want %q", typed, got, want)
		}
	}
}

func TestAmbiguousArgumentIsNamed(t *testing.T) {
	var out strings.Builder
	args := []string{"send", "--text=3¥", "--password=é", "验证码", encoded(t, simplifiedchinese.GBK, "25°C")}
	noteAmbiguous(&out, simplifiedchinese.GBK, args, []string{"é", ""})
	if got := out.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "楼") {
		t.Errorf("got %q, want one note, about 楼", got)
	}
}
