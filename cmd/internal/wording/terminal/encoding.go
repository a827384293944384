// Package terminal lets a program talk to a terminal that uses GBK, GB18030 or Big5. The program
// itself sees only UTF-8. Pipes, files and file names are not converted.
package terminal

import (
	"cmp"
	"os"
	"os/exec"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
)

// localeEncoding returns the locale's encoding, or nil if nothing is converted.
func localeEncoding() encoding.Encoding {
	locale := cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_CTYPE"), os.Getenv("LANG"))
	locale, _, _ = strings.Cut(locale, "@")
	_, name, named := strings.Cut(locale, ".")
	if !named && strings.HasPrefix(locale, "zh_") {
		// A bare zh_CN is GB2312 on some systems, and UTF-8 or missing on others.
		out, _ := exec.Command("locale", "charmap").Output() // After an error, nothing is converted.
		name = strings.TrimSpace(string(out))
	}
	switch strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(name)) {
	case "gbk", "gb2312", "euccn", "cp936", "936":
		return simplifiedchinese.GBK
	case "gb18030":
		return simplifiedchinese.GB18030
	case "big5", "big5hkscs", "cp950", "950":
		return traditionalchinese.Big5
	}
	return nil
}

// lacksSimplifiedChinese reports whether the locale's encoding cannot show our Chinese sentences.
func lacksSimplifiedChinese() bool { return localeEncoding() == traditionalchinese.Big5 }

// LocaleLanguage returns "zh" if the locale asks for Chinese and can show ours, and otherwise "en".
func LocaleLanguage() string {
	locale := cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_MESSAGES"), os.Getenv("LANG"))
	if LanguageOf(locale) == "zh" && !lacksSimplifiedChinese() {
		return "zh"
	}
	return "en"
}

// LanguageOf returns the language code in a locale name such as zh_CN.UTF-8.
func LanguageOf(locale string) string {
	if i := strings.IndexAny(locale, "_-."); i > 0 {
		locale = locale[:i]
	}
	return strings.ToLower(locale)
}
