package smpptrace

// maxDigits leaves room for the 15 digits of a phone number (E.164) and a prefix.
const maxDigits = 24

// A number is a phone number in canonical form. The zero value is not a valid number.
type number struct {
	digits [maxDigits]byte
	n      int
}

// numberOf returns the canonical form of an address. It removes separators, "+", leading zeros,
// and the country code of a mobile number in mainland China. It returns the zero value if any
// other non-digit remains.
func numberOf(addr []byte) (d number) {
	for _, c := range addr {
		switch {
		case c == '0' && d.n == 0: // Skip leading zeros, which are dialling prefixes.
		case c >= '0' && c <= '9':
			if d.n == maxDigits {
				return number{}
			}
			d.digits[d.n] = c
			d.n++
		case c == '+' || c == ' ' || c == '-' || c == '.' || c == '(' || c == ')':
		default:
			return number{}
		}
	}
	if d.n == 13 && d.digits[0] == '8' && d.digits[1] == '6' && isMainlandMobile(d.digits[2:13]) {
		copy(d.digits[:], d.digits[2:13])
		d.n = 11
	}
	return d
}

// isMainlandMobile reports whether the number has 11 digits and begins with 13 to 19.
func isMainlandMobile(digits []byte) bool {
	return len(digits) == 11 && digits[0] == '1' && digits[1] >= '3'
}

// These limits apply when only one of two compared numbers has a country code.
const (
	minNationalDigits = 7 // minimum digits of the national number
	maxCountryDigits  = 3 // maximum digits of the country code
)

// same reports whether d and o are the same phone number. One of them may lack the country
// code. Mobile numbers of mainland China must match exactly, because numberOf has already
// removed their country code.
func (d *number) same(o *number) bool {
	long, short := d, o
	if long.n < short.n {
		long, short = short, long
	}
	more := long.n - short.n
	if string(long.digits[more:long.n]) != string(short.digits[:short.n]) {
		return false
	}
	if more == 0 {
		return short.n > 0
	}
	return short.n >= minNationalDigits && more <= maxCountryDigits &&
		!isMainlandMobile(long.digits[:long.n]) && !isMainlandMobile(short.digits[:short.n])
}

// maskAddress overwrites all but the first three and the last four octets of an address. It
// overwrites a short address completely.
func maskAddress(addr []byte) {
	if len(addr) >= 10 {
		addr = addr[3 : len(addr)-4]
	}
	fill(addr, '*')
}

// masked returns a masked copy of an address, for logs and Status.
func masked(addr string) string {
	if addr == "" {
		return ""
	}
	b := []byte(addr)
	maskAddress(b)
	return string(b)
}

func fill(b []byte, c byte) {
	for i := range b {
		b[i] = c
	}
}
