package aliyunsim

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
)

// listDate is the submission date of all simulated templates and SMS signatures (sender names).
const listDate = "2024-01-01 10:00:00"

// A listAnswer is the response of QuerySmsTemplateList or QuerySmsSignList. Only one of its
// lists is set.
type listAnswer struct {
	SmsTemplateList []templateItem `json:",omitempty"`
	SmsSignList     []signItem     `json:",omitempty"`
	TotalCount      int
	CurrentPage     int
	PageSize        int
	Message         string
	RequestId       string
	Code            string
}

type templateItem struct {
	TemplateCode      string
	TemplateName      string
	TemplateContent   string
	TemplateType      int // like OuterTemplateType, but numbered differently (see TemplateType.inList)
	OuterTemplateType int
	AuditStatus       Status
	CreateDate        string
	OrderId           string
	Reason            rejection
}

type signItem struct {
	SignName     string
	AuditStatus  Status
	BusinessType string
	CreateDate   string
	OrderId      string
	Reason       rejection
}

// A rejection says why a template or signature was not approved.
type rejection struct {
	RejectDate    string `json:",omitempty"`
	RejectInfo    string `json:",omitempty"`
	RejectSubInfo string `json:",omitempty"`
}

func (s *Server) querySmsTemplateList(c *call) (answer, *apiError) {
	page, size, ok := pageOf(c)
	if !ok {
		return answer{}, invalidParameters()
	}
	a, now := c.account, s.now()
	a.mu.RLock()
	defer a.mu.RUnlock()
	all := slices.DeleteFunc(slices.Clone(a.templateList), func(code string) bool { return !a.listed(auditKey{template: code}, now) })
	out := listAnswer{TotalCount: len(all)}
	for i := range pageBounds(len(all), page, size) {
		t := a.templates[all[(page-1)*size+i]]
		audit := a.audits[auditKey{template: t.Code}]
		item := templateItem{TemplateCode: t.Code, TemplateName: t.Name, TemplateContent: t.Content,
			TemplateType: t.Type.inList(), OuterTemplateType: int(t.Type), AuditStatus: audit.Status.spelled(),
			CreateDate: listDate, OrderId: orderID(i), Reason: audit.rejection()}
		out.SmsTemplateList = append(out.SmsTemplateList, item)
	}
	return out.answer(c, page, size)
}

func (s *Server) querySmsSignList(c *call) (answer, *apiError) {
	page, size, ok := pageOf(c)
	if !ok {
		return answer{}, invalidParameters()
	}
	a, now := c.account, s.now()
	a.mu.RLock()
	defer a.mu.RUnlock()
	all := slices.DeleteFunc(slices.Clone(a.signList), func(g *Sign) bool { return !a.listed(auditKey{sign: g.Name}, now) })
	out := listAnswer{TotalCount: len(all)}
	for i := range pageBounds(len(all), page, size) {
		g := all[(page-1)*size+i]
		audit := a.audits[auditKey{sign: g.Name}]
		// The Config has several signatures with this name, and a.audits describes only the
		// last one. The earlier signatures keep their configured status.
		if g != a.signs[g.Name] {
			audit = Audit{Status: g.Status}
		}
		business := "通用"
		if g.CodeOnly {
			business = "验证码"
		}
		out.SmsSignList = append(out.SmsSignList, signItem{SignName: g.Name, AuditStatus: audit.Status.spelled(),
			BusinessType: business, CreateDate: listDate, OrderId: orderID(i), Reason: audit.rejection()})
	}
	return out.answer(c, page, size)
}

func (l listAnswer) answer(c *call, page, size int) (answer, *apiError) {
	l.CurrentPage, l.PageSize, l.Message, l.RequestId, l.Code = page, size, codeOK, c.id, codeOK
	body, err := json.Marshal(l)
	if err != nil {
		return answer{}, gatewayError(http.StatusInternalServerError, "InternalError", err.Error())
	}
	return answer{status: http.StatusOK, body: body, code: codeOK}, nil
}

// pageOf parses the parameters PageIndex and PageSize. Their defaults are 1 and 10.
func pageOf(c *call) (page, size int, ok bool) {
	page, size = 1, 10
	var err error
	if v := c.get("PageIndex"); v != "" {
		if page, err = strconv.Atoi(v); err != nil {
			return 0, 0, false
		}
	}
	if v := c.get("PageSize"); v != "" {
		if size, err = strconv.Atoi(v); err != nil {
			return 0, 0, false
		}
	}
	return page, size, page >= 1 && page <= 1<<20 && size >= 1 && size <= 50
}

// pageBounds returns how many of n items are on the given page.
func pageBounds(n, page, size int) int {
	return max(0, min(size, n-(page-1)*size))
}

func orderID(i int) string { return strconv.Itoa(2_400_000_000 + i) }

// inList returns the number that QuerySmsTemplateList uses for t in its TemplateType field.
func (t TemplateType) inList() int {
	switch t {
	case TypeCode:
		return 2
	case TypeNotice:
		return 0
	case TypePromotion:
		return 1
	case TypeInternational:
		return 6
	}
	return int(t)
}

func (s Status) spelled() Status {
	if s == "" {
		return StatusPass
	}
	return s
}
