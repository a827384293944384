package template

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/template/symbol"
)

// shortener returns a function that shortens a value to n characters, or returns "". It checks
// that the original rule takes the result, and that a value which fits is unchanged.
func shortener(t testing.TB, n int) func(string) string {
	set, err := New([]Template{{Code: "A", Text: "告警：${v}", Vars: map[string]VarRule{"v": {Max: n}}}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	short := set.Shortening(func(_, _ string) bool { return true })
	return func(v string) string {
		values := map[string]string{"v": v}
		params, err := short.Params("A", values)
		if whole, err := set.Params("A", values); err == nil && whole != params && !strings.ContainsFunc(v, symbol.Uncommon) {
			t.Fatalf("%q fits, but became %s", v, params)
		}
		if err != nil {
			return ""
		}
		if err := json.Unmarshal([]byte(params), &values); err != nil {
			t.Fatal(err)
		}
		if _, err := set.Params("A", values); err != nil {
			t.Fatalf("%q became %s: %v", v, params, err)
		}
		return values["v"]
	}
}

func TestShortenAlarms(t *testing.T) {
	for _, tt := range []struct {
		max         int
		value, want string
	}{
		{35, "详见https://g.example.com/d/1?a=b&c=1请尽快处理", "详见…请尽快处理"},
		{35, "instance=10.0.0.1:9100,job=node", "instance=…,job=node"},
		{35, "db-1.example.com:5432 is down", "…is down"},
		{35, "Down (http://[2001:db8::1]:80/x).", "Down (…)."},
		{35, "访问http://例子.中国/a失败", "访问…失败"},
		{35, "🔥[2001:db8::1]:9100 down at 10:30:15", "…down at 10:30:15"},
		{35, "🔥host:fe80::1%eth0: std::bad_alloc", "…host:…: std::bad_alloc"},
		{35, "网段10.0.0.0/24不通，找ops@example.com", "网段…不通，找ops@example.com"},
		{35, "【严重】👨‍👩‍👧 🇨🇳 机房⚠️断电", "…严重…机房…断电"},
		{35, "负载1🔥2", "负载1…2"},
		{35, "「挂号」①号机房•9m²，up→down™\uFFFD", "…挂号…(1)号机房…9m^2，up->down…"},
		{35, "甲⑫乙⇒丙⟶丁▶戊³己®庚㈠辛\ue000壬◼癸", "甲(12)乙->丙->丁->戊^3己…庚(一)辛…壬…癸"},
		{35, "Ⓑ区㊛病区⓫号▲3%▼5%→", "(B)区(女)病区⓫号▲3%▼5%->"},
		{6, "①号泵未恢复", "①号泵未恢复"},
		{7, "🔥①号泵未恢复", "…①号泵未恢复"},
		{35, "①5号10⁻¹²⑵⒊", "(1)5号10^-12(2)(3)"},
		{35, "★CO₂↑1½小时，5㎏，150㎍/㎥↓№7", "…CO₂↑1½小时，5㎏，150㎍/㎥↓№7"},
		{6, "浓度10¹²超标", "浓度…"},
		{35, "★温度≥80℃±1°，≠￥5×2‰·《Ⅱ》“é”", "…温度≥80℃±1°，≠￥5×2‰·《Ⅱ》“é”"},
		{35, "负载10.0.0.1:95.5%", "负载…%"},
		{30, "101,102,103,104,105,106,107,108,109", "101,102,103,104,105,106,…"},
		{5, "磁盘空间不足", "磁盘空间…"},
		{9, "使用率95.25%已超限", "使用率…"},
		{10, "使用率95.25%已超限", "使用率95.25%…"},
		{9, "余额1,234,567元", "余额…"},
		{6, "积压120万条消息", "积压…"},
		{6, "积压三千五百条", "积压…"},
		{9, "p99 500ms high", "p99…"},
		{12, "nginx 1.24.10 down", "nginx…"},
		{18, "于2026-01-05 10:30:15断电", "于2026-01-05…"},
		{5, "cafe\u0301 down", "caf…"},
		{6, "a.company down", "a.co…"},
		{35, "https://example.com/a", ""},
		{35, "(🔥)", ""},
		{5, "1234567 lost", ""},
	} {
		if got := shortener(t, tt.max)(tt.value); got != tt.want {
			t.Errorf("%q in %d characters = %q, want %q", tt.value, tt.max, got, tt.want)
		}
	}
}

func TestShortenNeverInsideANumber(t *testing.T) {
	for _, number := range []string{"1,234.50", "1.234,56", "1 234 567", "138 0013 8000", "１，２３４．５", "１０：３０", "２０２６－０１－０５",
		"10点30", "2026年1月15", "3万5千", "1h30m", "0x8007F0A1", "1.5e-9"} {
		for n := 2; n <= len([]rune(number))+1; n++ {
			if got := shortener(t, n)("值" + number + "已超限"); got != "值…" {
				t.Errorf("%s in %d characters = %q", number, n, got)
			}
		}
	}
}

func TestShortenProperties(t *testing.T) {
	numbers := []string{"95.25", "1,234,567", "10:30:15", "2026-01-05", "１２３", "1.24.10"}
	// Only the addresses have a q or an 8.
	pieces := slices.Concat(numbers, strings.Fields(`http://q.cn/q?q=8 88.8.8.8:88 www.q.io q.com/q [88::8]:88 88::8
		磁盘 𠮷 down a.company x@y.org ASP.NET www com . : / @ " 👨‍👩‍👧 ⚠️ 【 】 …`))
	number := regexp.MustCompile(`\p{Nd}([-.,:]?\p{Nd})*`)
	random := rand.New(rand.NewPCG(1, 2))
	for n := 2; n < 60; n++ {
		shorten := shortener(t, n)
		for range 60 {
			words := []string{"警🔥"}
			for range random.IntN(20) {
				words = append(words, pieces[random.IntN(len(pieces))])
			}
			gap := []string{"", " ", "和", "🔥"}[random.IntN(4)]
			v := strings.Join(words, gap)
			got := shorten(v)
			if !strings.HasPrefix(got, "警…") {
				t.Fatalf("%q became %q", v, got)
			}
			for kept := range strings.SplitSeq(got, omission) {
				if !strings.Contains(v, kept) {
					t.Fatalf("%q became %q, with an unmarked change", v, got)
				}
			}
			isCut := func(s string) bool { return !slices.Contains(numbers, s) }
			if gap != "" && (strings.ContainsAny(got, "q8") || slices.ContainsFunc(number.FindAllString(got, -1), isCut)) {
				t.Fatalf("%q became %q, with a part of an address or a number", v, got)
			}
		}
	}
}

// BenchmarkShorten shows linear time: the bytes per second do not fall with the size.
func BenchmarkShorten(b *testing.B) {
	shorten := shortener(b, defaultMax)
	for _, piece := range []string{"磁盘", "a.cn ", "1.", "1:", " ", "[a", "a.cn@", "www.盘"} {
		for _, size := range []int{4 << 10, 64 << 10} {
			b.Run(fmt.Sprintf("%s/%d", piece, size), func(b *testing.B) {
				v := strings.Repeat(piece, size/len(piece))
				b.SetBytes(int64(size))
				for b.Loop() {
					shorten(v)
				}
			})
		}
	}
}
