package template

import (
	"regexp"
	"slices"
	"strings"

	"smppbridge/configs/i18n"
)

// attributes maps each attribute to its allowed characters and lengths. An attribute is the
// type of a template variable in Alibaba Cloud's SMS API (Dysmsapi). Alibaba Cloud documents
// the limits for one-time codes, times and phone numbers. The other limits were reported by
// users of the API.
var attributes = map[string]VarRule{
	"numberCaptcha":        {Digits, 4, 6},
	"characterWithNumber2": {Alnum, 4, 6},
	"verifyTime":           {Digits, 1, 2},
	"other_number2":        {Alnum, 1, 35},
	"tracking_number":      {trackingNumber, 8, 16},
	"link_param":           {Alnum, 1, 8},
	"phone_number2":        {nationalPhone, 5, 15},
	"money":                {Number, 1, 35},
	"time":                 {Time, 1, 35},
	"name":                 {Name, 2, 5},
	"user_nick":            {Any, 1, 20},
	"unit_name":            {unitName, 1, 20},
	"address":              {Any, 1, 30},
	"license_plate_number": {Any, 1, 10},
	"pick_up_code":         {pickUpCode, 4, 8},
	"email_address":        {emailAddress, 7, 30},
	"others":               {Any, 1, 35},
}

// AttributeRule returns Dysmsapi's rule for a variable attribute, such as 4 to 6 digits for
// "numberCaptcha". It returns false for an unknown attribute.
func AttributeRule(attribute string) (VarRule, bool) {
	r, ok := attributes[attribute]
	return r, ok
}

// ParseRule returns the rule for a variable in a policy file. The first argument names a [Kind]
// or an attribute. The values "name" and "time" could mean either, and always select the Kind.
//
// The arguments least and most limit the length. For an attribute, their defaults (1 and 35)
// are replaced with the attribute's own limits. Any other length must be within those limits.
func ParseRule(kind string, least, most int) (VarRule, error) {
	limits, ok := attributes[kind]
	if !ok || slices.Contains(kindNames[:generalKinds], kind) {
		k, err := ParseKind(kind)
		return VarRule{Kind: k, Min: least, Max: most}, err
	}
	r := limits
	if least != 0 && least != defaultMin {
		r.Min = least
	}
	if most != 0 && most != defaultMax {
		r.Max = most
	}
	if r.Min < limits.Min || r.Max > limits.Max || r.Min > r.Max {
		return r, i18n.Errorf("%s takes %d to %d characters: keep min and max within them, or use a general kind", kind, limits.Min, limits.Max)
	}
	return r, nil
}

// These are the formats of the kind "decimal". Only the first is sent.
var (
	plainAmount   = regexp.MustCompile(`^\d+(\.\d+)?$`)
	groupedAmount = regexp.MustCompile(`^[1-9]\d{0,2}(,\d{3})+(\.\d+)?$`)
	bareFraction  = regexp.MustCompile(`^\.\d+$`)
)

// hasForm reports whether values of this kind must have a specific format, such as an e-mail
// address.
func (k Kind) hasForm() bool {
	return k == nationalPhone || k == trackingNumber || k == emailAddress || k == decimal
}

// These are the results of formatProblem.
var (
	errPhoneForm    = i18n.Errorf("phone_number2 takes 5 to 13 digits, and hyphens")
	errTrackingForm = i18n.Errorf("a tracking_number with letters must begin with a letter")
	errAmountForm   = i18n.Errorf("is not an amount such as 1234.50 or 1,234.50")
	errEmailForm    = i18n.Errorf("is not an e-mail address")
)

// formatProblem explains why v does not have the format that the kind requires. It returns nil
// if the format is valid.
func (k Kind) formatProblem(v string) error {
	switch k {
	case nationalPhone:
		if digits := len(v) - strings.Count(v, "-"); digits < 5 || digits > 13 || strings.Trim(v, "0123456789-") != "" {
			return errPhoneForm
		}
	case trackingNumber:
		if strings.Trim(v, "0123456789") != "" && !isLetter(v[0]) {
			return errTrackingForm
		}
	case decimal:
		if !plainAmount.MatchString(v) {
			return errAmountForm
		}
	case emailAddress:
		if !isEmail(v) {
			return errEmailForm
		}
	}
	return nil
}
