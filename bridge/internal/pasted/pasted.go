// Package pasted cleans phone numbers that people have typed or pasted into a client's records.
package pasted

import (
	"regexp"

	"smppbridge/configs/textfile"
)

// CountryCode is the regular expression for the digits of a country code. No code begins with 0, and
// only North America's begins with 1, so the prefix of a mainland mobile number does not match.
const CountryCode = `(?:1|[2-9]\d{0,2})`

// bracketedCode matches a leading country code such as "(+86)". Without the "+", the brackets are
// ordinary separators.
var bracketedCode = regexp.MustCompile(`^ *\( *(\+` + CountryCode + `) *\)`)

// Clean removes invisible characters and the brackets around a leading country code, and converts
// full-width characters to ASCII. It keeps separators, because receipts repeat the address.
func Clean(addr string) string {
	addr = textfile.Fold(addr)
	if code := bracketedCode.FindStringSubmatch(addr); code != nil {
		return code[1] + addr[len(code[0]):]
	}
	return addr
}
