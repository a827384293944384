package drafts

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	maxName      = 30 // Alibaba Cloud's limit, in characters
	maxNameWords = 4
	abroadMark   = "-intl" // A mainland template can have the same text.
)

// These are the only words that a name takes from a text. Fixed text can hold a customer's name
// that never changed, and no rule finds every name.
const (
	chineseSubjects = `验证码 校验码 动态码 确认码 密码 登录 注册 绑定 解绑 重置 认证 实名 激活 锁定 冻结 注销 变更 修改 设备 账户 账号
		订单 下单 发货 寄出 配送 派送 送达 签收 快递 包裹 运单 取件 取货 提货 取餐 外卖 到店 到货 退货 退款 退回 售后 评价 库存 图书
		支付 付款 收款 转账 转入 转出 汇款 到账 支出 收入 消费 交易 取款 存款 充值 提现 余额 额度 限额 扣款 扣收 还款 分期 贷款 逾期
		信用卡 银行卡 账单 缴费 缴纳 欠费 续费 发票 工资 报销 理财 保单 理赔 合同 签约 话费 流量 套餐 水费 电费 燃气 物业费 房租
		预约 预订 挂号 门诊 就诊 停诊 排队 体检 检查 检测 报告 取药 处方 住院 出院 手术 接种 随访 问诊
		航班 车票 出票 改签 延误 行程 入住 退房 停车 车辆 违章 保养 课程 上课 考试 成绩 作业 报名 录取 请假 考勤 会议 面试 归还 续借
		申请 受理 审核 审批 待办 工单 报修 维修 安装 投诉 停水 停电 告警 故障 异常 恢复 维护 升级
		会员 积分 优惠券 优惠 红包 折扣 活动 新品 上架 生日 邀请 欢迎 问卷 领取 开通 生效 到期 过期 取消 确认 完成 未成功 成功 失败 提醒 通知`
	englishSubjects = `verification code password login account security order shipped delivery delivered parcel package pickup
		arrived return refund payment paid transfer deposit balance card bill invoice due overdue loan subscription renewal
		appointment booking reservation ticket flight delayed report result meeting exam application approved rejected repair
		alert outage maintenance member points coupon offer sale birthday welcome survey expires cancelled confirmed failed reminder`
)

var subject = regexp.MustCompile(strings.Join(strings.Fields(chineseSubjects), "|") +
	`|\b(?:` + strings.Join(strings.Fields(englishSubjects), "|") + `)s?\b`)

// TemplateName derives a template's name at Alibaba Cloud from the template's text. The name has a
// few general words of the text and its hash, such as 订单-发货-1a2b3c4d.
func TemplateName(text string) string { return wordsBefore(hashOf(text), text) }

// Name returns the name under which the draft is filed.
func (d *Draft) Name() string {
	if d.International {
		return wordsBefore(abroadMark+hashOf(d.Text), d.Text)
	}
	return TemplateName(d.Text)
}

// IsNameOf reports whether a template's name was derived from the text. The words do not count,
// so the names of older releases fit too: smpp-HASH, and smpp-HASH-intl.
func IsNameOf(name, text string, international bool) bool {
	hash := hashOf(text)
	if strings.HasSuffix(name, abroadMark+hash) || strings.HasSuffix(name, hash+abroadMark) {
		return international
	}
	return !international && strings.HasSuffix(name, hash)
}

var endsInHash = regexp.MustCompile(`-[0-9a-f]{8}$`)

// IsDraftName reports whether a template's name can be that of a draft.
func IsDraftName(name string) bool { return endsInHash.MatchString(name) }

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("-%x", sum[:4])
}

// wordsBefore puts as many of the text's first subjects before the end of a name as fit.
func wordsBefore(end, text string) string {
	var words []string
	for _, word := range subject.FindAllString(strings.ToLower(Placeholder.ReplaceAllString(text, "\n")), -1) {
		longer := strings.Join(append(words, word), "-") + end
		if len(words) < maxNameWords && !slices.Contains(words, word) && utf8.RuneCountInString(longer) <= maxName {
			words = append(words, word)
		}
	}
	return cmp.Or(strings.Join(words, "-"), "SMS") + end
}
