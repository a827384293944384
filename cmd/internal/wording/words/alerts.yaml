# The sentence for each problem of package alerts, without a final period. {object} is the node, route,
# account or template. {count}, {percent}, {ms}, {minutes}, {hours} and {MiB} show the measured value.

# cluster.go
problem.NodeDown: ["Node {object} does not answer", "节点 {object} 无响应"]
problem.NoLeader: ["This node reaches no leader, so it accepts and sends nothing", "本节点联系不到主节点，无法受理或发送短信"]
problem.LinkMissing: ["Node {object} cannot reach {members}, although both sides run: the loss of another node can stop the cluster", "节点 {object} 无法连接仍在运行的 {members}：如果再有其他节点故障，集群可能停止服务"]
problem.MemberUnfit.key_refused: ["Alibaba Cloud refuses the AccessKey of node {object}", "阿里云拒绝了节点 {object} 的 AccessKey"]
problem.MemberUnfit.key_missing: ["Node {object} cannot load its AccessKey", "节点 {object} 无法获取 AccessKey"]
problem.MemberUnfit.no_signature: ["The AccessKey of node {object} belongs to a cloud account that has none of the policy's signatures", "节点 {object} 的 AccessKey 所属的云账号没有策略中的任何签名"]
problem.MemberUnfit.sends_refused: ["Alibaba Cloud refuses the sends of node {object}", "阿里云拒绝了节点 {object} 的发送请求"]
problem.MemberUnfit.api_unreachable: ["Node {object} cannot reach Alibaba Cloud, although another member can", "节点 {object} 无法访问阿里云，而其他成员可以"]
problem.MemberDiffers.callback_secret: ["Node {object} has another callback secret than the other members, so it refuses pushed reports", "节点 {object} 的回调密钥与其他成员不同，会拒收推送的状态报告"]
problem.MemberDiffers.smpp_tls: ["Node {object} differs from the other members in whether SMPP over TLS is on", "节点 {object} 是否启用 SMPP over TLS 与其他成员不一致"]
problem.MemberDiffers.cmpp: ["Node {object} differs from the other members in whether CMPP is on", "节点 {object} 是否启用 CMPP 与其他成员不一致"]
problem.MemberDiffers.api: ["Node {object} differs from the other members in whether the HTTP API is on", "节点 {object} 是否启用 HTTP 接口与其他成员不一致"]
problem.OutOfTouch: ["Node {object} has no contact with a leader", "节点 {object} 与主节点失去联系"]
problem.ClockWrong: ["The clock of node {object} is wrong", "节点 {object} 的时钟有误"]
problem.StatesDiffer: ["The stored data of a node differs from the majority", "有节点的数据与多数节点不一致"]
problem.StatesDiffer.undecided: ["The stored data of the nodes differs, and no majority agrees", "各节点的数据不一致，且无法形成多数"]
problem.PolicyFileBlocked: ["Node {object} cannot apply its policy file", "节点 {object} 无法应用其策略文件"]
problem.PolicyTrialUndone: ["A policy change failed its trial and was undone", "策略变更未通过试用，已自动撤回"]
problem.NodeDrained: ["Node {object} is drained and serves no clients", "节点 {object} 已排空，不再为客户端提供服务"]
problem.NodeBehind: ["Node {object} is {count} log entries behind", "节点 {object} 有 {count} 条日志待同步"]

# disks.go
problem.DiskSlow: ["The disk of node {object} is slow: a sync takes {ms} ms", "节点 {object} 的磁盘过慢：每次落盘需要 {ms} 毫秒"]
problem.LeaderTooSlow: ["Node {object} accepts messages but cannot send them, because a disk or the network between the nodes is too slow", "节点 {object} 能受理短信，但无法发送：磁盘或节点之间的网络过慢"]
problem.DiskNearlyFull: ["The disk of node {object} has only {MiB} MiB left", "节点 {object} 的磁盘仅剩 {MiB} MiB"]
problem.DiskFull: ["The disk of node {object} is full", "节点 {object} 的磁盘已满"]
problem.LogBroken: ["Node {object} cannot write its log", "节点 {object} 无法写入日志"]
problem.NotifyFails: ["Node {object} cannot post to the chat group", "节点 {object} 无法向群机器人发送通知"]
problem.LogDiskNearlyFull: ["The disk for the message log of node {object} has only {MiB} MiB left", "节点 {object} 存放短信日志的磁盘仅剩 {MiB} MiB"]

# submits.go
problem.SubmitsRefused: ["{percent}% of submits are refused because the bridge is full or cannot store them", "{percent}% 的提交因队列已满或无法保存而被拒绝"]
problem.TextsUnmatched: ["{object}: {percent}% of the submits match no template, or have wrong values for it", "{object}：{percent}% 的短信没有匹配的模板，或变量取值有误"]
problem.AccountRefused.past: ["{object} submits successfully, but many messages were refused for their texts, fields or numbers in the last 24 hours", "{object} 目前可以正常提交，但最近 24 小时内有多条短信因内容、字段或号码有误被拒绝"]
problem.AccountRefused.long: ["{object}: {count} of the latest long texts were accepted but not sent, because they match no template", "{object}：最近有 {count} 条长短信已受理，但因没有匹配的模板而未发送"]
problem.AccountRefused.texts: ["{object}: {count} of the latest submits match no template, or have wrong values for it", "{object}：最近有 {count} 条短信因没有匹配的模板或变量取值有误被拒绝"]
problem.AccountRefused.batch: ["{object}: most submits were refused for their texts, fields or numbers: {count} in 5 minutes", "{object}：大部分短信因内容、字段或号码有误被拒绝，5 分钟内共 {count} 条"]
problem.AccountRefused: ["{object}: at least {count} submits in a row were refused", "{object}：已连续至少 {count} 条短信提交被拒绝"]

# sessions.go
problem.LoginsFail: ["The client of {object} cannot log in: at least {count} logins in a row were refused", "{object} 的客户端无法登录：已连续至少 {count} 次被拒绝"]
problem.AccountThrottled: ["{object}: {percent}% of the submits are throttled", "{object}：{percent}% 的提交被限流"]
problem.BindsRefused: ["At least {count} logins as {object} were refused, perhaps those of a stranger or a second client", "以 {object} 的名义登录已至少 {count} 次被拒绝，可能来自陌生地址或另一个客户端"]
problem.PasswordGuessing: ["The password of an account is being guessed from many addresses", "有多个地址正在猜测某个账号的密码"]

# listeners.go
problem.CertificateExpires: ["{1} of node {object} is valid for only {hours} more hours", "节点 {object} 的{1}有效期仅剩 {hours} 小时"]
problem.CertificateExpires.soon: ["{1} of node {object} expires within two hours", "节点 {object} 的{1}将在 2 小时内过期"]
problem.CertificateExpires.over: ["{1} of node {object} has expired", "节点 {object} 的{1}已过期"]
problem.certificate.cluster: ["The cluster certificate", "集群证书"]
problem.certificate.smpp: ["The SMPP certificate", " SMPP 证书"]
problem.certificate.admin: ["The certificate of the admin listener", "管理端口证书"]
problem.certificate.api: ["The certificate of the HTTP API", " HTTP 接口证书"]
problem.AdminOpen: ["There are no users, so other hosts can administer node {object} without a login; see smppctl user add", "尚未创建用户，其他主机无需登录即可管理节点 {object}，请运行 smppctl user add"]

# messages.go
problem.MessagesWait: ["Messages wait to be sent: the oldest has waited {minutes} min", "短信等待发送：最久已等待 {minutes} 分钟"]
problem.MessagesFail: ["{object}: {percent}% of the messages fail, not counting cancelled ones and the recipients' own errors", "{object}：{percent}% 的短信失败（不含已撤销的，以及关机、空号等接收方原因）"]
problem.MessagesFail.latest: ["{object}: the provider or a carrier failed {count} of the latest messages", "{object}：最近的短信中有 {count} 条在服务商或运营商处失败"]
problem.MessagesFail.phones: ["{object}: nearly all of the latest phones are reported as unreachable, invalid or blocked", "{object}：最近发送的号码几乎全部因关机、空号或被拦截等原因失败"]
problem.ResultsUnknown: ["{object}: {percent}% of the messages have an unknown result", "{object}：{percent}% 的短信结果未知"]

# routes.go
problem.RouteFails: ["Route {object}: {percent}% of the calls fail", "通道 {object}：{percent}% 的调用失败"]
problem.RouteFails.circuit: ["Route {object} was taken out of use after errors", "通道 {object} 因出错被熔断"]
problem.RouteFails.connect: ["Route {object} cannot connect. {1}", "通道 {object} 无法建立连接。{1}"]
problem.RouteStopped: ["{1} refused the account of route {object}", "{1}拒绝了通道 {object} 的账号"]
problem.RouteStopped.cause: ["{1} refused the account of route {object}: {2}", "{1}拒绝了通道 {object} 的账号：{2}"]
problem.RouteStopped.partly: ["Route {object} works, but {1} refused a call in the last 5 minutes", "通道 {object} 可用，但最近 5 分钟内有个别调用被{1}拒绝"]
problem.RouteStopped.partly.cause: ["Route {object} works, but {1} refused a call in the last 5 minutes: {2}", "通道 {object} 可用，但最近 5 分钟内有个别调用被{1}拒绝：{2}"]
problem.provider.aliyun: ["Alibaba Cloud", "阿里云"]
problem.provider.tencent: ["Tencent Cloud", "腾讯云"]
problem.ApiThrottles: ["Route {object}: {percent}% of the calls are throttled", "通道 {object}：{percent}% 的调用被限流"]
problem.ApiThrottles.tencent: ["Route {object}: {percent}% of the calls are throttled", "通道 {object}：{percent}% 的调用被限流"]
problem.CallsRejected: ["Route {object}: {percent}% of the calls are rejected", "通道 {object}：{percent}% 的调用被拒绝"]
problem.UncertainMessages: ["It is unknown whether {count} messages were sent", "{count} 条短信待核实，可能已发出"]
problem.OutIdsMissing: ["Alibaba Cloud lists SMS without their OutIds, so uncertain messages ended as UNKNOWN: {count} in the last hour", "阿里云的发送记录缺少 OutId，无法确认短信是否已发出：最近 1 小时有 {count} 条以“结果未知”结束，未重发"]

# reports.go
problem.NoReports: ["Messages are sent, but no delivery report comes back", "短信已发出，但没有收到任何状态报告"]
problem.ReceiptsWait: ["{object} does not collect its receipts: the oldest has waited {hours} hours", "{object} 未接收回执：最久已等待 {hours} 小时"]
problem.WebhookKeyMissing: ["{object} has no key to sign its webhook events", "{object} 没有用于签署 webhook 事件的密钥"]
problem.ReceiptsRefused: ["{percent}% of the receipts are refused or expire", "{percent}% 的回执被拒收或已过期"]
problem.QueueFails: ["A message queue of Alibaba Cloud cannot be read", "无法读取阿里云的消息队列"]

# limits.go
problem.Braked.account: ["Account {object} is paused", "账号 {object} 已暂停"]
problem.Braked.template: ["Template {object} is paused", "模板 {object} 已暂停"]
problem.Braked.route: ["Route {object} is paused", "通道 {object} 已暂停"]
problem.Braked.cluster: ["All sending is paused", "所有发送已暂停"]
problem.NumbersAmbiguous: ["{object} needs the setting ton_1: its numbers may be Chinese or North American", "{object} 需要设置 ton_1：无法区分中国号码与北美号码"]
problem.Pumping: ["{object}: unusual traffic to a phone number prefix suggests SMS pumping", "{object}：发往某号段的短信量异常，疑似短信盗刷"]
problem.CapReached: ["A cap of the policy refuses messages: {count} in 5 minutes", "已达到策略中的上限：5 分钟内拒绝了 {count} 条短信"]
problem.BudgetNearlySpent: ["{object} has nearly spent its budget", "{object} 的预算即将用完"]
problem.BudgetSpent: ["{object} has spent its budget", "{object} 的预算已用完"]

# templates.go
problem.TemplateDeliversLess: ["{object}: the delivered share is {percent} percentage points below usual", "{object}：送达率比平时低 {percent} 个百分点"]
problem.TemplateBlocked: ["Alibaba Cloud refuses the template {object} or its signature", "阿里云拒绝了模板 {object} 或其签名"]
problem.TemplateBlocked.policy: ["Accepted messages of the template {object} have failed, because the policy lacks the template or a route for them", "模板 {object} 的已受理短信发送失败：策略中缺少该模板或可用的通道"]
problem.TemplateWithdrawn: ["Templates or signatures of the policy are not approved: {count}; see smppctl template list", "策略中有 {count} 个模板或签名未通过审核，详见 smppctl template list"]
problem.TemplateVariablesDiffer: ["The variables of a template differ between the policy and Alibaba Cloud", "有模板的变量在策略与阿里云中不一致"]
problem.SignatureUnregistered: ["A signature of the policy is not registered at a carrier", "策略中有签名未完成运营商实名报备"]
problem.UpstreamUnbound: ["Route {object} has no session with its message centre", "通道 {object} 未连接到短信中心"]

# journal.go
problem.JournalGap: ["The journal of node {object} lacks records that another node has", "节点 {object} 缺少其他节点已有的短信记录"]
problem.JournalGap.new: ["The journal of node {object} has a gap", "节点 {object} 的短信记录有缺失"]
problem.JournalDamaged: ["The journal of node {object} has a damaged file", "节点 {object} 的短信记录文件已损坏"]
problem.ErasurePending: ["Node {object} cannot erase a forgotten phone number", "节点 {object} 暂时无法清除已要求删除的手机号"]
problem.JournalOutgrowsDisk: ["The journal of node {object} will need {MiB} MiB more than the disk has", "节点 {object} 的短信记录将超出磁盘容量 {MiB} MiB"]
