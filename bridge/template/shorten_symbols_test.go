package template

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"

	"smppbridge/bridge/template/symbol"
)

// The symbols of one row differ in their meaning, so the phone must see a difference: with room to
// spare, with none, and in a value that is cut.
func TestShortenKeepsMeaningsApart(t *testing.T) {
	rows := strings.Fields(`■□ ◼◻ ▪▫ ⬛⬜ ●○ ◉◯ ⚫⚪ ◆◇ ★☆ ☑☐☒ ✓✗ ✔✘ ✅❌ √× →←↔↑↓ ⇒⇐⇔ ⟶⟵⟷ ➡⬅⬆⬇ ▶◀▲▼ 🔺🔻 📈📉
		≥≤≠≈± ➕➖✖➗ ①②⑳ ❶❷❿ ➀➁ ➊➓ ⒶⒷ ㈠㈡ ²³ ⁺⁻ ₂₃ ½¼ ℃℉`)
	for limit := 14; limit <= 20; limit++ {
		shorten := shortener(t, limit)
		for _, layout := range []string{"A阳性B阴性", "本次血液检验结果A阳性B阴性", "【检】A 阳性 B 阴性", "A阳性B阴性" + strings.Repeat("请复查", 9)} {
			for _, row := range rows {
				sources := map[string]string{}
				for _, a := range row {
					for _, b := range row {
						v := strings.NewReplacer("A", string(a), "B", string(b)).Replace(layout)
						got := shorten(v)
						if a == b && strings.ContainsRune("○◯⚪◇☆", a) {
							continue // Two bullets mean the same as two filled ones.
						}
						if other, taken := sources[got]; taken || got == "" {
							t.Fatalf("in %d characters, %q and %q both become %q", limit, v, other, got)
						}
						sources[got] = v
					}
				}
			}
		}
	}
}

// The substitute of a symbol costs no word that an omission would leave, and the provider takes it.
func TestSubstitutesCostNoWords(t *testing.T) {
	wordsOf := func(v string) string {
		return strings.Join(strings.FieldsFunc(v, func(c rune) bool { return !strings.ContainsRune("甲乙丙丁", c) }), "")
	}
	for _, limit := range []int{3, 6, 7, 35} {
		shorten := shortener(t, limit)
		for c := rune(utf8.RuneSelf); c < 0x1F600; c++ {
			isPrivate := 0xE000 < c && c <= 0xF8FF // The first one stands for all.
			if !isUnwanted(c) || isPrivate || symbol.SpellNumbers(string(c)) != string(c) {
				continue
			}
			v := strings.ReplaceAll("甲X乙 XX 丙X□丁", "X", string(c))
			got, want := shorten(v), shorten("甲🔥乙🔥丙🔥丁")
			_, err := simplifiedchinese.GBK.NewEncoder().String(got)
			if wordsOf(got) != wordsOf(want) || strings.ContainsFunc(got, isUnwanted) || err != nil {
				t.Fatalf("%q in %d characters = %q, want common characters and the words of %q", v, limit, got, want)
			}
		}
	}
}

// Each character that shortening adds to a value is one that real accounts are known to send.
func TestShortenWritesOnlySafeCharacters(t *testing.T) {
	for _, limit := range []int{5, 35} {
		shorten := shortener(t, limit)
		for c := rune(utf8.RuneSelf); c < 0x1FB00; c++ {
			if !isUnwanted(c) || unicode.Is(unicode.Co, c) {
				continue
			}
			for _, counterpart := range "□■◇◆☆★" {
				v := "甲" + string(c) + "乙" + string(counterpart) + "甲"
				isUnsafe := func(r rune) bool {
					isSafe := r <= unicode.MaxASCII || unicode.Is(unicode.Han, r) || strings.ContainsRune("…—《》", r)
					return !isSafe && !strings.ContainsRune(v, r)
				}
				if got := shorten(v); strings.ContainsFunc(got, isUnsafe) {
					t.Fatalf("%q in %d characters = %q", v, limit, got)
				}
			}
		}
	}
}

func TestShortenWritesWhatSymbolsMean(t *testing.T) {
	for _, tt := range []struct {
		max         int
		value, want string
	}{
		{35, "■阳性□阴性", "(选)阳性( )阴性"},
		{6, "■阳性□阴性", "选阳性非阴性"},
		{35, "◆阳性◇阴性", "(*)阳性( )阴性"},
		{35, "服务★★☆", "服务(*)(*)( )"},
		{35, "✓男○女", "(是)男( )女"},
		{35, "□阳性□阴性", "( )阳性( )阴性"},
		{6, "◇断电◇漏水", "…断电…漏水"},
		{35, "☆紧急☆漏水", "…紧急…漏水"},
		{35, "○断电○漏水", "…断电…漏水"},
		{35, "★注意◇断电", "(*)注意…断电"},
		{6, "■阳性◇阴性", "选阳性…阴性"},
		{6, "◇阳性■阴性", "…阳性选阴性"},
		{35, "血糖7.8⬆", "血糖7.8(高)"},
		{5, "□阳性■阴性", "非阳性…"}, // The tick would seem to belong to the first word.
		{35, "4.1→6.8", "4.1->6.8"},
		{7, "4.1→6.8", "4.1》6.8"},
		{35, "6.8←4.1", "6.8<- 4.1"},
		{35, "东门🚫通行", "东门(禁)通行"},
		{35, "备份✔️ 同步❌", "备份(是) 同步(否)"},
		{35, "❷号泵➖5℃", "(2)号泵-5℃"},
		{35, "■断电 ●漏水", "…断电…漏水"},
		{35, "♀45岁", "(女)45岁"},
		{35, "未知🤷‍♂️", "未知…"},
		{35, "找li□□@example.com", "找li( )…@example.com"},
		{35, "切换http://a.cn/x→10.0.0.2失败", "切换…->…失败"},
		{5, "切换10.0.0.1→备库", "切换…备库"},
		{3, "状态✅→❌", "状态…"},
		{35, "尿蛋白➕➕➕请复查", "尿蛋白+++请复查"},
		{7, "尿蛋白➕➕➕请复查", "尿蛋白…请复查"}, // One plus is another result.
		{4, "❶❶号泵", "…号泵"},
		{5, "①号✅泵❌", "①号是泵否"},
	} {
		if got := shortener(t, tt.max)(tt.value); got != tt.want {
			t.Errorf("%q in %d characters = %q, want %q", tt.value, tt.max, got, tt.want)
		}
	}
}
