package filing

import (
	"errors"
	"strings"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/cmd/internal/wording/accounterror"
	"smppbridge/configs/i18n"
)

const codeQuota = "isv.TEMPLATE_COUNT_OVER_LIMIT"

// uncertain reports whether an API request may have taken effect despite the error.
func uncertain(err error) bool {
	e, ok := errors.AsType[*aliyun.FilingError](err)
	return ok && e.Uncertain
}

// concernsEntry reports whether the error affects only the submitted template or SMS signature
// (sender name). Other errors, such as a suspended Alibaba Cloud account, would make the next
// submission fail too.
func concernsEntry(err error) bool {
	code := aliyun.ErrorCode(err)
	_, ofAccount := accounterror.Of(code)
	concernsAll := ofAccount || code == codeQuota || code == "isv.INTERFACE_OFFLINE"
	return (strings.HasPrefix(code, "isv.") || strings.HasPrefix(code, "template_")) && !uncertain(err) && !concernsAll
}

// explain extends an error with the API's message and with advice for the user.
func explain(err error) error {
	if e, ok := errors.AsType[*aliyun.FilingError](err); ok && e.Message != "" && e.Message != e.Code {
		err = i18n.Errorf("%w %q", err, e.Message)
	}
	code := aliyun.ErrorCode(err)
	if errors.Is(err, provider.ErrCatalogDenied) && !strings.HasPrefix(code, "InvalidAccessKeyId") {
		return i18n.Errorf("%s: the AccessKey needs these RAM actions: dysms:CreateSmsTemplate, dysms:UpdateSmsTemplate, "+
			"dysms:GetSmsTemplate, dysms:CreateSmsSign, dysms:UpdateSmsSign, dysms:GetSmsSign, dysms:QuerySmsTemplateList, "+
			"dysms:QuerySmsSignList, dysms:QuerySmsQualificationRecord", code)
	}
	switch code {
	case "isv.SIGN_COUNT_OVER_LIMIT":
		return i18n.Errorf("%w; today's quota is used up, so try again after midnight (UTC+8)", err)
	case "isv.TEMPLATE_OVER_LIMIT", "isv.SIGN_OVER_LIMIT":
		return i18n.Errorf("%w; shorten the text or the description", err)
	case "isv.SIGN_NAME_ILLEGAL", "isv.SMS_SIGN_ILLEGAL", "SIGNATURE_BLACKLIST":
		return i18n.Errorf("%w; the signature must be the company's name or trademark", err)
	case "isv.ERROR_TEMPLATE_NOT_MODIFY":
		return i18n.Errorf("%w; only a rejected template can be changed, so add a new draft", err)
	case "template_parameter_count_illegal":
		return i18n.Errorf("%w; a one-time code must have exactly one variable", err)
	}
	return err
}
