package upstream

import (
	"errors"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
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

// These are the error codes for a receipt's "err" field. Routes to cloud APIs use the same
// codes, so an ESME does not need to know which route was used.
const (
	errSystem      = "021"
	errTemplate    = "031"
	errDestination = "033"
	errParameter   = "036"
	errLength      = "044"
	errContent     = "051"
	errSource      = "053"
	errPermission  = "055"
	errCredentials = "060"
	errThrottled   = "096"
	errUnreachable = "097"
	errNotMade     = "098"
	errUncertain   = "099"
	errOther       = "199"
)

// The map "answers" holds the Answer for each failure that has no command_status, such as a
// timeout.
var answers = map[string]provider.Answer{
	codeNoRoute:     retry(codeNoRoute, errNotMade, provider.Answer{}), // the route was removed from the policy
	codeNotBound:    retry(codeNotBound, errUnreachable, provider.Answer{Outage: true}),
	codeUnreachable: retry(codeUnreachable, errUnreachable, provider.Answer{Outage: true}),
	codeTLS:         retry(codeTLS, errUnreachable, provider.Answer{Outage: true}),
	codeRefused:     retry(codeRefused, errCredentials, provider.Answer{Account: true}),
	codeNoLogin:     retry(codeNoLogin, errCredentials, provider.Answer{Account: true}),
	codeTooLate:     retry(codeTooLate, errNotMade, provider.Answer{}),
	codeCanceled:    retry(codeCanceled, errNotMade, provider.Answer{}),
	codeUnsupported: rejected(codeUnsupported, errContent),
	codePartial:     rejected(codePartial, errSystem),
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
	return provider.Answer{Kind: store.OutcomeUncertain, Code: code, Err: errUncertain, Outage: true, Whole: true}
}

// statuses maps the error statuses of a submit_sm_resp to Answers (SMPP 3.4, 5.1.3). An
// unlisted status counts as a permanent rejection. Vendor-specific statuses usually mean that
// the message itself is invalid.
var statuses = map[smpp.Status]provider.Answer{
	smpp.StatusThrottled: retry("", errThrottled, provider.Answer{Throttled: true}),
	smpp.StatusMsgQFul:   retry("", errThrottled, provider.Answer{Throttled: true}),

	smpp.StatusSysErr:    retry("", errSystem, provider.Answer{Outage: true, Declined: true}),
	smpp.StatusXTAppn:    retry("", errSystem, provider.Answer{Outage: true, Declined: true}),
	smpp.StatusInvBndSts: retry("", errSystem, provider.Answer{Outage: true}),

	smpp.StatusBindFail:      retry("", errPermission, provider.Answer{Account: true}),
	smpp.StatusInvPaswd:      retry("", errPermission, provider.Answer{Account: true}),
	smpp.StatusInvSysID:      retry("", errPermission, provider.Answer{Account: true}),
	smpp.StatusProhibited:    retry("", errPermission, provider.Answer{Account: true}),
	smpp.StatusSerTypUnauth:  retry("", errPermission, provider.Answer{Account: true}),
	smpp.StatusSerTypDenied:  retry("", errPermission, provider.Answer{Account: true}),
	smpp.StatusSerTypUnavail: retry("", errPermission, provider.Answer{Account: true}),

	smpp.StatusInvDstAdr:         rejected("", errDestination),
	smpp.StatusInvDstTON:         rejected("", errDestination),
	smpp.StatusInvDstNPI:         rejected("", errDestination),
	smpp.StatusInvDstAddrSubunit: rejected("", errDestination),
	smpp.StatusInvSrcAdr:         rejected("", errSource),
	smpp.StatusInvSrcTON:         rejected("", errSource),
	smpp.StatusInvSrcNPI:         rejected("", errSource),
	smpp.StatusInvSrcAddrSubunit: rejected("", errSource),
	smpp.StatusInvMsgLen:         rejected("", errLength),
	smpp.StatusInvDCS:            rejected("", errContent),
	smpp.StatusInvDftMsgID:       rejected("", errTemplate),
	smpp.StatusInvCmdLen:         rejected("", errParameter),
	smpp.StatusInvCmdID:          rejected("", errParameter),
	smpp.StatusInvEsmClass:       rejected("", errParameter),
	smpp.StatusInvExpiry:         rejected("", errParameter),
	smpp.StatusInvSched:          rejected("", errParameter),
	smpp.StatusInvSerTyp:         rejected("", errParameter),
	smpp.StatusInvPrtFlg:         rejected("", errParameter),
	smpp.StatusInvRegDlvFlg:      rejected("", errParameter),
	smpp.StatusInvOptParStream:   rejected("", errParameter),
	smpp.StatusOptParNotAllwd:    rejected("", errParameter),
	smpp.StatusInvParLen:         rejected("", errParameter),
	smpp.StatusMissingOptParam:   rejected("", errParameter),
	smpp.StatusInvOptParamVal:    rejected("", errParameter),
}

// refusal returns the Answer for a status other than ESME_ROK.
func refusal(st smpp.Status) provider.Answer {
	a, ok := statuses[st]
	if !ok {
		a = rejected("", errOther)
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
