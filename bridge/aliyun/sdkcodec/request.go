// Package sdkcodec encodes the request types and decodes the response types of Alibaba Cloud's
// Dysmsapi SDK. Unlike the SDK's own conversions, it uses no reflection.
//
//	request.go   converts requests to parameters
//	response.go  fills response bodies
//	object.go    reads the fields of a JSON object
package sdkcodec

import (
	"strconv"

	dysms "github.com/alibabacloud-go/dysmsapi-20170525/v3/client"

	"smppbridge/bridge/aliyun/acs"
)

// SendSms converts r to URL query parameters.
func SendSms(r *dysms.SendSmsRequest) acs.Params {
	query := ownerParams(r.OwnerId, r.ResourceOwnerAccount, r.ResourceOwnerId)
	setText(query, "OutId", r.OutId)
	setText(query, "PhoneNumbers", r.PhoneNumbers)
	setText(query, "SignName", r.SignName)
	setText(query, "SmsUpExtendCode", r.SmsUpExtendCode)
	setText(query, "TemplateCode", r.TemplateCode)
	setText(query, "TemplateParam", r.TemplateParam)
	return query
}

// SendBatchSms converts r to URL query parameters and to form fields for the request body.
func SendBatchSms(r *dysms.SendBatchSmsRequest) (query, form acs.Params) {
	query, form = ownerParams(r.OwnerId, r.ResourceOwnerAccount, r.ResourceOwnerId), acs.Params{}
	setText(query, "OutId", r.OutId)
	setText(form, "PhoneNumberJson", r.PhoneNumberJson)
	setText(form, "SignNameJson", r.SignNameJson)
	setText(query, "SmsUpExtendCodeJson", r.SmsUpExtendCodeJson)
	setText(query, "TemplateCode", r.TemplateCode)
	setText(form, "TemplateParamJson", r.TemplateParamJson)
	return query, form
}

// QuerySendDetails converts r to URL query parameters.
func QuerySendDetails(r *dysms.QuerySendDetailsRequest) acs.Params {
	query := ownerParams(r.OwnerId, r.ResourceOwnerAccount, r.ResourceOwnerId)
	setText(query, "BizId", r.BizId)
	setNumber(query, "CurrentPage", r.CurrentPage)
	setNumber(query, "PageSize", r.PageSize)
	setText(query, "PhoneNumber", r.PhoneNumber)
	setText(query, "SendDate", r.SendDate)
	return query
}

// QuerySendStatistics converts r to URL query parameters.
func QuerySendStatistics(r *dysms.QuerySendStatisticsRequest) acs.Params {
	query := ownerParams(r.OwnerId, r.ResourceOwnerAccount, r.ResourceOwnerId)
	setText(query, "EndDate", r.EndDate)
	setNumber(query, "IsGlobe", r.IsGlobe)
	setNumber(query, "PageIndex", r.PageIndex)
	setNumber(query, "PageSize", r.PageSize)
	setText(query, "SignName", r.SignName)
	setText(query, "StartDate", r.StartDate)
	setNumber(query, "TemplateType", r.TemplateType)
	return query
}

// QuerySmsTemplateList converts r to URL query parameters.
func QuerySmsTemplateList(r *dysms.QuerySmsTemplateListRequest) acs.Params {
	query := ownerParams(r.OwnerId, r.ResourceOwnerAccount, r.ResourceOwnerId)
	setNumber(query, "PageIndex", r.PageIndex)
	setNumber(query, "PageSize", r.PageSize)
	return query
}

// QuerySmsSignList converts r to URL query parameters.
func QuerySmsSignList(r *dysms.QuerySmsSignListRequest) acs.Params {
	return QuerySmsTemplateList((*dysms.QuerySmsTemplateListRequest)(r))
}

// ownerParams returns the parameters that all requests have.
func ownerParams(ownerID *int64, resourceAccount *string, resourceID *int64) acs.Params {
	query := acs.Params{}
	setNumber(query, "OwnerId", ownerID)
	setText(query, "ResourceOwnerAccount", resourceAccount)
	setNumber(query, "ResourceOwnerId", resourceID)
	return query
}

func setText(p acs.Params, name string, value *string) {
	if value != nil {
		p[name] = *value
	}
}

func setNumber[T int32 | int64](p acs.Params, name string, value *T) {
	if value != nil {
		p[name] = strconv.FormatInt(int64(*value), 10)
	}
}
