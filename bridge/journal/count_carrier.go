package journal

import (
	"fmt"
	"strings"
)

// carrierPrefixes lists the phone number prefixes of the carriers in mainland China. The first
// match applies.
var carrierPrefixes = [...]struct {
	carrier  string
	digits   int
	prefixes string
}{
	{"telecom", 4, "1349 1700 1701 1702"},
	{"mobile", 4, "1703 1705 1706"},
	{"mobile", 3, "134 135 136 137 138 139 147 148 150 151 152 157 158 159 165 172 178 182 183 184 187 188 195 197 198"},
	{"unicom", 3, "130 131 132 145 146 155 156 166 167 170 171 175 176 185 186 196"},
	{"telecom", 3, "133 149 153 162 173 177 180 181 189 190 191 193 199"},
	{"broadnet", 3, "192"},
}

// Carrier identifies a phone number's carrier in mainland China by the number's prefix. The
// names are Alibaba Cloud's operator codes, plus "broadnet" for China Broadnet. A virtual
// operator's number gives the carrier that owns the network. A ported number gives its original
// carrier. The result is "other" for a foreign number, an unknown prefix, or a number that was
// erased for privacy.
func Carrier(phone, class string) string {
	if len(phone) != 11 || class == "international" {
		return "other"
	}
	for _, c := range carrierPrefixes {
		if strings.Contains(c.prefixes, phone[:c.digits]) {
			return c.carrier
		}
	}
	return "other"
}

// carrierSQL returns an SQL expression with the same result as Carrier.
func carrierSQL() string {
	sql := "CASE WHEN length(phone) <> 11 OR class = 'international' THEN 'other'"
	for _, c := range carrierPrefixes {
		sql += fmt.Sprintf(" WHEN instr('%s', substr(phone, 1, %d)) THEN '%s'", c.prefixes, c.digits, c.carrier)
	}
	return sql + " ELSE 'other' END"
}
