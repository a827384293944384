package upstream

import (
	"errors"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// Answer.Code holds one of these constants, or the standard name of a command_status.
const (
	codeOK          = "OK"
	codeNoRoute     = "no_route"
	codeNotBound    = "not_bound"
	codeRefused     = "bind_refused"
	codeUnreachable = "unreachable"
	codeTLS         = "tls_failed"
	codeNoLogin     = "no_credentials"
	codeTooLate     = "too_late"
	codeCanceled    = "canceled"
	codeUnsupported = "unsupported"
	codeTimeout     = "timeout"
	codeLost        = "connection_lost"
	codePartial     = "partly_sent"
	codeOther       = "other"
)

// The map "answers" holds the Answer for each failure that has no command_status, such as a
// timeout.
var answers = map[string]provider.Answer{
	codeNoRoute:     retry(codeNoRoute, errcode.NotCalled, provider.Answer{}), // the route was removed from the policy
	codeNotBound:    retry(codeNotBound, errcode.Unreachable, provider.Answer{Outage: true}),
	codeUnreachable: retry(codeUnreachable, errcode.Unreachable, provider.Answer{Outage: true}),
	codeTLS:         retry(codeTLS, errcode.Unreachable, provider.Answer{Outage: true}),
	codeRefused:     retry(codeRefused, errcode.Credentials, provider.Answer{Account: true}),
	codeNoLogin:     retry(codeNoLogin, errcode.Credentials, provider.Answer{Account: true}),
	codeTooLate:     retry(codeTooLate, errcode.NotCalled, provider.Answer{}),
	codeCanceled:    retry(codeCanceled, errcode.NotCalled, provider.Answer{}),
	codeUnsupported: rejected(codeUnsupported, errcode.Content),
	codePartial:     rejected(codePartial, errcode.ProviderInternal),
	codeTimeout:     uncertain(codeTimeout),
	codeLost:        uncertain(codeLost),
}

// retry returns the Answer for an attempt that certainly sent no SMS. The last argument
// provides the flags that describe the cause, such as Outage.
func retry(code, err string, cause provider.Answer) provider.Answer {
	cause.Kind, cause.Ending, cause.Code, cause.Err, cause.Whole = store.OutcomeRetry, store.EndRejected, code, err, true
	return cause
}

func rejected(code, err string) provider.Answer {
	return provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Code: code, Err: err, Whole: true}
}

// uncertain returns the Answer for a submit_sm that was written but got no response.
func uncertain(code string) provider.Answer {
	return provider.Answer{Kind: store.OutcomeUncertain, Code: code, Err: errcode.Uncertain, Outage: true, Whole: true}
}

// statuses maps the error statuses of a submit_sm_resp to Answers (SMPP 3.4, 5.1.3). An
// unlisted status counts as a permanent rejection. Vendor-specific statuses usually mean that
// the message itself is invalid.
var statuses = map[smpp.Status]provider.Answer{
	smpp.StatusThrottled: retry("", errcode.Throttled, provider.Answer{Throttled: true}),
	smpp.StatusMsgQFul:   retry("", errcode.Throttled, provider.Answer{Throttled: true}),

	smpp.StatusSysErr: retry("", errcode.ProviderInternal, provider.Answer{Outage: true, Declined: true}),
	smpp.StatusXTAppn: retry("", errcode.ProviderInternal, provider.Answer{Outage: true, Declined: true}),
	// The standard means a lost bind, which the keepalive detects. YCloud means an invalid number.
	smpp.StatusInvBndSts: retry("", errcode.ProviderInternal, provider.Answer{Outage: true, Declined: true}),

	smpp.StatusBindFail:      retry("", errcode.Permission, provider.Answer{Account: true}),
	smpp.StatusInvPaswd:      retry("", errcode.Permission, provider.Answer{Account: true}),
	smpp.StatusInvSysID:      retry("", errcode.Permission, provider.Answer{Account: true}),
	smpp.StatusProhibited:    retry("", errcode.Permission, provider.Answer{Account: true}),
	smpp.StatusSerTypUnauth:  retry("", errcode.Permission, provider.Answer{Account: true}),
	smpp.StatusSerTypDenied:  retry("", errcode.Permission, provider.Answer{Account: true}),
	smpp.StatusSerTypUnavail: retry("", errcode.Permission, provider.Answer{Account: true}),

	smpp.StatusInvDstAdr:         rejected("", errcode.InvalidNumber),
	smpp.StatusInvDstTON:         rejected("", errcode.InvalidNumber),
	smpp.StatusInvDstNPI:         rejected("", errcode.InvalidNumber),
	smpp.StatusInvDstAddrSubunit: rejected("", errcode.InvalidNumber),
	smpp.StatusInvSrcAdr:         rejected("", errcode.Sender),
	smpp.StatusInvSrcTON:         rejected("", errcode.Sender),
	smpp.StatusInvSrcNPI:         rejected("", errcode.Sender),
	smpp.StatusInvSrcAddrSubunit: rejected("", errcode.Sender),
	smpp.StatusInvMsgLen:         rejected("", errcode.TooLong),
	smpp.StatusInvDCS:            rejected("", errcode.Content),
	smpp.StatusInvDftMsgID:       rejected("", errcode.Template),
	smpp.StatusInvCmdLen:         rejected("", errcode.Parameter),
	smpp.StatusInvCmdID:          rejected("", errcode.Parameter),
	smpp.StatusInvEsmClass:       rejected("", errcode.Parameter),
	smpp.StatusInvExpiry:         rejected("", errcode.Parameter),
	smpp.StatusInvSched:          rejected("", errcode.Parameter),
	smpp.StatusInvSerTyp:         rejected("", errcode.Parameter),
	smpp.StatusInvPrtFlg:         rejected("", errcode.Parameter),
	smpp.StatusInvRegDlvFlg:      rejected("", errcode.Parameter),
	smpp.StatusInvOptParStream:   rejected("", errcode.Parameter),
	smpp.StatusOptParNotAllwd:    rejected("", errcode.Parameter),
	smpp.StatusInvParLen:         rejected("", errcode.Parameter),
	smpp.StatusMissingOptParam:   rejected("", errcode.Parameter),
	smpp.StatusInvOptParamVal:    rejected("", errcode.Parameter),
}

// Errs returns the receipt's "err" for each known value of Answer.Code, for the manual.
func Errs() map[string]string {
	errs := map[string]string{}
	for code, a := range answers {
		errs[code] = a.Err
	}
	for status, a := range statuses {
		errs[status.String()] = a.Err
	}
	return errs
}

// refusal returns the Answer for a status other than ESME_ROK.
func refusal(st smpp.Status) provider.Answer {
	a, ok := statuses[st]
	if !ok {
		a = rejected("", errcode.Other)
	}
	a.Code, a.Said = codeOf(st), st.String()
	if a.Code == codeOther {
		a.Cause = errors.New("unknown status " + a.Said)
	}
	return a
}

// codeOf returns the standard name of a status. It returns codeOther for non-standard statuses,
// to limit the number of metric labels.
func codeOf(st smpp.Status) string {
	if _, ok := smpp.ParseStatus(st.String()); ok {
		return st.String()
	}
	return codeOther
}

func accepted(bizID string) provider.Answer {
	return provider.Answer{Kind: store.OutcomeAccepted, BizID: bizID, Code: codeOK, Whole: true}
}
