// Package nanp recognises the numbers of the North American Numbering Plan that look like mobile
// numbers in mainland China.
package nanp

// Fits reports whether a mainland mobile number is also valid in the North American
// Numbering Plan. It checks the plan's rules, because a list of area codes would become
// outdated. A new American number would then be mistaken for a Chinese one.
func Fits(digits string) bool {
	area, exchange := digits[1:4], digits[4:7]
	reserved := area[1] == '9' || area[1:] == "11" || area[:2] == "37" || area[:2] == "96"
	return !reserved && exchange[0] >= '2'
}
