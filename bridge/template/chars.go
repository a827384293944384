package template

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/bridge/template/symbol"
)

// hasURL reports whether the value v contains a URL or an IP address. Alibaba Cloud's API
// rejects both in template variables (isv.PARAM_NOT_SUPPORT_URL). Variables of the kind Free
// are exempt, and so are e-mail addresses. Kinds that allow neither dots nor colons need no check.
func (r VarRule) hasURL(v string) bool { return r.hasURLAt(v, false) }

// hasURLAt is hasURL for one of the recogniser's two levels (see sure.go).
func (r VarRule) hasURLAt(v string, sureOnly bool) bool {
	switch r.Kind {
	case Free, Digits, Alnum, Phone:
		return false
	case emailAddress:
		if !sureOnly {
			return false
		}
	}
	return findURL(v, sureOnly)
}

// HasURL reports whether v contains a web address or an IP address. E-mail addresses are
// ignored, also masked ones such as li***@example.com.
func HasURL(v string) bool { return findURL(v, false) }

// findURL implements HasURL. With sureOnly, it knows neither masked addresses nor products.
func findURL(v string, sureOnly bool) bool {
	if sureOnly {
		v = strings.ReplaceAll(v, "*", " ")
	}
	for i := 0; i < len(v); i++ {
		if (v[i] == '.' || v[i] == ':') && urlAt(v, i, sureOnly) {
			end, ok := emailAround(v, i, sureOnly)
			if !ok {
				return true
			}
			i = end - 1
		}
	}
	return false
}

// emailAround returns the end offset of the e-mail address that contains v[i]. It returns false
// if there is no such address. An address followed by a path or a query counts as a URL, not as
// an e-mail address.
func emailAround(v string, i int, sureOnly bool) (end int, ok bool) {
	start, end := i, i
	for start > 0 && emailAddress.hasASCII(v[start-1]) {
		start--
	}
	for end < len(v) && emailAddress.hasASCII(v[end]) {
		end++
	}
	if end == i || end+1 < len(v) && strings.IndexByte("/?:", v[end]) >= 0 && Alnum.hasASCII(v[end+1]) {
		return 0, false
	}
	address := strings.TrimRight(v[start:end], ".")
	if c, _ := utf8.DecodeLastRuneInString(v[:start]); !sureOnly && strings.ContainsRune("＊•●…#×", c) {
		address = "*" + address
	}
	return end, isEmail(address)
}

// isEmail reports whether v has the form name@domain. The domain must contain a dot and end
// with a letter.
func isEmail(v string) bool {
	name, domain, _ := strings.Cut(v, "@")
	return name != "" && strings.IndexByte(domain, '.') > 0 && !strings.Contains(domain, "@") && isLetter(domain[len(domain)-1])
}

// badCharacter reports whether v contains a character that the API never accepts. Only
// variables of the kind Any are checked.
func (r VarRule) badCharacter(v string) bool {
	return r.Kind == Any && strings.ContainsFunc(v, refusedRune)
}

// UncommonSymbols returns the symbols of v that Alibaba Cloud may refuse, such as → ① ², each once.
// Its rule is not published, so a Set refuses none of them for that reason.
func UncommonSymbols(v string) string { return distinctRunes(v, symbol.Uncommon) }

// refusedRune reports whether the API rejects c in all variables (isv.UNSUPPORTED_CONTENT). The
// API rejects emoji, and some brackets and symbols that its documentation lists. For
// traditional Chinese, see [RefuseTraditional].
func refusedRune(c rune) bool {
	if 0x3400 <= c && c <= 0x9FFF || c < 0x200D { // the common case
		return false
	}
	switch c {
	case '【', '】', '〖', '〗', '『', '』', '※',
		0x200D, 0x20E3, 0xFE0F, // emoji joiners and modifiers
		0x2328, 0x23CF, 0x2B1B, 0x2B1C, 0x2B50, 0x2B55, 0x3030, 0x303D:
		return true
	}
	switch {
	case 0x2600 <= c && c <= 0x27BF, // symbols such as ★
		0x231A <= c && c <= 0x231B,
		0x23E9 <= c && c <= 0x23FA,
		0x2B05 <= c && c <= 0x2B07,
		0x1F000 <= c && c <= 0x1FBFF,
		0xE0000 <= c && c <= 0xE007F: // tag characters of flag emoji
		return true
	}
	return false
}

// urlAt reports whether the dot or colon at v[i] belongs to a URL, a host name or an IP
// address. It recognises "://", "www.", IPv4 addresses, common top-level domains and short
// links. The API's own rule is not documented.
func urlAt(v string, i int, sureOnly bool) bool {
	if v[i] == ':' {
		return i+2 < len(v) && v[i+1] == '/' && v[i+2] == '/'
	}
	if i == 0 || !Alnum.hasASCII(v[i-1]) {
		return false
	}
	if i >= 3 && lower(v[i-3]) == 'w' && lower(v[i-2]) == 'w' && lower(v[i-1]) == 'w' {
		return true
	}
	rest := v[i+1:]
	label := 0
	for label < len(rest) && label < 24 && isLetter(rest[label]) {
		label++
	}
	if label >= 2 {
		return endsHost(rest[:label], rest[label:]) && (sureOnly || !endsWithProduct(v[:i+1+label]))
	}
	return Digits.hasASCII(v[i-1]) && threeNumbers(rest)
}

// endsHost reports whether label, the run of letters after a dot, is the top-level domain of a
// link. The second argument is the text that follows the label. Brand names and abbreviations
// can look like links (A.O.Brook/X1, T.TEST/结核感染, No.CN2026). Such names usually have
// upper-case letters, so the test is stricter for a label with upper-case letters.
func endsHost(label, after string) bool {
	small := !strings.ContainsFunc(label, unicode.IsUpper)
	if commonDomain(label) {
		return small || after == "" || !Digits.hasASCII(after[0]) || strings.EqualFold(label, "com")
	}
	path, ok := strings.CutPrefix(after, "/")
	switch {
	case !ok:
		return false
	case slices.ContainsFunc(linkDomains, func(d string) bool { return strings.EqualFold(d, label) }):
		return true
	case path != "" && path[0] >= utf8.RuneSelf:
		return small && len(label) == 2
	}
	return small || len(label) == 2 && !strings.ContainsFunc(label, unicode.IsLower) // two-letter country domain
}

// endsWithProduct reports whether s ends with the name of a product or a file that only looks
// like a host name, such as ASP.NET, Vue.js or list.pdf.
func endsWithProduct(s string) bool {
	dot := strings.LastIndexByte(s, '.')
	start := dot
	for start > 0 && (Alnum.hasASCII(s[start-1]) || s[start-1] == '.' || s[start-1] == '-') {
		start--
	}
	is := func(name string) func(string) bool { return func(s string) bool { return strings.EqualFold(s, name) } }
	return slices.ContainsFunc(fileTypes, is(s[dot+1:])) || slices.ContainsFunc(products, is(s[start:]))
}

var (
	products  = strings.Fields("ASP.NET ADO.NET VB.NET ML.NET Json.NET Socket.IO")
	fileTypes = strings.Fields("js ts txt csv pdf doc docx xls xlsx ppt pptx jpg png exe rar") // none is a top-level domain
)

// linkDomains are the top-level domains that always indicate a link if a slash follows them.
// Case is ignored.
var linkDomains = strings.Fields("app asia biz cc click cloud club dev edu fun gov icu ink io link live ly mobi online run shop site store tech win work xin")

// commonDomain reports whether s is a top-level domain that is common in SMS links.
func commonDomain(s string) bool {
	var buf [4]byte
	if len(s) > len(buf) {
		return false
	}
	for i := range len(s) {
		buf[i] = lower(s[i])
	}
	switch string(buf[:len(s)]) {
	case "com", "cn", "net", "org", "top", "vip", "xyz", "info":
		return true
	}
	return false
}

// threeNumbers reports whether s begins with three numbers of 1 to 3 digits joined by dots.
func threeNumbers(s string) bool {
	for n := range 3 {
		digits := 0
		for digits < len(s) && digits < 3 && Digits.hasASCII(s[digits]) {
			digits++
		}
		if digits == 0 {
			return false
		}
		if n < 2 {
			if digits == len(s) || s[digits] != '.' {
				return false
			}
			digits++
		}
		s = s[digits:]
	}
	return true
}

func lower(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}

func isLetter(c byte) bool { return 'a' <= lower(c) && lower(c) <= 'z' }
