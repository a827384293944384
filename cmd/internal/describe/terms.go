package describe

import "strings"

var consoleTerms = strings.NewReplacer(
	"provider refused", "provider rejected", "carrier refused", "carrier rejected", "does not fit", "does not match",
	"the number ", "the phone number ", "this number", "this phone number", "Alibaba Cloud account", "cloud account",
	"biz_id ", "BizId ", "out_id ", "OutId ", "request_id ", "RequestId ",
)

// InConsoleTerms rewrites a result of [Reason] or [Step] with the terms of the web console. Those
// functions use other terms, because scripts may compare their results in exports.
func InConsoleTerms(text string) string { return consoleTerms.Replace(text) }
