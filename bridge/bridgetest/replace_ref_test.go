package bridgetest

import (
	"testing"
	"time"

	"smppbridge/smpp"
)

func TestReplaceCannotFreeRef(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		body := helloRef + sendAtField(time.Hour)
		id := r.post(body, 200, 0).Data.ID
		r.bind("any", smpp.Transmitter).refuses("message with a ref", &smpp.ReplaceSM{MessageID: id, ShortMessage: "other"}, smpp.StatusReplaceFail)
		wantValue(t, "id of the repeated request", r.post(body, 200, 0).Data.ID, id)
	})
}
