package aliyunsim

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"
)

// FilingConfig configures the approval of new templates and SMS signatures (sender names).
type FilingConfig struct {
	// If Approve is true, submissions are approved immediately, and new signatures are
	// registered with all carriers. Otherwise the test must call SetAudit and SetRegistration.
	Approve bool
	// RejectWords lists forbidden words. A template or signature that contains one is rejected
	// immediately.
	RejectWords []string
	// Quota is the maximum number of templates that an account can submit per day (UTC+8).
	// Signatures have a separate quota of the same size. The default is 100.
	Quota int
	// Spacing is the minimum time between two template submissions; 0 means no limit.
	Spacing time.Duration
	// ListLag is the delay before a new template or signature appears in the list APIs.
	ListLag time.Duration
}

// An Application is a request for approval of a template or a signature. Only successful API
// calls create one.
type Application struct {
	Action string            `json:"action"`
	At     time.Time         `json:"at"`
	Order  string            `json:"order"`
	Params map[string]string `json:"params"`
	Audit                    // the template or signature, and its current approval state
}

func filingActions() map[string]*action {
	template := []string{"TemplateName", "TemplateContent", "TemplateType"}
	sign := []string{"SignName", "SignSource", "QualificationId"}
	return map[string]*action{
		"CreateSmsTemplate":           {required: template, qps: 150, run: fileTemplate},
		"UpdateSmsTemplate":           {required: append(template, "TemplateCode"), qps: 150, run: fileTemplate},
		"GetSmsTemplate":              {required: []string{"TemplateCode"}, qps: 150, run: getTemplate},
		"CreateSmsSign":               {required: sign, qps: 150, run: fileSign},
		"UpdateSmsSign":               {required: sign, qps: 150, run: fileSign},
		"GetSmsSign":                  {required: []string{"SignName"}, qps: 150, run: getSign},
		"QuerySmsQualificationRecord": {qps: 150, run: queryQualifications},
	}
}

// Applications returns the applications of each account, oldest first.
func (s *Server) Applications() []Application {
	list := []Application{}
	for _, a := range s.accounts {
		a.mu.RLock()
		for _, filed := range a.applications {
			filed.Audit = a.audits[filed.key()]
			list = append(list, filed)
		}
		a.mu.RUnlock()
	}
	return list
}

// acceptApplication checks the quota, records the application and sets its initial approval
// state. It returns the OrderId. The caller must hold account.mu.
func (s *Server) acceptApplication(c *call, entry Audit, text string) (string, *apiError) {
	a, cfg, now := c.account, s.cfg.Filing, s.now()
	if bad := cfg.checkQuota(a.applications, entry.Sign != "", now); bad != nil {
		return "", bad
	}
	entry.Account, entry.Status = a.Name, StatusInit
	if i := slices.IndexFunc(cfg.RejectWords, func(w string) bool { return strings.Contains(text, w) }); i >= 0 {
		entry.Status, entry.Reason = StatusNotPass, "不支持的内容："+cfg.RejectWords[i]
	} else if cfg.Approve {
		entry.Status = StatusPass
	}
	if a.status(entry.key()) == StatusGone {
		a.listedFrom[entry.key()] = now.Add(cfg.ListLag)
	}
	a.audits[entry.key()] = entry
	filed := Application{Action: c.action, At: now, Order: orderID(1000 + len(a.applications)), Params: map[string]string{}, Audit: entry}
	for _, p := range c.params {
		if !slices.Contains([]string{"AccessKeyId", "SecurityToken", "Signature"}, p.name) {
			filed.Params[p.name] = p.value
		}
	}
	a.applications = append(a.applications, filed)
	return filed.Order, nil
}

func (cfg FilingConfig) checkQuota(earlier []Application, isSign bool, now time.Time) *apiError {
	today := 0
	for _, filed := range earlier {
		if (filed.Sign != "") != isSign {
			continue
		}
		if !isSign && cfg.Spacing > 0 && now.Sub(filed.At) < cfg.Spacing {
			return throttled("Throttling.User", "")
		}
		if beijing(filed.At).Format(time.DateOnly) == beijing(now).Format(time.DateOnly) {
			today++
		}
	}
	switch {
	case today < cmp.Or(cfg.Quota, 100):
		return nil
	case isSign:
		return businessError("isv.SIGN_COUNT_OVER_LIMIT", "今日申请签名的数量超过限制")
	}
	return businessError("isv.TEMPLATE_COUNT_OVER_LIMIT", "今日申请模板的数量超过限制")
}

// lastApplication returns the newest application for a template or signature, or the zero
// value. The caller must hold a.mu.
func (a *account) lastApplication(key auditKey) Application {
	for _, filed := range slices.Backward(a.applications) {
		if filed.key() == key {
			return filed
		}
	}
	return Application{}
}

// An object is a JSON object in an answer.
type object map[string]any

func (o object) answer(c *call) (answer, *apiError) {
	o["Code"], o["Message"], o["RequestId"] = codeOK, codeOK, c.id
	body, err := json.Marshal(o)
	if err != nil {
		return answer{}, gatewayError(http.StatusInternalServerError, "InternalError", err.Error())
	}
	return answer{status: http.StatusOK, body: body, code: codeOK}, nil
}
