package tencentsim

import (
	"cmp"
	"slices"
	"time"
)

func (m *SMS) reportStatus() string {
	if m.Code == "DELIVRD" {
		return "SUCCESS"
	}
	return "FAIL"
}

func (s *Server) queriedReport(m *SMS) object {
	country, number := splitPhone(m.Phone)
	report := object{
		"SerialNo": m.SerialNo, "PhoneNumber": m.Phone, "CountryCode": country, "SubscriberNumber": number, "SessionContext": "",
		"ReportStatus": m.reportStatus(), "Description": m.Code, "UserReceiveTime": m.SentAt.Add(s.cfg.ReportDelay).Unix(),
	}
	if s.cfg.QueryContext {
		report["SessionContext"] = m.SessionContext
	}
	return report
}

func (s *Server) queryReports(c *call) object {
	now := s.cfg.Now()
	end := cmp.Or(c.EndTime, now.Unix())
	switch {
	case !phoneShape.MatchString(c.PhoneNumber):
		return failure("InvalidParameterValue.IncorrectPhoneNumber")
	case c.Offset != 0:
		return failure("InvalidParameterValue.OffsetVerifyFail")
	case c.BeginTime < now.Add(-7*24*time.Hour).Unix():
		return failure("InvalidParameterValue.BeginTimeVerifyFail")
	case c.BeginTime > end:
		return failure("InvalidParameterValue.InvalidStartTime")
	}
	var list []object
	for _, m := range slices.Backward(s.byPhone[c.PhoneNumber]) {
		if at := m.SentAt.Unix(); at >= c.BeginTime && at <= end && !m.listedAt.After(now) {
			list = append(list, s.queriedReport(m))
		}
	}
	return object{"PullSmsSendStatusSet": c.page(list)}
}

// listRecords answers DescribeSendRecordList. A refused message has no SerialNo, as in the answer
// of SendSms.
func (s *Server) listRecords(c *call) object {
	now := s.cfg.Now()
	end := cmp.Or(c.EndTime, now.Unix())
	switch c.Limit = cmp.Or(c.Limit, 20); {
	case !phoneShape.MatchString(c.PhoneNumber):
		return failure("InvalidParameterValue.IncorrectPhoneNumber")
	case c.Limit > 50:
		return failure("InvalidParameterValue.LimitVerifyFail")
	case c.BeginTime < now.Add(-72*time.Hour).Unix():
		return failure("InvalidParameterValue.BeginTimeVerifyFail")
	case c.BeginTime > end || end > now.Unix():
		return failure("InvalidParameterValue.InvalidStartTime")
	}
	var list []object
	for _, m := range slices.Backward(s.byPhone[c.PhoneNumber]) {
		record := object{"PhoneNumber": m.Phone, "SerialNo": m.SerialNo, "SendTime": m.SentAt.Unix(), "SendStatus": 3, "RequestCode": "Ok"}
		switch at := m.SentAt.Unix(); {
		case at < c.BeginTime || at > end:
			continue
		case m.listedAt.After(now):
		case m.Code == "DELIVRD":
			record["SendStatus"], record["StatusCode"], record["UserReceiveTime"] = 2, m.Code, m.SentAt.Add(s.cfg.ReportDelay).Unix()
		default:
			record["SendStatus"], record["StatusCode"] = 4, m.Code
		}
		list = append(list, record)
	}
	for _, r := range slices.Backward(s.refused) {
		if r.phone == c.PhoneNumber && r.at >= c.BeginTime && r.at <= end {
			list = append(list, object{"PhoneNumber": r.phone, "SerialNo": "", "SendTime": r.at, "SendStatus": 1, "RequestCode": r.code})
		}
	}
	slices.SortStableFunc(list, func(a, b object) int { return cmp.Compare(b["SendTime"].(int64), a["SendTime"].(int64)) })
	return object{"SendRecordSet": c.page(list), "TotalCount": len(list)}
}

func (s *Server) pullReports(c *call) object {
	if !s.cfg.Queues {
		return failure("UnauthorizedOperation.RequestPermissionDeny")
	}
	list, now := []object{}, s.cfg.Now()
	s.reportQueue = slices.DeleteFunc(s.reportQueue, func(m *SMS) bool {
		if len(list) == c.Limit || m.listedAt.After(now) {
			return false
		}
		list = append(list, s.queriedReport(m))
		return true
	})
	return object{"PullSmsSendStatusSet": list}
}

func (s *Server) pullReplies(c *call) object {
	if !s.cfg.Queues {
		return failure("UnauthorizedOperation.RequestPermissionDeny")
	}
	list := c.page(s.replyQueue)
	s.replyQueue = s.replyQueue[len(list):]
	return object{"PullSmsReplyStatusSet": list}
}

func (s *Server) listTemplates(c *call) object {
	var list []object
	for _, t := range s.cfg.Templates {
		if t.serves(c.International) {
			list = append(list, object{"TemplateId": t.ID, "TemplateContent": t.Text, "International": t.International, "StatusCode": t.Status})
		}
	}
	return object{"DescribeTemplateStatusSet": c.page(list)}
}

func (s *Server) listSignatures(c *call) object {
	var list []object
	for i, sign := range s.cfg.Signatures {
		if sign.International == c.International {
			list = append(list, object{"SignId": i + 1, "SignName": sign.Name, "International": sign.International, "StatusCode": sign.Status})
		}
	}
	c.Limit = cmp.Or(c.Limit, 10)
	return object{"DescribeSignListStatusSet": c.page(list)}
}

func (c *call) page(list []object) []object {
	list = list[min(c.Offset, len(list)):]
	return append([]object{}, list[:min(c.Limit, len(list))]...)
}
