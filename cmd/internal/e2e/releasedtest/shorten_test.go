package releasedtest

import "strings"

const (
	firstWithShorten = 8 // a cluster version
	firstWithKeep    = 9

	jobWithSymbol = "主库→备库"
	failedEnding  = "未执行成功。"
)

var shortenAccounts = []account{
	{name: "jobs", protocol: smpp34, since: firstWithShorten, cases: jobReports},
	{name: "fallback", protocol: smpp34, since: firstWithShorten, keys: fallback, cases: jobReports},
	{name: "keeps", protocol: smpp34, since: firstWithKeep, keys: "keep_unmatched: true", cases: jobReports},
}

// jobReports sends values that fit, and others, with the words of each template and of none.
func jobReports(g *traffic) {
	for _, job := range []string{"备份", jobWithSymbol, strings.Repeat("订单中心主库", 7), "主机10.0.0.7备份", "机房≥30℃"} {
		for _, ending := range []string{"执行成功。", "延迟执行成功。", failedEnding, "已取消。"} {
			for _, form := range []string{whole, udh8} {
				c := g.add("任务" + job + ending)
				c.ending, c.form = ending, form
			}
		}
	}
}
