package describe

import "strings"

var consoleTerms = strings.NewReplacer("biz_id ", "BizId ", "out_id ", "OutId ", "request_id ", "RequestId ")

// InConsoleTerms rewrites a result of [Step] with the terms of the web console. Step uses other
// terms, because scripts may compare its results in exports.
func InConsoleTerms(text string) string { return consoleTerms.Replace(text) }
