package releasedtest

import (
	"slices"
	"strings"
)

// Texts that other lists and cases refer to.
const (
	codeText   = "您的验证码是482913，5分钟内有效，请勿泄露。"
	orderText  = "尊敬的张三，您的订单A1024已发货，请注意查收。"
	couponText = "您有一张50元优惠券，快来使用吧！拒收请回复R"
	abroadText = "Your parcel P-77 has arrived."
	usText     = "Your ride 7ABC123 is here."

	fetchText      = "您的快递已到东门驿站，请及时领取。"
	codeAbroadText = "Your verification code is AB12CD."
	saleAbroadText = "All shoes are 30% off this week."
)

// templateTexts fit a template of testdata/policy.yaml, or nearly.
var templateTexts = []string{
	codeText,
	"您的验证码是４８２９,5分钟内有效,请勿泄露",
	"Your verification code is AB12CD",
	orderText,
	"尊敬的 Li Wei ，您的订单[A-7]已发货，请注意查收",
	"您的快递已到东门驿站",
	"您的快递已到东门驿站，请及时领取",
	"您的快递已到t.cn/A6x9",
	"您的快递已到前台，见list.pdf",
	"您尾号1234的账户于1月5日10:30支出1,234.50元",
	"您的工单【T-1024】已受理（运维组），电话+86 138 0013 8000",
	"您的工单[T-1024]已受理(运维组),电话010-12345678",
	"账单已出，请访问 https://example.com/a1B2 查看",
	"Login li_wei@example.com, fee $5 [ok]",
	"您的会员将于1月5日到期",
	"您有一张50元优惠券，快来使用吧",
	"会员日全场8折",
}

// unfinishedTexts lack the opt-out notice of their templates.
var unfinishedTexts = templateTexts[len(templateTexts)-3:]

// freeTexts need a fallback template. Many have a word for a code or for an opt-out.
var freeTexts = []string{
	"今晚22:00系统维护，请提前保存",
	"告警：交换机端口异常",
	"双十一大促，全场五折",
	"您的挂号已成功，确认码 583920，请于周三上午到门诊三楼就诊",
	"您的血常规检验码 88213345，报告已出",
	"您购买的软件已发货，激活码：ABCD-1234-EFGH，长期有效",
	"您的确认码是482913，请在页面输入",
	"您的登陆码是4821，请勿泄露",
	"动态密码 482913，请勿告诉他人",
	"482913（登录验证码）",
	"取件码 8-2-1043，30分钟内有效",
	"会议室已保留，15分钟内有效",
	"您已成功退订VIP套餐",
	"Your order has shipped. Your order code is 58392011",
	"Your meeting starts at 15:00. Access code: 48291034",
	"Use 482913 to verify your account",
	"582913 is your booking code",
	"Big sale at www.example.com/sale {today}",
	"详情见 http://10.0.0.8:8080/a?b=1&c=2 （内网）",
	"【重要】[值班]请回电，谢谢😀",
	"第一行\r\n第二行\t<b>\"引号\"</b>\\",
	strings.Repeat("机房巡检正常，", 30) + "确认码 583920",
}

// promotionTexts are the beginnings of the policies' promotions.
var promotionTexts = []string{"您有一张50元优惠券", "会员日全场8折", saleAbroadText}

// optOutEndings are an opt-out notice for both 1e6acb86 and f47a028e.
var optOutEndings = []string{"。拒收请回复R", "，退订回T", " 回复TD退订", "(退订请回复N)", ". Reply STOP to opt out"}

// oldEndings also has endings that are no such notice.
var oldEndings = slices.Concat([]string{"", "。", "！"}, optOutEndings, []string{" https://t.cn/A6x9", "（客服95555）"})

// newOptOutEndings count as an opt-out notice only since f47a028e, at least in some places of a text.
var newOptOutEndings = []string{
	"，退订TD", "，回复BK退订", "。如需屏蔽请回复1", "，签收回复1，拒收回复2", "，回T退", "，不再接收请回复0000", "，退订请回复BK。", ". Text END to opt out",
}

// signed has the places of a signature.
var signed = []string{"%s", "%s", "%s", "【速通商城】%s", "%s【速通商城】", "[速通银行]%s", "【未知】%s"}

// latinTexts have characters whose octets differ between the alphabets.
var latinTexts = []string{
	"Login li_wei@example.com, fee $5 [ok]",
	"Login liwei, fee 5",
	"Login Jürgen, fee 5£",
	"Price {5} ~ 6 | a_b\r\nnext line",
	"Fee 5€ @home",
	orderText,
}
