package describe

import (
	"fmt"

	"smppbridge/bridge"
	"smppbridge/cmd/internal/adminapi"
)

// Canceller names the party that cancelled a message, such as "the client".
func Canceller(m *adminapi.Message) string {
	switch {
	case m.Operator != "":
		return "the operator " + m.Operator
	case m.CancelledBy == adminapi.CancelledByOperator:
		return "an operator"
	case m.CancelledBy == adminapi.CancelledByClient:
		return "the client"
	}
	return "the client or an operator"
}

// Wait explains one reason why a message is not sent yet.
func Wait(w bridge.Wait) string {
	switch {
	case w.Per != "":
		return fmt.Sprintf("The phone number has reached its limit of %d per %s.", w.Limit, w.Per)
	case w.PauseReason != "":
		return w.Detail + " Reason for the pause: " + w.PauseReason
	}
	return w.Detail
}
