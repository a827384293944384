package aliyunsim

import (
	"cmp"
	"context"
	"strings"
	"time"
)

// execute simulates sending the messages of an API call. It records them under one BizId
// (Alibaba Cloud's id for the call) and schedules their delivery reports. The messages count as
// sent even if the response is lost.
func (s *Server) execute(c *call, list []checked, outID string, biz int64, now time.Time) {
	outID = strings.Clone(outID) // Without a copy, the string would keep the whole request in memory.
	params := ""
	delay := s.cfg.Reports.Delay + s.faults.jitter(s.cfg.Reports.Jitter)
	var early batch
	for i, m := range list {
		if i == 0 || m.params != list[i-1].params {
			params = strings.Clone(m.params)
		}
		f := s.faults.ofReport(m.phone)
		wait := delay + f.late
		if f.early {
			wait = 0
		}
		r := record{at: now.UnixMilli(), due: now.Add(wait).UnixMilli(), biz: biz, phone: m.phone, account: c.account,
			listed: now.Add(s.cfg.DetailLag + f.unlisted).UnixMilli(), template: m.template, api: c.action, sign: m.sign, params: params, outID: outID,
			parts: uint8(min(parts(m.length), 255))}
		if !m.outcome.NoReport && !f.none {
			r.errCode = cmp.Or(f.errCode, m.outcome.ErrCode, codeDelivered)
			r.state = s.firstState(&r, f)
		}
		rep := report{noOutID: f.noOutID || s.hidesOutID(&r)}
		rep.record, rep.seq = s.ledger.add(r)
		if r.state == StateNone || r.state == StateLost {
			continue
		}
		if f.early && !s.enqueueReport(rep) {
			early.reports = append(early.reports, rep)
		}
		s.schedule(rep, f, wait)
	}
	s.counters.executed.Add(int64(len(list)))
	if len(early.reports) > 0 {
		s.pusher.post(context.WithoutCancel(c.r.Context()), early)
	}
}

// hidesOutID reports whether the row and the report of a message lack its OutId.
func (s *Server) hidesOutID(r *record) bool {
	return s.cfg.NoOutIDs || s.cfg.NoBatchOutIDs && r.api == "SendBatchSms"
}

// firstState returns the initial state of a report.
func (s *Server) firstState(r *record, f reportFault) State {
	switch {
	case !s.pusher.enabled() && s.reportQueue(r) == nil:
		return StateNone
	case f.lose:
		return StateLost
	case f.withhold && !f.early:
		return StateWithheld
	}
	return StatePending
}

// schedule queues a delivery report and applies the injected faults in f. An early report
// (f.early) is not queued here, because Server.execute sends it before the API response.
func (s *Server) schedule(r report, f reportFault, wait time.Duration) {
	switch {
	case f.early:
	case f.withhold:
		s.pusher.withhold(r)
	default:
		s.pusher.add(r, wait)
	}
	if f.duplicate {
		s.pusher.add(r, wait+f.again)
	}
}
