package aliyun

import (
	"cmp"
	"context"
	"encoding/json"
	"strconv"

	"smppbridge/bridge/provider"
)

// A TemplateApplication is a template that is submitted to Alibaba Cloud's audit.
type TemplateApplication struct {
	Code          string // the rejected template to replace; empty for a new template
	Name, Text    string
	Class         string // otp, notice or promotion
	International bool
	Attributes    map[string]string // the attribute of each variable
	Signature     string            // an approved signature
	Remark        string            // the purpose and a full example
	Website       string            // ApplySceneContent
	Contacts      []Contact         // TrafficDriving
	Proofs        []string          // MoreData: the object keys of uploaded files
}

// A Contact declares a phone number in a template's fixed text.
type Contact struct {
	Type             string `json:"trafficDrivingType"`
	Content          string `json:"trafficDrivingContent"`
	Company          string `json:"companyName"`
	OrganizationCode string `json:"organizationCode"`
}

// FileTemplate calls CreateSmsTemplate, or UpdateSmsTemplate if a.Code is set. It returns the
// TemplateCode and the OrderId. Repeating CreateSmsTemplate creates a second template.
func (c *Client) FileTemplate(ctx context.Context, route string, a TemplateApplication) (code, order string, err error) {
	action := "CreateSmsTemplate"
	if a.Code != "" {
		action = "UpdateSmsTemplate"
	}
	params := map[string]string{
		"TemplateCode": a.Code, "TemplateName": a.Name, "TemplateContent": a.Text, "RelatedSignName": a.Signature,
		"TemplateType": map[string]string{"otp": "0", "notice": "1", "promotion": "2"}[a.Class],
		"Remark":       a.Remark, "ApplySceneContent": a.Website,
		"TemplateRule": jsonParam(a.Attributes), "TrafficDriving": jsonParam(a.Contacts), "MoreData": jsonParam(a.Proofs),
	}
	if a.International {
		params["TemplateType"] = "3"
		params["IntlType"] = map[string]string{"notice": "0", "promotion": "1", "otp": "2"}[a.Class]
	}
	var out struct{ TemplateCode, OrderID scalar }
	if err := c.callJSON(ctx, route, action, params, &out); err != nil {
		return "", "", err
	}
	if code = cmp.Or(cleanID(string(out.TemplateCode)), a.Code); code == "" {
		return "", "", filingError(action, failure{code: codeBadAnswer, detail: "no TemplateCode"}, "")
	}
	return code, cleanID(string(out.OrderID)), nil
}

// jsonParam encodes v as JSON. It returns "" if v is empty.
func jsonParam[T map[string]string | []string | []Contact](v T) string {
	if len(v) == 0 {
		return ""
	}
	b, _ := json.Marshal(v) // encoding strings cannot fail
	return string(b)
}

// TemplateDetails is the answer of GetSmsTemplate.
type TemplateDetails struct {
	provider.CatalogTemplate
	Order string
}

// Template returns the text and the audit state of a template (GetSmsTemplate).
func (c *Client) Template(ctx context.Context, route, code string) (TemplateDetails, error) {
	var out struct {
		TemplateName, TemplateContent string
		TemplateStatus, OrderID       scalar
		AuditInfo                     struct{ RejectInfo string }
	}
	if err := c.callJSON(ctx, route, "GetSmsTemplate", map[string]string{"TemplateCode": code}, &out); err != nil {
		return TemplateDetails{}, err
	}
	return TemplateDetails{provider.CatalogTemplate{Code: code, Name: out.TemplateName, Text: out.TemplateContent,
		State: out.TemplateStatus.auditState(), Reason: out.AuditInfo.RejectInfo}, cleanID(string(out.OrderID))}, nil
}

// A SignApplication is a signature that is submitted to Alibaba Cloud's audit.
type SignApplication struct {
	Name, Remark  string
	Qualification string // the ID of an approved qualification
	Trademark     string // the TrademarkId; empty if the signature is the company's name
	Authorization string // the AuthorizationLetterId; empty unless a third party owns the signature
	Update        bool   // true if the account already has the signature
}

// FileSign calls CreateSmsSign or UpdateSmsSign, and returns the OrderId. The signature is valid
// for all classes of templates.
func (c *Client) FileSign(ctx context.Context, route string, a SignApplication) (order string, err error) {
	action, source := "CreateSmsSign", "0"
	if a.Update {
		action = "UpdateSmsSign"
	}
	if a.Trademark != "" {
		source = "5"
	}
	var out struct{ OrderID scalar }
	err = c.callJSON(ctx, route, action, map[string]string{
		"SignName": a.Name, "SignSource": source, "SignType": "1", "QualificationId": a.Qualification, "Remark": a.Remark,
		"ThirdParty": strconv.FormatBool(a.Authorization != ""), "AuthorizationLetterId": a.Authorization, "TrademarkId": a.Trademark,
	}, &out)
	return cleanID(string(out.OrderID)), err
}

// SignDetails is the answer of GetSmsSign.
type SignDetails struct {
	provider.CatalogSignature
	Order string
	// Registrations is empty if the API does not report the carriers.
	Registrations []SignRegistration
}

// A SignRegistration is the state of a signature at one carrier.
type SignRegistration struct {
	OperatorCode string // mobile, unicom or telecom
	// RegisterStatus is -2 (not submitted), -1 (in progress), 0 (refused), 1 (registered, but not
	// verified), 2 (lapsed) or 3 (registered). It is nil if the answer omits it.
	RegisterStatus        *int
	RegisterStatusReasons []struct {
		ReasonCode     string
		ReasonDescList []string
	}
}

// Sign returns the audit state of a signature and its registration at the carriers (GetSmsSign).
func (c *Client) Sign(ctx context.Context, route, name string) (SignDetails, error) {
	var out struct {
		SignStatus, OrderID       scalar
		AuditInfo                 struct{ RejectInfo string }
		SignIspRegisterDetailList []SignRegistration
	}
	if err := c.callJSON(ctx, route, "GetSmsSign", map[string]string{"SignName": name}, &out); err != nil {
		return SignDetails{}, err
	}
	return SignDetails{provider.CatalogSignature{Name: name, State: out.SignStatus.auditState(), Reason: out.AuditInfo.RejectInfo},
		cleanID(string(out.OrderID)), out.SignIspRegisterDetailList}, nil
}

// A Qualification is a company whose documents Alibaba Cloud has approved.
type Qualification struct{ ID, Company string }

// Qualifications returns the approved qualifications (QuerySmsQualificationRecord).
func (c *Client) Qualifications(ctx context.Context, route string) (list []Qualification, _ error) {
	const action, pageSize = "QuerySmsQualificationRecord", 20
	for page := 1; page <= maxListPages; page++ {
		var out struct {
			Data struct {
				List []struct{ GroupID, CompanyName scalar }
			}
		}
		params := map[string]string{"State": "PASS", "PageNo": strconv.Itoa(page), "PageSize": strconv.Itoa(pageSize)}
		if err := c.callJSON(ctx, route, action, params, &out); err != nil {
			return nil, err
		}
		for _, q := range out.Data.List {
			list = append(list, Qualification{string(q.GroupID), string(q.CompanyName)})
		}
		if len(out.Data.List) < pageSize {
			return list, nil
		}
	}
	return nil, filingError(action, failure{code: codeBadAnswer, detail: "too many pages"}, "")
}
