package check

import (
	"regexp"
	"strings"

	"smppbridge/bridge/template"
)

// Surname matches one of the common Chinese surnames.
const Surname = `[王李张刘陈杨黄赵吴周徐孙马朱胡郭何林高罗郑梁谢宋唐许韩邓冯曹彭曾肖田董潘袁蔡蒋余于杜叶程魏苏吕丁任卢姚沈钟姜崔谭陆范汪廖石金韦贾夏付方邹熊白孟秦邱侯江尹薛闫段雷龙黎史陶贺毛郝顾龚邵万钱戴严欧]`

const (
	valueOpening = `[:：\s(（\[【"“#]*`
	password     = `([!-~]{3,}[[:alnum:]!#$%&*@])`
)

// privateForms match values that belong to one customer. The first group is the value.
var privateForms = []*regexp.Regexp{
	// masked numbers and addresses
	regexp.MustCompile(`(\+?[[:alnum:]]+[*＊]{2,}(?:[\w@.-]*\w)?|[*＊]{2,}[\w@.-]*\w|\d{3,}[ -]?(?:[xX×*＊#•]{3,}|\*)[ -]?\d{4}|\b[xX]{2,}\d{3,})`),
	regexp.MustCompile(`((?:\d{3,} )?(?:[*xX]{3,}[ -])+\d{3,})`),
	// cards and accounts
	regexp.MustCompile(`(?:尾号|尾数|[末后].位|卡号?|[账帐][户号]|户号|会员号|证件?号码?|身份证|[学工单]号|手机号码?|您的(?:手机|号码))[为是]?` +
		valueOpening + `([*＊]?[[:alpha:]]*\d[\w-]{2,})`),
	regexp.MustCompile(`(?i)\b(?:card|account|acct|a/c|ending(?: in| with)?|ends (?:in|with))(?: no\.?| number| id)?(?: is)?` + valueOpening + `([x*.]*\d[\d-]{2,})`),
	regexp.MustCompile(`\b(\d{4})[)）]?的?(?:信用|储蓄|借记|银行)?卡`),
	// licence plates
	regexp.MustCompile(`([京津沪渝冀豫云辽黑湘皖鲁苏浙赣鄂桂甘晋蒙陕吉闽贵粤青藏川宁琼][A-Z]·?[A-Z\d]{2,3}\d[A-Z\d]{2})\b`),
	// passwords and user names
	regexp.MustCompile(`(?:密码|口令|用户名|[账帐]号|(?:[取提][件货餐票]|兑换|激活|验证|校验)码)(?:已?(?:重置|修改|设置|初始化)?[为是])?` + valueOpening + password),
	regexp.MustCompile(`(?i)\b(?:password|passcode|pin|user ?name)(?: is)? ?: ?` + password),
	regexp.MustCompile(`(?i)\b(?:password|passcode|pin|user ?name)(?: is| (?:has been |was )?(?:re)?set to)? ([!-~]*\d(?:[!-~]*[[:alnum:]])?)`),
	// names
	regexp.MustCompile(`(?:^|尊敬的|亲爱的)(` + Surname + `\p{Han}{0,2}?)(?:先生|女士|小姐|，?[您你]好)`),
	regexp.MustCompile(`(?:尊敬的|亲爱的|[收付]款人|户名|姓名)[:：为]?(` + Surname + `\p{Han}{1,2})(?:\P{Han}|$)`),
	regexp.MustCompile(`[(（](` + Surname + `\p{Han}{2})[)）]`),
	regexp.MustCompile(`(` + Surname + `[*＊]{1,2}(?:[^\P{Han}先女小您的于在已])?)`),
	regexp.MustCompile(`\b(?:Dear|Hi|Hello) ((?:M[rs]s?\.? )?\p{Lu}\p{Ll}+(?: \p{Lu}\p{Ll}+)?)[,!]`),
}

var (
	// notPrivate matches the general words that can stand in the place of a name.
	notPrivate = regexp.MustCompile(`[客户员主长友者位师学]$|(Customer|Client|User|Member|Guest|Sir|Madam|Parent|Student|Patient|Subscriber|Resident|Team|Friend|There|All)s?$`)
	unitAfter  = regexp.MustCompile(`^(\.\d+)? ?[元万折分张次天年]`)
)

// FindPrivate returns the position of the first value in a fixed text that belongs to one
// customer: a masked number, digits of a card or an account, a password, or a name.
func FindPrivate(fixed string) (from, to int, found bool) {
	for _, form := range privateForms {
		for _, m := range form.FindAllStringSubmatchIndex(fixed, -1) {
			value := fixed[m[2]:m[3]]
			amount := strings.Trim(value, "0123456789") == "" && unitAfter.MatchString(fixed[m[3]:])
			if !amount && !notPrivate.MatchString(value) && !template.HasURL(value) && (!found || m[2] < from) {
				from, to, found = m[2], m[3], true
			}
		}
	}
	return from, to, found
}
