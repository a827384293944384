package field

import (
	"iter"
	"regexp"
	"strings"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/configs/textfile"
)

// Many callers do not escape the "+" before a country code, although it means a blank in a form.
// The number "+13105550123" in Los Angeles then looks like a mobile number in mainland China.

// rawPlus stands for an unescaped "+". It is white space, and no part of a character in GBK or Big5.
const rawPlus = '\v'

// bracketedCode matches a country code such as "(+1)" with an unescaped "+", which is no blank there.
var bracketedCode = regexp.MustCompile(`[(（]\v(` + policy.CountryCodePattern + `)[)）]`)

// MaxPhones limits how many numbers of a list are read. A list that is too long to send counts as a
// refusal for each of them. The largest body holds fewer mainland numbers.
const MaxPhones = 6000

// withExtensions matches a list in which each number is followed by a dialling pause and an extension.
var withExtensions = regexp.MustCompile(`^\D*[^,]+,\D*\d{3,4}\D*(,[^,]+,\D*\d{3,4}\D*)*$`)

// NoExtensions is the reason for refusing such a list.
const NoExtensions = "an SMS cannot reach an extension, such as that of a privacy number"

// HasExtensions reports whether the commas of a list are dialling pauses, as in "13800138000,,4821#".
// If they separated numbers, the SMS would go to a number that many people share.
func HasExtensions(list string) bool {
	return strings.Contains(list, ",") && withExtensions.MatchString(textfile.Fold(list))
}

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
// they are. The result is still in the caller's charset, which decode converts to UTF-8.
func (v Value) RestorePlus(limit int, decode func(string) string) string {
	if v.Format != URLEncoded {
		return v.Text
	}
	clean := func(phone string) string { return policy.CleanAddress(trimLeadingBlanks(decode(phone))) }
	phones := strings.SplitN(v.urlencoded, ",", limit+1)
	for i, raw := range phones {
		phone, _ := unescape(raw, ' ')
		number := trimLeadingBlanks(phone)
		phones[i] = number
		withPluses, _ := unescape(raw, '+')
		hasPlus := strings.HasPrefix(clean(withPluses), "+")
		cleaned := strings.TrimLeft(clean(number), " ")
		if !hasPlus || cleaned == "" || cleaned[0] == '+' {
			continue
		}
		doubtful := i > 0 && provider.IsMainlandMobile(bareDigits(cleaned))
		if !doubtful || continuesAbroad(phones[0], strings.HasPrefix(phone, "  ")) {
			phones[i] = "+" + number
		}
	}
	return strings.Join(phones, ",")
}

// isInvisible reports whether cleaning removes r from a number. Such a character must not hide an unescaped "+".
func isInvisible(r rune) bool { return textfile.Fold(string(r)) == "" }

func trimLeadingBlanks(phone string) string {
	return strings.TrimLeftFunc(phone, func(r rune) bool { return r == ' ' || isInvisible(r) })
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
	visible := strings.Join(strings.FieldsFunc(list, isInvisible), "")
	visible = bracketedCode.ReplaceAllString(visible, "(+$1)")
	numbers := splitWithGaps(visible, separators)
	return func(yield func(string) bool) {
		p := newPlusRule(v.urlencoded, numbers)
		for gap, phone := range numbers {
			if p.needsPlus(gap, phone) {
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

// splitWithGaps yields each cleaned number of a list after its gap, the text between it and the previous number.
func splitWithGaps(list, separators string) iter.Seq2[string, string] {
	isSeparator := func(r rune) bool { return strings.ContainsRune(separators, r) }
	return func(yield func(gap, phone string) bool) {
		rest := list
		for piece := range strings.FieldsFuncSeq(list, isSeparator) {
			phone := strings.TrimSpace(piece)
			if phone == "" {
				continue
			}
			var gap string
			gap, rest, _ = strings.Cut(rest, phone)
			if !yield(gap, policy.CleanAddress(strings.ReplaceAll(phone, string(rawPlus), " "))) {
				return
			}
		}
	}
}

// finalBlanks returns the blanks and unescaped pluses at the end of a gap.
func finalBlanks(gap string) string { return gap[len(strings.TrimRight(gap, " "+string(rawPlus))):] }

// A plusRule holds what a list shows about its caller. In these examples, A and B fit both the
// mainland and North America, N fits only North America, and H is in Hong Kong:
//
//	list        numbers    because
//	+A          +A         nothing shows that the plus is a blank
//	+A,+B       +A +B      the list begins with "+1"
//	A,+B        A B        the plus can be the blank of ", "
//	A%20+B      A +B       the caller writes a blank as %20
//	+A++B       +A +B      one plus separates, and the other one is a plus
//	+A+B        A B        a plus separates, so the caller writes a blank that way
//	+A%2C+B     A B        a caller that escapes a comma would escape a plus
//	+A,%2BB     A +B       the caller escapes a plus
//	+A+N        +A +N      the list has North American numbers
//	+H+B        +H B       H cannot be on the mainland
type plusRule struct {
	beginsWithPlus bool
	escapesCommas  bool
	escapesPlus    bool
	// startsWithBlank is true if the later numbers show that a "+" before the first one is a blank.
	startsWithBlank bool
	first           string // the first number, once it is read
}

func newPlusRule(urlencoded string, numbers iter.Seq2[string, string]) *plusRule {
	p := &plusRule{
		beginsWithPlus: strings.HasPrefix(urlencoded, "+"),
		escapesCommas:  strings.Contains(strings.ToUpper(urlencoded), "%2C"),
		escapesPlus:    strings.Contains(strings.ToUpper(urlencoded), "%2B"),
	}
	var count int
	var plusSeparates, plusFollowsBlank, hasAmerican bool
	for gap, phone := range numbers {
		if count++; count > 1 {
			blanks := finalBlanks(gap)
			plusSeparates = plusSeparates || gap == string(rawPlus)
			plusFollowsBlank = plusFollowsBlank || len(blanks) > 1 && blanks[len(blanks)-1] == rawPlus
			hasAmerican = hasAmerican || isOnlyAmerican(bareDigits(phone))
		}
	}
	p.startsWithBlank = count > 1 && (plusSeparates || p.escapesCommas) && !plusFollowsBlank && !hasAmerican
	return p
}

// isOnlyAmerican reports whether a number has North America's country code, and cannot be on the mainland.
func isOnlyAmerican(digits string) bool {
	return len(digits) == 11 && strings.HasPrefix(digits, "12") && policy.FitsNANP(digits)
}

// needsPlus reports whether a number has lost its "+".
func (p *plusRule) needsPlus(gap, phone string) bool {
	if len(phone) < minInternational || phone[0] <= '0' {
		return false
	}
	// Without the "+", the account's country code could be put before a number that has one.
	if p.beginsWithPlus && !provider.IsMainlandMobile(phone) {
		return true
	}
	blanks := finalBlanks(gap)
	isFirst := p.first == "" && gap == blanks
	onlySeparates := !isFirst && (len(gap) == 1 || p.escapesCommas)
	if p.escapesPlus || onlySeparates || !strings.ContainsRune(blanks, rawPlus) {
		return false
	}
	digits := bareDigits(phone)
	switch {
	case !provider.IsMainlandMobile(digits):
		return len(digits) > minInternational
	case !policy.FitsNANP(digits):
		return false
	case isFirst:
		return !p.startsWithBlank
	}
	writesBlanksOtherwise := strings.Contains(blanks, " ")
	return writesBlanksOtherwise || continuesAbroad(p.first, len(blanks) > 1)
}
