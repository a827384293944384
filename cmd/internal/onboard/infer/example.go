package infer

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
)

// A stockValue is an example for the variables whose values look like it.
type stockValue struct {
	example string
	form    *regexp.Regexp
}

func stock(example, form string) stockValue { return stockValue{example, regexp.MustCompile(form)} }

var (
	stockValues = []stockValue{
		stock("三", `^[一二三四五六日天]$`),
		stock("三上午", `^[一二三四五六日天][上下]午$`),
		stock("上", `^[上下]$`),
		stock("Monday", `^[A-Z][a-z]+day$`),
		stock("成功", `^(成功|失败)$`),
		stock("13800138000", `^1[3-9]\d{9}$`),
		stock("138****8000", `^1\d\d\*{4}\d{4}$`),
		stock("12", `^[*＊]{1,2}$`),
		stock("1234", `^[*＊.,]+$`),
		stock("张", `^`+check.Surname+`$`),
		stock("张*", `^(\*+\p{Han}|\p{Han}\*+\p{Han}?)$`),
		stock("张先生", `^\p{Han}{1,3}(先生|女士)$`),
		stock("内科", `^\p{Han}{1,5}科$`),
		stock("三年级2班", `^.{2,7}班$`),
		stock("市人民医院", `^\p{Han}+医院$`),
		stock("幸福路支行", `^\p{Han}+[支分]行$`),
		stock("幸福路店", `^[\p{Han}(（]+店[)）]?$`),
		stock("幸福路站", `^\p{Han}+站$`),
	}

	identifier   = regexp.MustCompile(`^[!-~]*\d[!-~]*$`)
	withUnit     = regexp.MustCompile(`(?i)^[\d.]+([kmgt]b?|kg|km|ms|ml|kwh|mmol/l)$`)
	yearValue    = regexp.MustCompile(`^20\d\d$`)
	calendarUnit = regexp.MustCompile(`^[月日号点时]`)
	timeNumber   = regexp.MustCompile(`\d\d?[:：]\d\d([:：]\d\d)?|\d+`)
	afterNoon    = regexp.MustCompile(`下午|晚|(?i:pm)`)
)

// inventValue returns an example for the auditor that has the form of a variable's values, but tells
// nothing about a customer. It returns "" if it knows none better than the attribute's own.
func inventValue(v drafts.Variable, before, after string, values []string) string {
	for _, s := range stockValues {
		if most(values, s.form) {
			return s.example
		}
	}
	switch model := values[0]; {
	case v.Name == drafts.DateName && v.Seen == 1: // It is the same for all customers, and other numbers may make no sense.
		return model
	case isoTime.MatchString(model):
		return "2026-03-04T09:30:00"
	case v.Attribute == "time", isTime(model), yearValue.MatchString(model) && most(values, yearValue):
		return inventTime(model, afterNoon.MatchString(before+model))
	case v.Name == "phone", v.Name == "email", v.Kind == template.Free.String():
		return ""
	case !most(values, identifier), !identifier.MatchString(model):
		return ""
	case len(model) <= 2 && calendarUnit.MatchString(after):
		return "10"
	default:
		unit := strings.TrimLeft(withUnit.FindString(model), "0123456789.")
		return inventIdentifier(strings.TrimSuffix(model, unit)) + unit
	}
}

// inventTime replaces the numbers of a date or a time. They rise, so that a period ends after it begins.
func inventTime(model string, late bool) string {
	hour, n := 8, 2
	if late {
		hour = 4
	}
	return timeNumber.ReplaceAllStringFunc(model, func(number string) string {
		if colons := strings.Count(number, ":") + strings.Count(number, "："); colons > 0 {
			hour++
			return strconv.Itoa(hour) + ":30" + strings.Repeat(":00", colons-1)
		}
		if len(number) > 2 {
			const compact = "20260304093000"
			return compact[:min(len(number), len(compact))]
		}
		if n++; strings.ContainsFunc(model, unicode.IsLetter) {
			return strconv.Itoa(n)
		}
		return fmt.Sprintf("%02d", n)
	})
}

// inventIdentifier replaces each letter and digit of a number or an identifier.
func inventIdentifier(model string) string {
	const digits = "3685214790"
	out := []byte(model)
	for i, c := range model {
		switch {
		case unicode.IsDigit(c):
			out[i] = digits[i%len(digits)]
		case unicode.IsUpper(c):
			out[i] = 'A' + byte(i%26)
		case unicode.IsLower(c):
			out[i] = 'a' + byte(i%26)
		}
	}
	return string(out)
}
