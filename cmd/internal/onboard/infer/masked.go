package infer

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/check"
)

const asterisks = "*＊"

var (
	numberWithMask = regexp.MustCompile(`[[:alnum:]*＊]*[\d*＊](?:[.:/-][\d*＊]+|,[\d*＊]{3})*[[:alnum:]*＊]*`)
	// Asterisks that stand alone can also be footnotes, products or keys of the phone, as in *165*1#.
	severalHidden = regexp.MustCompile(`[*＊][.:/-]?[*＊]|^\d*[*＊]\d{4,}$|^\d{4,}[*＊]\d*$|^(?:\d+[*＊]){2,}$`)
	unitOfNumber  = regexp.MustCompile(`^[年月日号时点分元天床楼诊]`)
	// emphasis matches words between asterisks at the start of a clause, as in ***重要通知***.
	emphasis      = regexp.MustCompile(`(?:^|[，。！；：】\]\n]|[,.!;:] )([*＊]{2,})([\p{Han}A-Za-z !！]{2,20})([*＊]{2,})`)
	afterName     = regexp.MustCompile(`^(先生|女士|小姐|医生|老师|同学|家长|[您你]好|[于在已的向])`)
	endsInSurname = regexp.MustCompile(check.Surname + `$`)
)

// maskedValues returns the positions of the values in which asterisks stand for digits.
func maskedValues(text string) (values []span) {
	if !strings.ContainsAny(text, asterisks) {
		return nil
	}
	emphases := emphasised(text)
	for _, at := range numberWithMask.FindAllStringIndex(text, -1) {
		before, value, after := text[:at[0]], text[at[0]:at[1]], text[at[1]:]
		inEmphasis := slices.ContainsFunc(emphases, func(e span) bool { return at[0] < e.to && e.from < at[1] })
		if !strings.ContainsAny(value, asterisks) || inEmphasis {
			continue
		}
		isName := utf8.RuneCountInString(value) <= 2 && strings.Trim(value, asterisks) == "" && endsInSurname.MatchString(before)
		if !isName && (severalHidden.MatchString(value) || unitOfNumber.MatchString(after)) {
			values = append(values, span{at[0], at[1]})
		}
	}
	return values
}

// emphasised returns the positions of the words that asterisks stress, with these asterisks.
func emphasised(text string) (list []span) {
	for _, at := range emphasis.FindAllStringSubmatchIndex(text, -1) {
		opening, words, closing, after := text[at[2]:at[3]], text[at[4]:at[5]], text[at[6]:at[7]], text[at[7]:]
		isName := afterName.MatchString(words)
		if opening == closing && !isName && !unitOfNumber.MatchString(words) && !unitOfNumber.MatchString(after) {
			list = append(list, span{at[2], at[7]})
		}
	}
	return list
}

// maskedEnd returns the end of the masked value that has the given position, or 0.
func maskedEnd(values []span, at int) int {
	for _, v := range values {
		if v.from <= at && at < v.to {
			return v.to
		}
	}
	return 0
}

// freeMasked makes a variable of each masked value that is the same in all texts.
func (l layout) freeMasked() layout {
	for i := 0; i < len(l.fixed); i++ {
		if values := maskedValues(l.fixed[i]); values != nil {
			l = l.withVariable(i, values[0].from, values[0].to, true)
		}
	}
	return l
}

// IsMasked reports whether asterisks hide a value of a text.
func IsMasked(text string) bool { return maskedValues(text) != nil }

// UnmaskCode gives digits to a one-time code that an export has hidden with asterisks, because the
// text that was sent had a code. It changes no other value.
func UnmaskCode(text string) string {
	const digit, shortestCode = "8", 4
	values := maskedValues(text)
	if values == nil {
		return text
	}
	toDigits := strings.NewReplacer("*", digit, "＊", digit)
	filled, end := "", 0
	byPosition := map[span]span{}
	for _, v := range values {
		value := toDigits.Replace(text[v.from:v.to])
		if len(value) == shortestCode-1 { // Some exports write *** for any length.
			value += digit
		}
		filled += text[end:v.from]
		byPosition[span{len(filled), len(filled) + len(value)}] = v
		filled, end = filled+value, v.to
	}
	from, to, _ := template.FindCode(filled + text[end:])
	if v, isCode := byPosition[span{from, to}]; isCode {
		return text[:v.from] + filled[from:to] + text[v.to:]
	}
	return text
}
