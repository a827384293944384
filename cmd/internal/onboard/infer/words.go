package infer

import (
	"slices"
	"strings"
	"unicode"
)

// Chinese has no spaces, so texts are compared character by character. If all values of a
// variable happen to end alike, as 工商 and 招商 do, their last character looks like fixed text.
// Two short lists of what is usual in the fixed text of an SMS show such leftover characters.
const (
	// wordsOfOne lists characters that are words by themselves.
	wordsOfOne = "的了在于向为是已到至从和与及或给由被将把您你我他她请共等对按用以因如若有无未不可需要再还也都就即后前中内外上下里时起止约第每各该此本这那" +
		"吧吗呢哦啦呀送赠发买购付收转存取退还借领订签邀约加减满享得获查看见找来去回开关进出含剩欠元个件次张份笔位名号天期折分"
	wordsOfTwo = `尊敬 亲爱 您好 先生 女士 小姐 老师 同学 家长 师傅 医生 经理 客户 用户 会员 顾客 旅客 乘客 业主 车主 患者 好友 商户 商家 任何 他人 本人
		银行 信用 储蓄 借记 账户 帐户 账号 账单 余额 金额 额度 人民 尾号 卡号 交易 消费 支付 付款 收款 转账 汇款 转入 转出 收入 支出 存入 取款 扣款 退款 还款
		充值 缴费 欠费 话费 费用 到账 入账 利息 积分 红包 优惠 折扣 活动 礼品 奖励 订单 单号 编号 号码 商品 产品 货物 包裹 快递 快件 物流 运单 配送 派送 发货 收货
		发出 寄出 送达 送到 到达 抵达 签收 取件 取货 领取 退货 换货 售后 仓库 门店 地址 地点 位于 来自 前往 出发 起飞 降落 航班 列车 车次 车辆 车票 机票 座位
		酒店 房间 入住 预订 预约 预定 预计 挂号 就诊 门诊 报告 课程 考试 成绩 会议 合同 保单 申请 审核 审批 办理 受理 处理 提交 完成 通过 成功 失败 取消 确认
		开通 关闭 开始 结束 生效 失效 到期 过期 逾期 有效 截止 截至 时间 日期 星期 今天 明天 今日 本月 本次 当前 目前 正在 已经 即将 分钟 小时 验证 校验 密码 登录
		注册 绑定 修改 变更 更新 设置 操作 使用 查询 查看 查收 点击 回复 发送 收到 提供 联系 咨询 致电 拨打 电话 手机 短信 客服 服务 业务 套餐 流量 剩余 系统
		设备 故障 异常 告警 恢复 状态 通知 提醒 提示 感谢 谢谢 欢迎 恭喜 注意 及时 尽快 购买 订购 获得 赠送 参加 参与 邀请 关注 发起 发生 进行 成为 作为 对于
		由于 关于 属于 用于 等于 超过 低于 高于 达到 名称 姓名 内容 原因 类型 项目 任务 工单 信息 消息 中心 公司 平台 官网 希望`
)

func isHan(c rune) bool { return unicode.Is(unicode.Han, c) }

// mendWords moves a character from the fixed text into the neighbouring variable if it belongs
// to the word in that variable.
func (l layout) mendWords() layout {
	l.fixed, l.slots = slices.Clone(l.fixed), slices.Clone(l.slots)
	for i := range l.slots {
		for _, after := range [...]bool{true, false} {
			for l.slots[i].token == gap && l.mend(i, after) {
			}
		}
	}
	return l
}

// mend moves the character after or before variable i into the variable, if the border cuts a
// word there.
func (l layout) mend(i int, after bool) bool {
	// All characters are read in the direction from the variable to the fixed text.
	at, read := i+1, func(s string) []rune { return []rune(s) }
	if !after {
		at, read = i, func(s string) []rune { r := []rune(s); slices.Reverse(r); return r }
	}
	isWord := func(r []rune) bool {
		return len(r) >= 2 && isHan(r[0]) && isHan(r[1]) && strings.Contains(wordsOfTwo, string(read(string(r[:2]))))
	}
	standsAlone := func(c rune) bool { return !isHan(c) || strings.ContainsRune(wordsOfOne, c) }
	fixed, values := read(l.fixed[at]), l.slots[i].values
	if len(fixed) == 0 || !isHan(fixed[0]) || isWord(fixed) || len(fixed) == 1 && 0 < at && at < len(l.slots) {
		return false
	}
	if leadingNegation.MatchString(string(fixed)) {
		return false
	}
	edges, single, joined := map[rune]bool{}, 0, 0
	for value, n := range frequencies(values) {
		r := read(value)
		edge := r[len(r)-1]
		if edges[edge] = true; !isHan(edge) {
			return false
		}
		if len(r) == 1 {
			single += n
		}
		if isWord([]rune{edge, fixed[0]}) {
			joined += n
		}
	}
	// Many different values that share a character are no coincidence.
	leftover := (len(fixed) == 1 || standsAlone(fixed[1]) || isWord(fixed[1:])) && (len(edges) <= 2*maxWordings || single > 0)
	if 2*joined <= l.texts && (standsAlone(fixed[0]) || !leftover && 2*single <= l.texts || most(values, personName)) {
		return false
	}
	l.fixed[at], l.slots[i].values = string(read(string(fixed[1:]))), make([]string, len(values))
	for j, value := range values {
		l.slots[i].values[j] = string(read(string(append(read(value), fixed[0]))))
	}
	return true
}
