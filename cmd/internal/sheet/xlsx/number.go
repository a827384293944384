package xlsx

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
)

// round returns value × 10^shift with a number of decimals. Like Excel, it rounds the first 15
// decimal digits, and half up. So 1.005 becomes 1.01, although its binary value is lower.
func round(value float64, shift, decimals int) string {
	mantissa, power := scientific(value)
	exact, _ := new(big.Rat).SetString(mantissa + "e" + strconv.Itoa(power+shift))
	return exact.FloatString(decimals)
}

func scientific(value float64) (mantissa string, power int) {
	mantissa, exponent, _ := strings.Cut(strconv.FormatFloat(value, 'e', 14, 64), "e")
	power, _ = strconv.Atoi(exponent)
	return mantissa, power
}

// general displays a value in the format General, which has room for 11 characters.
func general(value float64) string {
	const width = 11
	trim := func(s string) string { return strings.TrimSuffix(strings.TrimRight(s, "0"), ".") }
	plain := strconv.FormatFloat(value, 'f', -1, 64)
	if value == math.Trunc(value) || len(plain) <= width {
		return plain
	}
	_, power := scientific(value)
	switch {
	case power >= width-2:
		return round(value, 0, 0)
	case power >= -4:
		return trim(round(value, 0, width-2-max(power, 0)))
	}
	if short := trim(round(value, 0, 12)); short != "0" && len(short) <= width {
		return short
	}
	return fmt.Sprintf("%sE%03d", trim(round(value, -power, 5)), power)
}

func (t token) isDigit() bool { return t.code == "0" || t.code == "#" || t.code == "?" }

// number displays a value that is not negative. isZero reports that only zeros are displayed.
func (s *section) number(value float64) (text string, isZero bool) {
	slash, exponent := s.index("/"), s.index("e+", "e-")
	switch {
	case s.index("general") >= 0:
		return s.fill("general", s.numerals.spell(general(value))), false
	case exponent >= 0 && value == math.Trunc(value):
		return general(value), false
	case exponent >= 0:
		_, power := scientific(value)
		whole, decimals := cutAtPoint(s.tokens[:exponent])
		step := max(1, countDigits(whole))
		if power -= (power%step + step) % step; len(round(value, -power, countDigits(decimals))) > len(round(math.Pow10(step-1), 0, countDigits(decimals))) {
			power += step // rounding has added a digit
		}
		sign := "+"
		if power < 0 {
			sign = "-"
		}
		text, _ = s.decimal(s.tokens[:exponent], value, -power)
		return text + "E" + sign + fillWhole(s.tokens[exponent+1:], strconv.Itoa(max(power, -power)), false), false
	case slash > 0 && slash < len(s.tokens)-1 && s.tokens[slash-1].code == "?":
		return s.fraction(value, slash), false
	}
	return s.decimal(s.tokens, value, 0)
}

func cutAtPoint(tokens []token) (whole, decimals []token) {
	if i := slices.IndexFunc(tokens, func(t token) bool { return t.code == "." }); i >= 0 {
		return tokens[:i], tokens[i:]
	}
	return tokens, nil
}

func countDigits(tokens []token) (n int) {
	for _, t := range tokens {
		if t.isDigit() {
			n++
		}
	}
	return n
}

// decimal displays value × 10^shift with tokens such as those of #,##0.00.
func (s *section) decimal(tokens []token, value float64, shift int) (text string, isZero bool) {
	tokens = slices.Clone(tokens)
	grouped, afterDigit := false, false
	for i, t := range tokens {
		switch {
		case t.code == "%":
			shift += 2
		case t.code == "," && afterDigit: // between digits it groups them, and after them it divides
			if tokens[i].text = ""; i+1 < len(tokens) && tokens[i+1].isDigit() {
				grouped = true
			} else {
				shift -= 3
			}
			continue
		}
		afterDigit = t.isDigit()
	}
	whole, decimals := cutAtPoint(tokens)
	digits, rest, _ := strings.Cut(round(value, shift, countDigits(decimals)), ".")
	digits, rest = strings.TrimLeft(digits, "0"), strings.TrimRight(rest, "0")
	isZero = digits == "" && rest == "" && countDigits(tokens) > 0
	var b strings.Builder
	b.WriteString(fillWhole(whole, digits, grouped))
	if countDigits(whole) == 0 && countDigits(decimals) > 0 {
		b.WriteString(digits)
	}
	for _, t := range decimals {
		switch {
		case !t.isDigit():
			b.WriteString(t.text)
		case rest != "":
			b.WriteByte(rest[0])
			rest = rest[1:]
		case t.code == "0":
			b.WriteByte('0')
		}
	}
	return s.numerals.replace(b.String()), isZero
}

// fillWhole puts digits into the placeholders from the right. The first one takes the surplus.
func fillWhole(tokens []token, digits string, grouped bool) string {
	var parts []string // from right to left
	first, written := slices.IndexFunc(tokens, token.isDigit), 0
	put := func(digit string) {
		if grouped && written > 0 && written%3 == 0 {
			digit += ","
		}
		parts, written = append(parts, digit), written+1
	}
	for i, t := range slices.Backward(tokens) {
		switch {
		case !t.isDigit():
			parts = append(parts, t.text)
		case digits != "":
			for more := true; more; more = i == first && digits != "" {
				put(digits[len(digits)-1:])
				digits = digits[:len(digits)-1]
			}
		case t.code == "0":
			put("0")
		}
	}
	slices.Reverse(parts)
	return strings.Join(parts, "")
}

// fraction displays a value in a format such as "# ?/?" or "?/8".
func (s *section) fraction(value float64, slash int) string {
	start, end, below := slash, slash+1, ""
	for start > 0 && s.tokens[start-1].isDigit() {
		start--
	}
	for ; end < len(s.tokens) && len(s.tokens[end].text) == 1 && strings.Contains("?#0123456789", s.tokens[end].text); end++ {
		below += s.tokens[end].text
	}
	distance := func(d float64) float64 { return math.Abs(value - math.Round(value*d)/d) }
	denominator := 1.0
	if fixed, err := strconv.Atoi(below); err == nil && fixed > 0 {
		denominator = float64(fixed)
	} else {
		for d, limit := 2.0, math.Pow10(min(len(below), 3)); d < limit; d++ {
			if distance(d) < distance(denominator)-1e-12 {
				denominator = d
			}
		}
	}
	numerator, whole := math.Round(value*denominator), ""
	before, after := s.tokens[:start], fillWhole(s.tokens[end:], "", false)
	if countDigits(before) > 0 {
		whole, numerator = strconv.FormatFloat(math.Floor(numerator/denominator), 'f', 0, 64), math.Mod(numerator, denominator)
		if numerator == 0 {
			return strings.TrimSpace(fillWhole(before, whole, false)) + after
		}
	}
	return strings.TrimLeft(fillWhole(before, strings.TrimLeft(whole, "0"), false), " ") + fmt.Sprintf("%.0f/%.0f", numerator, denominator) + after
}

// numerals are Chinese digits and the words for 10, 100 and 1,000. Nil stands for ASCII digits.
type numerals struct{ digits, units []rune }

var chineseNumerals = map[string]*numerals{
	"dbnum1": {[]rune("〇一二三四五六七八九"), []rune("十百千")},
	"dbnum2": {[]rune("零壹贰叁肆伍陆柒捌玖"), []rune("拾佰仟")},
}

// replace converts a text digit by digit.
func (n *numerals) replace(s string) string {
	if n == nil {
		return s
	}
	return strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' {
			return n.digits[r-'0']
		}
		return r
	}, s)
}

// spell writes the whole part of a number with its units, as in 壹仟零伍.
func (n *numerals) spell(number string) string {
	whole, _, _ := strings.Cut(number, ".")
	if n == nil || whole == "0" || len(whole) > 16 || strings.Contains(number, "E") {
		return n.replace(number)
	}
	var out []rune
	gap, inGroup := false, false
	for i, digit := range whole {
		place := len(whole) - 1 - i
		if digit != '0' {
			if gap {
				out = append(out, '0')
			}
			if out, inGroup = append(out, digit), true; place%4 > 0 {
				out = append(out, n.units[place%4-1])
			}
		}
		if gap = digit == '0'; place%4 == 0 && place > 0 && inGroup {
			out, gap, inGroup = append(out, []rune("万亿兆")[place/4-1]), false, false
		}
	}
	return n.replace(string(out) + number[len(whole):])
}
