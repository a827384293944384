package field

import (
	"iter"
	"strings"

	"smppbridge/bridge/internal/nanp"
	"smppbridge/bridge/provider"
)

// Many callers do not escape the "+" before a country code, although it means a blank in a form.
// The number "+13105550123" in Los Angeles then looks like a mobile number in mainland China.

// rawPlus stands for an unescaped "+". It is white space, and no part of a character in GBK or Big5.
const rawPlus = '\v'

// minInternational is the length from which a number can include a country code.
const minInternational = 10

// bareDigits removes what people and spreadsheets add to a number.
func bareDigits(phone string) string {
	return strings.TrimSuffix(strings.ReplaceAll(strings.ReplaceAll(phone, " ", ""), "-", ""), ".0")
}

// continuesAbroad reports whether an unescaped "+" after a separator is a plus, although the number
// could be on the mainland. It could also be the blank of ", ". So the list must begin with "+1", or
// with "+" while two blanks precede the number.
func continuesAbroad(first string, twoBlanks bool) bool {
	return strings.HasPrefix(first, "+1") || strings.HasPrefix(first, "+") && twoBlanks
}

// RestorePlus returns the text of a list of numbers for the HTTP API. A caller that escapes its
// commas would also escape a "+", so only raw commas count here. Numbers beyond the limit stay as
// they are.
func (v Value) RestorePlus(limit int) string {
	if v.Format != URLEncoded {
		return v.Text
	}
	phones := strings.SplitN(v.urlencoded, ",", limit+1)
	for i, raw := range phones {
		phone, _ := unescape(raw, ' ')
		number := strings.TrimLeft(phone, " ")
		phones[i] = number
		hasRawPlus := strings.HasPrefix(strings.TrimLeft(strings.ReplaceAll(raw, "%20", ""), " "), "+")
		if !hasRawPlus || number == "" || number[0] == '+' {
			continue
		}
		doubtful := i > 0 && provider.IsMainlandMobile(bareDigits(number))
		if !doubtful || continuesAbroad(phones[0], strings.HasPrefix(phone, "  ")) {
			phones[i] = "+" + number
		}
	}
	return strings.Join(phones, ",")
}

// PhoneList returns v in the form that SplitPhones needs, still in the caller's charset.
func (v Value) PhoneList() string {
	if v.Format == URLEncoded {
		list, _ := unescape(v.urlencoded, rawPlus)
		return list
	}
	var phones []string
	for item := range v.Items {
		if item.Kind == Text {
			phones = append(phones, item.Phone())
		}
	}
	return strings.Join(phones, ",")
}

// SplitPhones yields the numbers for a dialect. The list is v.PhoneList in UTF-8. Other gateways
// ignore stray blanks, so unlike RestorePlus it adds no "+" to a number that cannot be foreign.
func (v Value) SplitPhones(list, separators string) iter.Seq[string] {
	if v.Format == URLEncoded && strings.Contains(separators, " ") {
		separators += string(rawPlus)
	}
	isSeparator := func(r rune) bool { return strings.ContainsRune(separators, r) }
	return func(yield func(string) bool) {
		p := plusRule{
			beginsWithPlus: strings.HasPrefix(v.urlencoded, "+"),
			escapesCommas:  strings.Contains(strings.ToUpper(v.urlencoded), "%2C"),
			escapesPlus:    strings.Contains(strings.ToUpper(v.urlencoded), "%2B"),
		}
		rest := list
		for piece := range strings.FieldsFuncSeq(list, isSeparator) {
			phone := strings.TrimSpace(piece)
			if phone == "" {
				continue
			}
			var gap string
			gap, rest, _ = strings.Cut(rest, phone)
			if phone = strings.ReplaceAll(phone, string(rawPlus), " "); p.needsPlus(gap, phone) {
				phone = "+" + phone
			}
			if p.first == "" {
				p.first = phone
			}
			if !yield(phone) {
				return
			}
		}
	}
}

// A plusRule holds what a list shows about its caller.
type plusRule struct {
	beginsWithPlus bool
	escapesCommas  bool
	escapesPlus    bool   // so an unescaped "+" is a blank
	first          string // the first number, once it is read
}

// needsPlus reports whether a number has lost its "+". The gap is the text between it and the
// previous number.
func (p *plusRule) needsPlus(gap, phone string) bool {
	if len(phone) < minInternational || phone[0] <= '0' {
		return false
	}
	// Without the "+", the account's country code could be put before a number that has one.
	if p.beginsWithPlus && !provider.IsMainlandMobile(phone) {
		return true
	}
	blanks := gap[len(strings.TrimRight(gap, " "+string(rawPlus))):]
	isFirst := p.first == "" && gap == blanks
	onlySeparates := !isFirst && (len(gap) == 1 || p.escapesCommas)
	if p.escapesPlus || onlySeparates || !strings.ContainsRune(blanks, rawPlus) {
		return false
	}
	digits := bareDigits(phone)
	if !provider.IsMainlandMobile(digits) {
		return len(digits) > minInternational
	}
	writesBlanksOtherwise := strings.Contains(blanks, " ")
	return nanp.Fits(digits) && (isFirst || writesBlanksOtherwise || continuesAbroad(p.first, len(blanks) > 1))
}
