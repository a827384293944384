package fault

import "errors"

// ErrStays matches the Cause of a refusal that no other route may bypass, whatever its err. For
// example, a part of the text was sent, or the operator has made the code permanent.
var ErrStays = errors.New("the message takes no other route")

// MayConcernRoute reports whether a rejection with this err can be the route's fault: it is for the
// template, the signature, the parameters, the sender or an unknown reason. The other rejections
// protect the recipient, or any route would repeat them.
func MayConcernRoute(err string) bool {
	switch err {
	case "031", "032", "036", "053", "199":
		return true
	}
	return false
}
