package aliyunsim

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// A Qualification identifies a company whose business documents Alibaba Cloud has approved. A
// request for a new SMS signature (sender name) must refer to a Qualification.
type Qualification struct {
	ID        int    `json:"id"`
	Company   string `json:"company"`
	ForOthers bool   `json:"for_others,omitempty"` // for signatures of a third party, not for the account's own
}

var signName = regexp.MustCompile(`^[\p{Han}A-Za-z0-9]{2,18}$`)

// fileSign answers CreateSmsSign and UpdateSmsSign.
func fileSign(s *Server, c *call) (answer, *apiError) {
	if bad := checkSign(c); bad != nil {
		return answer{}, bad
	}
	a, name, update := c.account, c.get("SignName"), c.action == "UpdateSmsSign"
	a.mu.Lock()
	defer a.mu.Unlock()
	switch status := a.status(auditKey{sign: name}); {
	case update && status == StatusGone:
		return answer{}, unknownSign()
	case update && status == StatusInit:
		return answer{}, businessError("isv.ERROR_SIGN_NOT_MODIFY", "审核中的签名不能修改")
	case !update && status != StatusGone:
		return answer{}, businessError("isv.SMS_SIGN_ILLEGAL", "签名已存在")
	}
	order, bad := s.acceptApplication(c, Audit{Sign: name}, name)
	if bad != nil {
		return answer{}, bad
	}
	sign := &Sign{Name: name, CodeOnly: c.get("SignType") == "0"}
	if a.signs[name] == nil {
		a.signList = append(a.signList, sign)
		a.signs[name] = sign
	}
	if !update && !s.cfg.Filing.Approve {
		a.register(Registration{Sign: name, Status: RegisterInProgress})
	}
	return object{"SignName": name, "OrderId": order}.answer(c)
}

func checkSign(c *call) *apiError {
	name, source := c.get("SignName"), c.get("SignSource")
	switch {
	case !signName.MatchString(name) || strings.Contains(name, "测试") || strings.EqualFold(name, "test"):
		return businessError("isv.SIGN_NAME_ILLEGAL", "签名名称不符合规范")
	case utf8.RuneCountInString(c.get("Remark")) > 200:
		return businessError("isv.SIGN_OVER_LIMIT", "申请说明超过长度限制")
	case source != "0" && (source != "5" || c.get("TrademarkId") == ""),
		c.get("ThirdParty") == "true" && c.get("AuthorizationLetterId") == "",
		!slices.ContainsFunc(c.account.Qualifications, func(q Qualification) bool {
			return strconv.Itoa(q.ID) == c.get("QualificationId") && q.ForOthers == (c.get("ThirdParty") == "true")
		}):
		return invalidParameters()
	}
	return nil
}

func getSign(_ *Server, c *call) (answer, *apiError) {
	a, key := c.account, auditKey{sign: c.get("SignName")}
	a.mu.RLock()
	defer a.mu.RUnlock()
	status := a.status(key)
	if status == StatusGone {
		return answer{}, unknownSign()
	}
	out := object{"SignName": key.sign, "SignStatus": status.number(), "OrderId": a.lastApplication(key).Order,
		"AuditInfo": object{"RejectInfo": a.audits[key].rejection().RejectInfo}}
	if status.approved() {
		out["SignIspRegisterDetailList"] = a.registrationList(key.sign)
	}
	return out.answer(c)
}

func queryQualifications(_ *Server, c *call) (answer, *apiError) {
	_, size, ok := pageOf(c)
	page, err := strconv.Atoi(cmp.Or(c.get("PageNo"), "1"))
	if !ok || err != nil || page < 1 || page > 1<<20 {
		return answer{}, invalidParameters()
	}
	all, list := c.account.Qualifications, []object{}
	if cmp.Or(c.get("State"), "PASS") != "PASS" {
		all = nil
	}
	for i := range pageBounds(len(all), page, size) {
		q := all[(page-1)*size+i]
		list = append(list, object{"GroupId": q.ID, "CompanyName": q.Company, "StateName": "PASS", "UseBySelf": strconv.FormatBool(!q.ForOthers)})
	}
	return object{"Data": object{"List": list, "Total": len(all)}}.answer(c)
}

func unknownSign() *apiError {
	return businessError("isv.SMS_SIGNATURE_ILLEGAL", "签名不合法(不存在或被拉黑)")
}
