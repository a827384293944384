package doctor

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/httpcall"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/internal/wording/accounterror"
	"smppbridge/configs"
)

// passing lists the beginnings of the codes of errors that end by themselves.
var passing = [...]string{"Throttling", "isp.SYSTEM_ERROR", "InternalError", "ServiceUnavailable"}

// Cure returns the key of the advice for a failed query. It returns "" if no answer came. Only
// then may the network be at fault.
func Cure(err error) string {
	if code := aliyun.AnsweredCode(err); code != "" {
		return CureOfCode(code)
	}
	switch aliyun.ErrorCode(err) {
	case httpcall.BadAnswer, "server_error", "other":
		return "cure.odd_answer"
	}
	return ""
}

// CureOfCode is like Cure, for a code of the API.
func CureOfCode(code string) string {
	if e, ok := accounterror.Of(code); ok {
		return e.Cure
	}
	for _, prefix := range passing {
		if strings.HasPrefix(code, prefix) {
			return "cure.later"
		}
	}
	return "cure.refused"
}

// Describe returns the text of a query's error, with the API's whole code.
func Describe(err error) string {
	family, whole := aliyun.ErrorCode(err), aliyun.AnsweredCode(err)
	if family == "" || whole == "" {
		return err.Error()
	}
	return strings.Replace(err.Error(), ": "+family, ": "+whole, 1)
}

// QueueCure returns the key of the advice for an error of TryQueue.
func QueueCure(err error) string {
	switch cure := Cure(err); {
	case IsOnlyLook(err) && cure != "" && cure != "cure.later":
		return "cure.queue_look"
	case cure == "cure.denied": // A queue of another account is denied too.
		return "cure.queue_denied"
	case cure == "cure.refused":
		return "cure.queue_name"
	default:
		return cmp.Or(cure, "cure.queue_no_answer")
	}
}

// IsOnlyLook reports whether TryQueue got the queue's token, and only its look at the messages failed.
func IsOnlyLook(err error) bool {
	var look interface{ OnlyLook() }
	return errors.As(err, &look)
}

// TryQueue checks that a node could read a queue. It takes no message.
func TryQueue(ctx context.Context, q *configs.Queue, keys aliyun.Credentials) error {
	client, err := aliyun.New(aliyun.Config{})
	if err != nil {
		return err
	}
	return client.TryQueue(ctx, nodefiles.AliyunQueue(q, keys))
}
