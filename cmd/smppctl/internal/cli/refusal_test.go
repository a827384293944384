package cli

import (
	"errors"
	"strings"
	"testing"

	"smppbridge/cmd/internal/wording"
)

func TestRefusedDrainKeepsTheMembersReasons(t *testing.T) {
	err := errors.New("the node answers 409 Conflict: no other node accepts messages (n2: draining; n3: no answer); " +
		"start or undrain another node first, or use --force")
	const want = "受理短信 (n2: draining; n3: no answer)；"
	if got := explainRefusal(wording.Languages()["zh"], err); !strings.Contains(got, want) {
		t.Errorf("got %q, want it to contain %q", got, want)
	}
}

func TestBareDemandForALoginGetsOneAdvice(t *testing.T) {
	err := errors.New("the node answers 401 Unauthorized: no valid login: run `smppctl login`, or send a valid token")
	const want = "尚未登录或登录已失效：请在命令前加 sudo，或先运行 `smppctl login`"
	if got := adviseSudo(wording.Languages()["zh"], err); got.Error() != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
