package fault

import "errors"

// ErrStays matches the Cause of a refusal that no other route may bypass, whatever its err. For
// example, a part of the text was sent, or the operator has made the code permanent.
var ErrStays = errors.New("the message takes no other route")
