package problems

import (
	"slices"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

// These alert rules do not use metrics. The code in state.go evaluates them.
var (
	nodeDown = &rule{
		name: "NodeDown", kind: adminapi.KindNode, serious: true, wait: time.Minute,
		en: "Node {object} does not answer",
		zh: "节点 {object} 无响应",
	}
	noLeader = &rule{
		name: "NoLeader", kind: adminapi.KindCluster, serious: true, wait: 30 * time.Second,
		en: "This node reaches no leader, so it accepts and sends nothing",
		zh: "本节点联系不到主节点，无法受理或发送短信",
	}
	nodeBehind = &rule{
		name: "NodeBehind", kind: adminapi.KindNode, wait: 5 * time.Minute,
		limit: 10000,
		en:    "Node {object} is {count} log entries behind",
		zh:    "节点 {object} 有 {count} 条日志待同步",
	}
	receiptsWait = &rule{
		name: "ReceiptsWait", kind: adminapi.KindAccount, wait: 10 * time.Minute,
		limit: 6 * 3600,
		en:    "{object} does not collect its receipts: the oldest has waited {hours} hours",
		zh:    "{object} 未接收回执：最久已等待 {hours} 小时",
	}
	pauseRules = []*rule{{
		name: "Braked", kind: adminapi.KindAccount, wait: time.Hour,
		en: "Account {object} is paused",
		zh: "账号 {object} 已暂停",
	}, {
		name: "Braked", kind: adminapi.KindTemplate, wait: time.Hour,
		en: "Template {object} is paused",
		zh: "模板 {object} 已暂停",
	}, {
		name: "Braked", kind: adminapi.KindRoute, wait: time.Hour,
		en: "Route {object} is paused",
		zh: "通道 {object} 已暂停",
	}, {
		name: "Braked", kind: adminapi.KindCluster, wait: time.Hour,
		en: "All sending is paused",
		zh: "所有发送已暂停",
	}}
)

// These rules raise no problem. Each shows that the cause of a problem is over; see rule.over.
var (
	accountAccepted = &rule{
		name: "AccountAccepted", kind: adminapi.KindRoute,
		value: gauge("bridge_route_refused"), test: below, limit: 1,
	}
	routeSends = &rule{
		name: "RouteSends", kind: adminapi.KindRoute,
		value: gauge("bridge_route_circuit", with("state", "closed")),
		base:  increase("bridge_outcomes_total", 5, with("outcome", "accepted")), test: aboveWithBase,
	}
	templateDelivers = &rule{
		name: "TemplateDelivers", kind: adminapi.KindTemplate,
		value: increase("bridge_template_results_total", 5, with("error", "000")),
	}
	proofRules   = []*rule{accountAccepted, routeSends, templateDelivers}
	sampledRules = slices.Concat(metricRules, proofRules)
)

// metricRules are evaluated on the metrics of all cluster members. Rules with the same name are
// alternative conditions of one alert. The alert shows the text of the first rule that matches.
var metricRules = slices.Concat(accountCauses, connectionCauses, memberRules, []*rule{{
	name: "DiskFull", kind: adminapi.KindNode, serious: true, keep: 10 * time.Minute,
	value: gauge("cluster_disk_free_bytes"), test: below, limit: 256 << 20,
	en: "The disk of node {object} is full",
	zh: "节点 {object} 的磁盘已满",
}, {
	name: "DiskNearlyFull", kind: adminapi.KindNode, serious: true, wait: 5 * time.Minute,
	value: gauge("cluster_disk_free_bytes"), test: below, limit: 5 << 30, cause: "DiskFull",
	en: "The disk of node {object} has only {MiB} MiB left",
	zh: "节点 {object} 的磁盘仅剩 {MiB} MiB",
}, {
	name: "DiskSlow", kind: adminapi.KindNode, wait: 30 * time.Second,
	value: gauge("cluster_sync_seconds"), limit: 0.1,
	en: "The disk of node {object} is slow: a sync takes {ms} ms",
	zh: "节点 {object} 的磁盘过慢：每次落盘需要 {ms} 毫秒",
}, {
	name: "LeaderTooSlow", kind: adminapi.KindNode, serious: true,
	value: increase("bridge_late_rounds_total", 5), limit: 1,
	en: "Node {object} accepts messages but cannot send them, because a disk or the network between the nodes is too slow",
	zh: "节点 {object} 能受理短信，但无法发送：磁盘或节点之间的网络过慢",
}, {
	name: "OutOfTouch", kind: adminapi.KindNode, serious: true, wait: 30 * time.Second,
	value: gauge("cluster_in_touch"), test: below, limit: 1,
	en: "Node {object} has no contact with a leader",
	zh: "节点 {object} 与主节点失去联系",
}, {
	name: "ClockWrong", kind: adminapi.KindNode, wait: 2 * time.Minute,
	value: gauge("cluster_clock_wrong"),
	en:    "The clock of node {object} is wrong",
	zh:    "节点 {object} 的时钟有误",
}, {
	name: "StatesDiffer", kind: adminapi.KindCluster, serious: true,
	value: gauge("cluster_diverged_members"),
	en:    "The stored data of a node differs from the majority",
	zh:    "有节点的数据与多数节点不一致",
}, {
	name: "StatesDiffer", variant: "undecided", kind: adminapi.KindCluster, serious: true,
	value: increase("cluster_undecided_total", 60),
	en:    "The stored data of the nodes differs, and no majority agrees",
	zh:    "各节点的数据不一致，且无法形成多数",
}, {
	name: "PolicyFileBlocked", kind: adminapi.KindNode, wait: 15 * time.Minute,
	value: gauge("policy_file_blocked"),
	en:    "Node {object} cannot apply its policy file",
	zh:    "节点 {object} 无法应用其策略文件",
}, {
	name: "PolicyTrialUndone", kind: adminapi.KindCluster,
	value: gauge("policy_trial_undone"),
	en:    "A policy change failed its trial and was undone",
	zh:    "策略变更未通过试用，已自动撤回",
}, {
	name: "NodeDrained", kind: adminapi.KindNode, wait: 30 * time.Minute,
	value: gauge("drained"),
	en:    "Node {object} is drained and serves no clients",
	zh:    "节点 {object} 已排空，不再为客户端提供服务",
}, {
	name: "AdminOpen", kind: adminapi.KindNode,
	value: gauge("admin_open"),
	en:    "There are no users, so other hosts can administer node {object} without a login; see smppctl user add",
	zh:    "尚未创建用户，其他主机无需登录即可管理节点 {object}，请运行 smppctl user add",
}, {
	name: "LogDiskNearlyFull", kind: adminapi.KindNode, wait: 5 * time.Minute,
	value: gauge("messagelog_disk_free_bytes"), test: below, limit: 256 << 20, cause: "DiskFull",
	en: "The disk for the message log of node {object} has only {MiB} MiB left",
	zh: "节点 {object} 存放短信日志的磁盘仅剩 {MiB} MiB",
}, {
	name: "LogBroken", kind: adminapi.KindNode, wait: 5 * time.Minute,
	value: gauge("log_broken"),
	en:    "Node {object} cannot write its log",
	zh:    "节点 {object} 无法写入日志",
}, {
	name: "NotifyFails", kind: adminapi.KindNode, wait: 2 * time.Minute,
	value: gauge("notify_failing"),
	en:    "Node {object} cannot post to the chat group",
	zh:    "节点 {object} 无法向群机器人发送通知",
}, {
	name: "SubmitsRefused", kind: adminapi.KindCluster, serious: true, wait: 5 * time.Minute,
	value: increase("bridge_submits_total", 5, with("status", "ESME_RSYSERR|ESME_RMSGQFUL")),
	base:  increase("bridge_submits_total", 5), test: shareAbove, limit: 0.01,
	en: "{percent}% of submits are refused because the bridge is full or cannot store them",
	zh: "{percent}% 的提交因队列已满或无法保存而被拒绝",
}, {
	name: "TextsUnmatched", kind: adminapi.KindAccount, wait: 15 * time.Minute,
	value: increase("bridge_unmatched_total", 15),
	base:  increase("bridge_submits_total", 15), test: shareAbove, limit: 0.05,
	en: "{object}: {percent}% of the submits match no template, or have wrong values for it",
	zh: "{object}：{percent}% 的短信没有匹配的模板，或变量取值有误",
}, {
	name: "AccountThrottled", kind: adminapi.KindAccount, wait: 15 * time.Minute,
	value: increase("bridge_submits_total", 15, with("status", "ESME_RTHROTTLED")),
	base:  increase("bridge_submits_total", 15), test: shareAbove, limit: 0.5,
	en: "{object}: {percent}% of the submits are throttled",
	zh: "{object}：{percent}% 的提交被限流",
}, {
	name: "PasswordGuessing", kind: adminapi.KindCluster, wait: 2 * time.Minute,
	value: gauge("bridge_lockouts", with("by", "account")),
	en:    "The password of an account is being guessed from many addresses",
	zh:    "有多个地址正在猜测某个账号的密码",
}, {
	name: "MessagesWait", kind: adminapi.KindCluster, serious: true, wait: 2 * time.Minute,
	value: gauge("bridge_queue_oldest_seconds"), limit: 60,
	en: "Messages wait to be sent: the oldest has waited {minutes} min",
	zh: "短信等待发送：最久已等待 {minutes} 分钟",
}, {
	name: "MessagesFail", kind: adminapi.KindAccount, serious: true, wait: 2 * time.Minute,
	value: increase("bridge_results_total", 5, with("state", "failed"), without("error", "031|032")),
	base:  increase("bridge_results_total", 5, without("state", "cancelled")), test: shareAbove, limit: 0.05, atLeast: 3,
	en: "{object}: {percent}% of the messages fail, not counting cancelled ones",
	zh: "{object}：{percent}% 的短信失败（不含已撤销的）",
}, {
	name: "ResultsUnknown", kind: adminapi.KindAccount, wait: 15 * time.Minute,
	value: increase("bridge_results_total", 5, with("state", "unknown")),
	base:  increase("bridge_results_total", 5), test: shareAbove, limit: 0.05, atLeast: 3,
	en: "{object}: {percent}% of the messages have an unknown result",
	zh: "{object}：{percent}% 的短信结果未知",
}, {
	name: "RouteFails", kind: adminapi.KindRoute, serious: true, wait: time.Minute, keep: 10 * time.Minute,
	value: increase("bridge_outcomes_total", 5, with("outcome", "retry|uncertain")),
	base:  increase("bridge_outcomes_total", 5), test: shareAbove, limit: 0.5,
	cause: "RouteStopped", explained: true, over: routeSends,
	en: "Route {object}: {percent}% of the calls fail",
	zh: "通道 {object}：{percent}% 的调用失败",
}, {
	name: "RouteFails", variant: "circuit", kind: adminapi.KindRoute, serious: true, wait: time.Minute, keep: 10 * time.Minute,
	value: gauge("bridge_route_circuit", without("state", "closed")), cause: "RouteStopped", over: routeSends,
	base: increase("bridge_outcomes_total", 5, with("outcome", "retry|uncertain")), test: aboveWithBase,
	en: "Route {object} was taken out of use after errors",
	zh: "通道 {object} 因出错被熔断",
}, {
	name: "ApiThrottles", kind: adminapi.KindRoute, wait: 5 * time.Minute,
	value: increase("aliyun_calls_total", 5, with("code", "Throttling.*")),
	base:  increase("aliyun_calls_total", 5), test: shareAbove, limit: 0.05,
	en: "Route {object}: {percent}% of the calls are throttled",
	zh: "通道 {object}：{percent}% 的调用被限流",
}, {
	name: "ApiThrottles", variant: "tencent", kind: adminapi.KindRoute, wait: 5 * time.Minute,
	value: increase("tencent_calls_total", 5, with("class", "throttled")),
	base:  increase("tencent_calls_total", 5), test: shareAbove, limit: 0.05,
	en: "Route {object}: {percent}% of the calls are throttled",
	zh: "通道 {object}：{percent}% 的调用被限流",
}, {
	name: "CallsRejected", kind: adminapi.KindRoute, wait: 15 * time.Minute,
	value: increase("bridge_outcomes_total", 5, with("outcome", "rejected")),
	base:  increase("bridge_outcomes_total", 5), test: shareAbove, limit: 0.1,
	en: "Route {object}: {percent}% of the calls are rejected",
	zh: "通道 {object}：{percent}% 的调用被拒绝",
}, {
	name: "UpstreamUnbound", kind: adminapi.KindRoute, serious: true, wait: time.Minute,
	value: gauge("upstream_bound"), test: below, limit: 1,
	en: "Route {object} has no session with its message centre",
	zh: "通道 {object} 未连接到短信中心",
}, {
	name: "UncertainMessages", kind: adminapi.KindCluster, wait: 10 * time.Minute,
	value: gauge("bridge_uncertain_messages"), limit: 100,
	en: "It is unknown whether {count} messages were sent",
	zh: "{count} 条短信待核实，可能已发出",
}, {
	name: "OutIdsMissing", kind: adminapi.KindCluster,
	value: increase("bridge_out_id_missing_total", 60),
	en:    "Alibaba Cloud lists SMS without their OutIds, so uncertain messages ended as UNKNOWN: {count} in the last hour",
	zh:    "阿里云的发送记录缺少 OutId，无法确认短信是否已发出：最近 1 小时有 {count} 条以“结果未知”结束，未重发",
}, {
	name: "NoReports", kind: adminapi.KindCluster, serious: true, wait: 5 * time.Minute,
	value: increase("bridge_outcomes_total", 15, with("outcome", "accepted")),
	base:  increase("bridge_reports_total", 15), test: aboveWithoutBase, limit: 0.1 * 15 * 60,
	en: "Messages are sent, but no delivery report comes back",
	zh: "短信已发出，但没有收到任何状态报告",
}, {
	name: "QueueFails", kind: adminapi.KindCluster, serious: true, wait: 10 * time.Minute,
	value: gauge("aliyun_queue_failing"),
	en:    "A message queue of Alibaba Cloud cannot be read",
	zh:    "无法读取阿里云的消息队列",
}, {
	name: "ReceiptsRefused", kind: adminapi.KindCluster, wait: 15 * time.Minute,
	value: increase("bridge_receipts_total", 15, with("result", "refused|expired")),
	base:  increase("bridge_receipts_total", 15), test: shareAbove, limit: 0.05,
	en: "{percent}% of the receipts are refused or expire",
	zh: "{percent}% 的回执被拒收或已过期",
}, {
	name: "WebhookKeyMissing", kind: adminapi.KindAccount, wait: 2 * time.Minute,
	value: gauge("webhook_key_missing"),
	en:    "{object} has no key to sign its webhook events",
	zh:    "{object} 没有用于签署 webhook 事件的密钥",
}, {
	name: "NumbersAmbiguous", kind: adminapi.KindAccount, serious: true,
	value: gauge("bridge_ton_ambiguous"),
	en:    "{object} needs the setting ton_1: its numbers may be Chinese or North American",
	zh:    "{object} 需要设置 ton_1：无法区分中国号码与北美号码",
}, {
	name: "CapReached", kind: adminapi.KindCluster, serious: true,
	value: increase("bridge_caps_refused_total", 5),
	en:    "A cap of the policy refuses messages: {count} in 5 minutes",
	zh:    "已达到策略中的上限：5 分钟内拒绝了 {count} 条短信",
}, {
	name: "Pumping", kind: adminapi.KindAccount, serious: true, keep: 5 * time.Minute,
	value: gauge("pumping_suspected"),
	en:    "{object}: unusual traffic to a phone number prefix suggests SMS pumping",
	zh:    "{object}：发往某号段的短信量异常，疑似短信盗刷",
}, {
	name: "BudgetSpent", kind: adminapi.KindAccount, serious: true,
	value: gauge("bridge_budget_used_ratio"), test: reaches, limit: 1,
	en: "{object} has spent its budget",
	zh: "{object} 的预算已用完",
}, {
	name: "BudgetNearlySpent", kind: adminapi.KindAccount,
	value: gauge("bridge_budget_warning"), cause: "BudgetSpent",
	en: "{object} has nearly spent its budget",
	zh: "{object} 的预算即将用完",
}, {
	name: "TemplateBlocked", kind: adminapi.KindTemplate, serious: true, keep: 10 * time.Minute,
	value: increase("bridge_template_results_total", 5, with("error", "031|032")), over: templateDelivers,
	en: "Alibaba Cloud refuses the template {object} or its signature",
	zh: "阿里云拒绝了模板 {object} 或其签名",
}, {
	name: "TemplateBlocked", variant: "policy", kind: adminapi.KindTemplate, serious: true, keep: 10 * time.Minute,
	value: increase("bridge_unroutable_total", 5), over: templateDelivers, next: "TemplateBlocked.policy",
	en: "Accepted messages of the template {object} have failed, because the policy lacks the template or a route for them",
	zh: "模板 {object} 的已受理短信发送失败：策略中缺少该模板或可用的通道",
}, {
	name: "TemplateDeliversLess", kind: adminapi.KindTemplate, serious: true, wait: 2 * time.Minute,
	value: gauge("journal_template_delivered_drop_ratio"), limit: 0.15,
	en: "{object}: the delivered share is {percent} percentage points below usual",
	zh: "{object}：送达率比平时低 {percent} 个百分点",
}, {
	name: "TemplateWithdrawn", kind: adminapi.KindCluster, serious: true, wait: time.Minute,
	value: gauge("bridge_catalog_unsendable"),
	en:    "Templates or signatures of the policy are not approved: {count}; see smppctl template list",
	zh:    "策略中有 {count} 个模板或签名未通过审核，详见 smppctl template list",
}, {
	name: "TemplateVariablesDiffer", kind: adminapi.KindCluster, serious: true,
	value: gauge("bridge_catalog_variable_mismatches"),
	en:    "The variables of a template differ between the policy and Alibaba Cloud",
	zh:    "有模板的变量在策略与阿里云中不一致",
}, {
	name: "SignatureUnregistered", kind: adminapi.KindCluster,
	value: gauge("bridge_catalog_registrations", with("state", "not_submitted|refused|lapsed")),
	en:    "A signature of the policy is not registered at a carrier",
	zh:    "策略中有签名未完成运营商实名报备",
}, {
	name: "JournalGap", kind: adminapi.KindNode, wait: time.Hour,
	value: gauge("journal_missing_seconds"), test: aboveOtherNode,
	en: "The journal of node {object} lacks records that another node has",
	zh: "节点 {object} 缺少其他节点已有的短信记录",
}, {
	name: "JournalGap", variant: "new", kind: adminapi.KindNode, wait: time.Hour,
	value: increase("journal_missing_seconds", 6*60),
	en:    "The journal of node {object} has a gap",
	zh:    "节点 {object} 的短信记录有缺失",
}, {
	name: "JournalDamaged", kind: adminapi.KindNode, wait: 15 * time.Minute,
	value: gauge("journal_damaged_files"),
	en:    "The journal of node {object} has a damaged file",
	zh:    "节点 {object} 的短信记录文件已损坏",
}, {
	name: "ErasurePending", kind: adminapi.KindNode, wait: 15 * time.Minute,
	value: gauge("journal_erasure_pending"),
	en:    "Node {object} cannot erase a forgotten phone number",
	zh:    "节点 {object} 暂时无法清除已要求删除的手机号",
}, {
	name: "JournalOutgrowsDisk", kind: adminapi.KindNode, wait: 6 * time.Hour,
	value: gauge("journal_disk_shortfall_bytes"),
	en:    "The journal of node {object} will need {MiB} MiB more than the disk has",
	zh:    "节点 {object} 的短信记录将超出磁盘容量 {MiB} MiB",
}})
