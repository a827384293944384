package cmppadapter

import (
	"testing"

	"smppbridge/cmd/internal/cmpp"
	"smppbridge/smpp"
)

// A client repeats a SUBMIT only after ResultLater, so each temporary refusal must get that result.
func TestSubmitResult(t *testing.T) {
	for status, want := range map[smpp.Status]uint32{
		smpp.StatusOK:          0,
		smpp.StatusThrottled:   cmpp.ResultLater,
		smpp.StatusMsgQFul:     cmpp.ResultLater,
		smpp.StatusSysErr:      cmpp.ResultLater,
		smpp.StatusInvMsgLen:   cmpp.ResultTooLong,
		smpp.StatusInvSrcAdr:   cmpp.ResultSource,
		smpp.StatusInvDstAdr:   cmpp.ResultDestination,
		smpp.StatusInvDftMsgID: cmpp.ResultNoTemplate,
		smpp.StatusInvDCS:      cmpp.ResultFormat,
		smpp.StatusInvSched:    cmpp.ResultSendAt,
		smpp.StatusInvExpiry:   cmpp.ResultValidUntil,
		smpp.StatusSubmitFail:  cmpp.ResultOther,
	} {
		if got := submitResult(status); got != want {
			t.Errorf("submitResult(%v) = %d, want %d", status, got, want)
		}
	}
}
