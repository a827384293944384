package template

import "fmt"

// A Reason says why an SMS text or a set of variable values was refused. There are only a few
// reasons, so the result of String is suitable as a metric label.
type Reason uint8

// These are the possible values of Reason.
const (
	// NoTemplate means that the text does not match the fixed parts of any template.
	NoTemplate Reason = iota
	// VariableRefused means that the fixed parts of a template match, but a value has the wrong
	// kind or length.
	VariableRefused
	// BadCharacter means that the provider's API would reject a variable's value. For example,
	// the value contains the brackets 【】, an emoji, a URL or an IP address. The fixed parts
	// of the template do match.
	BadCharacter
	// NoSignature means that neither the text nor the caller provides an SMS signature (a
	// sender name in 【】).
	NoSignature
	// UnknownSignature means that the [Set] does not list the signature. This also applies to
	// the caller's default signature.
	UnknownSignature
	// SignatureNotAllowed means that the signature is known, but the ESME account may not use
	// it.
	SignatureNotAllowed
	// UnknownTemplate means that the caller gave a template code that is not in the Set.
	UnknownTemplate
	// MissingVariable means that the caller gave no value for one of the template's variables.
	MissingVariable
	// UnknownVariable means that the caller gave a value for a variable that the template does
	// not have.
	UnknownVariable
	// FallbackRefused means that an unmatched text looks like a promotion or a one-time code.
	// Other unmatched texts can be sent with the account's fallback template, but these two
	// kinds cannot.
	FallbackRefused

	reasons // number of reasons
)

var reasonNames = [reasons]string{
	"no_template", "variable_refused", "bad_character", "no_signature", "unknown_signature",
	"signature_not_allowed", "unknown_template", "missing_variable", "unknown_variable", "fallback_refused",
}

// String returns the reason in the form of a metric's label.
func (r Reason) String() string {
	if r < reasons {
		return reasonNames[r]
	}
	return "other"
}

// Reasons returns all reasons, so that a metric can be initialized to 0 for each label.
func Reasons() []Reason {
	all := make([]Reason, reasons)
	for i := range all {
		all[i] = Reason(i)
	}
	return all
}

// A NoMatch is the error that says why a text or a set of values was refused. It contains no
// part of the text, so it may be logged.
type NoMatch struct {
	Reason Reason
	// Code identifies a template. For VariableRefused and BadCharacter, it is the most specific
	// template whose fixed parts match. For MissingVariable and UnknownVariable, it is the
	// template that the caller gave.
	Code string
	// Variable names the variable whose value was refused or is missing. The field is empty for
	// UnknownVariable. An unknown name comes from the client and could contain private data.
	Variable string
	// Empty is true if the refused value is empty or blank.
	Empty bool
	// Signature is the Set's name that the account may not use. It is set only for SignatureNotAllowed.
	Signature string
}

// Error returns the reason, with the template and the variable if they are known.
func (e *NoMatch) Error() string {
	switch {
	case e.Variable != "":
		return fmt.Sprintf("%s: template %s, variable %s", e.Reason, e.Code, e.Variable)
	case e.Code != "":
		return fmt.Sprintf("%s: template %s", e.Reason, e.Code)
	}
	return e.Reason.String()
}
