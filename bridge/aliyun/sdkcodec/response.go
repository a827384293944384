package sdkcodec

import dysms "github.com/alibabacloud-go/dysmsapi-20170525/v3/client"

// SendSmsBody decodes the answer to SendSms. The answer to SendBatchSms has the same fields.
func SendSmsBody(o *Object) dysms.SendSmsResponseBody {
	return dysms.SendSmsResponseBody{
		BizId:     text(o, "BizId"),
		Code:      text(o, "Code"),
		Message:   text(o, "Message"),
		RequestId: text(o, "RequestId"),
	}
}

// DetailsBody decodes the answer to QuerySendDetails.
func DetailsBody(o *Object) dysms.QuerySendDetailsResponseBody {
	return dysms.QuerySendDetailsResponseBody{
		Code:              text(o, "Code"),
		Message:           text(o, "Message"),
		RequestId:         text(o, "RequestId"),
		SmsSendDetailDTOs: nested(o, o.Fields["SmsSendDetailDTOs"], detailList),
		TotalCount:        text(o, "TotalCount"),
	}
}

func detailList(o *Object) dysms.QuerySendDetailsResponseBodySmsSendDetailDTOs {
	return dysms.QuerySendDetailsResponseBodySmsSendDetailDTOs{
		SmsSendDetailDTO: list(o, "SmsSendDetailDTO", detail),
	}
}

func detail(o *Object) dysms.QuerySendDetailsResponseBodySmsSendDetailDTOsSmsSendDetailDTO {
	return dysms.QuerySendDetailsResponseBodySmsSendDetailDTOsSmsSendDetailDTO{
		Content:      text(o, "Content"),
		ErrCode:      text(o, "ErrCode"),
		OutId:        text(o, "OutId"),
		PhoneNum:     text(o, "PhoneNum"),
		ReceiveDate:  text(o, "ReceiveDate"),
		SendDate:     text(o, "SendDate"),
		SendStatus:   number[int64](o, "SendStatus"),
		TemplateCode: text(o, "TemplateCode"),
	}
}

// StatisticsBody decodes the answer to QuerySendStatistics.
func StatisticsBody(o *Object) dysms.QuerySendStatisticsResponseBody {
	return dysms.QuerySendStatisticsResponseBody{
		Code:      text(o, "Code"),
		Data:      nested(o, o.Fields["Data"], statisticsList),
		Message:   text(o, "Message"),
		RequestId: text(o, "RequestId"),
	}
}

func statisticsList(o *Object) dysms.QuerySendStatisticsResponseBodyData {
	return dysms.QuerySendStatisticsResponseBodyData{
		TargetList: list(o, "TargetList", statisticsRow),
		TotalSize:  number[int64](o, "TotalSize"),
	}
}

func statisticsRow(o *Object) dysms.QuerySendStatisticsResponseBodyDataTargetList {
	return dysms.QuerySendStatisticsResponseBodyDataTargetList{
		NoRespondedCount:      number[int64](o, "NoRespondedCount"),
		RespondedFailCount:    number[int64](o, "RespondedFailCount"),
		RespondedSuccessCount: number[int64](o, "RespondedSuccessCount"),
		SendDate:              text(o, "SendDate"),
		TotalCount:            number[int64](o, "TotalCount"),
	}
}

// TemplateListBody decodes the answer to QuerySmsTemplateList.
func TemplateListBody(o *Object) dysms.QuerySmsTemplateListResponseBody {
	return dysms.QuerySmsTemplateListResponseBody{
		Code:            text(o, "Code"),
		CurrentPage:     number[int32](o, "CurrentPage"),
		Message:         text(o, "Message"),
		PageSize:        number[int32](o, "PageSize"),
		RequestId:       text(o, "RequestId"),
		SmsTemplateList: list(o, "SmsTemplateList", template),
		TotalCount:      number[int64](o, "TotalCount"),
	}
}

func template(o *Object) dysms.QuerySmsTemplateListResponseBodySmsTemplateList {
	return dysms.QuerySmsTemplateListResponseBodySmsTemplateList{
		AuditStatus:       text(o, "AuditStatus"),
		CreateDate:        text(o, "CreateDate"),
		OrderId:           text(o, "OrderId"),
		OuterTemplateType: number[int32](o, "OuterTemplateType"),
		Reason:            nested(o, o.Fields["Reason"], templateReason),
		TemplateCode:      text(o, "TemplateCode"),
		TemplateContent:   text(o, "TemplateContent"),
		TemplateName:      text(o, "TemplateName"),
		TemplateType:      number[int32](o, "TemplateType"),
	}
}

func templateReason(o *Object) dysms.QuerySmsTemplateListResponseBodySmsTemplateListReason {
	return dysms.QuerySmsTemplateListResponseBodySmsTemplateListReason{
		RejectDate:    text(o, "RejectDate"),
		RejectInfo:    text(o, "RejectInfo"),
		RejectSubInfo: text(o, "RejectSubInfo"),
	}
}

// SignListBody decodes the answer to QuerySmsSignList.
func SignListBody(o *Object) dysms.QuerySmsSignListResponseBody {
	return dysms.QuerySmsSignListResponseBody{
		Code:        text(o, "Code"),
		CurrentPage: number[int32](o, "CurrentPage"),
		Message:     text(o, "Message"),
		PageSize:    number[int32](o, "PageSize"),
		RequestId:   text(o, "RequestId"),
		SmsSignList: list(o, "SmsSignList", sign),
		TotalCount:  number[int64](o, "TotalCount"),
	}
}

func sign(o *Object) dysms.QuerySmsSignListResponseBodySmsSignList {
	return dysms.QuerySmsSignListResponseBodySmsSignList{
		AuditStatus:  text(o, "AuditStatus"),
		BusinessType: text(o, "BusinessType"),
		CreateDate:   text(o, "CreateDate"),
		OrderId:      text(o, "OrderId"),
		Reason:       nested(o, o.Fields["Reason"], signReason),
		SignName:     text(o, "SignName"),
	}
}

func signReason(o *Object) dysms.QuerySmsSignListResponseBodySmsSignListReason {
	return dysms.QuerySmsSignListResponseBodySmsSignListReason(templateReason(o))
}
