package accept

import (
	"testing"

	"smppbridge/smpp"
)

func TestCommonStatus(t *testing.T) {
	tests := []struct {
		in   []smpp.Status
		want smpp.Status
	}{
		{[]smpp.Status{smpp.StatusInvDstAdr}, smpp.StatusInvDstAdr},
		{[]smpp.Status{smpp.StatusInvDstAdr, smpp.StatusInvDstAdr}, smpp.StatusInvDstAdr},
		{[]smpp.Status{smpp.StatusInvDstAdr, smpp.StatusCntSubDL}, smpp.StatusSubmitFail},
		{[]smpp.Status{smpp.StatusInvDstAdr, smpp.StatusThrottled}, smpp.StatusThrottled},
		{[]smpp.Status{smpp.StatusCntSubDL, smpp.StatusMsgQFul, smpp.StatusThrottled}, smpp.StatusMsgQFul},
	}
	for _, tt := range tests {
		if got := CommonStatus(tt.in); got != tt.want {
			t.Errorf("CommonStatus(%v) = %v, want %v", tt.in, got, tt.want)
		}
	}
}
