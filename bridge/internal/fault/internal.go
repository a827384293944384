package fault

import "errors"

// ErrInternal matches the Cause of an answer in which the provider has read the request, and reports
// one of its known internal errors. The fault may concern the whole route, or only one recipient.
var ErrInternal = errors.New("internal error of the provider")
