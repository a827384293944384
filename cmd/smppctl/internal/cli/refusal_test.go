package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

// errorOfCall returns the error that a client gets if a node refuses its request.
func errorOfCall(t *testing.T, refusal error, token string) error {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { adminapi.WriteError(w, refusal) }))
	defer server.Close()
	node := adminapi.Client{Addr: server.URL, Tokens: adminapi.Tokens{Value: token}}
	_, err := adminapi.GetStatus.Call(t.Context(), node, adminapi.Empty{}, nil)
	return err
}

func TestRefusedDrainKeepsTheMembersReasons(t *testing.T) {
	err := errorOfCall(t, wording.Refuse(http.StatusConflict, "last_node", " (n2: draining; n3: no answer)"), "")
	const want = "受理短信 (n2: draining; n3: no answer)"
	if got := explainMistake(wording.Languages()["zh"], err); !strings.Contains(got, want) {
		t.Errorf("got %q, want it to contain %q", got, want)
	}
}

func TestBareDemandForALoginGetsOneAdvice(t *testing.T) {
	err := errorOfCall(t, wording.Refuse(http.StatusUnauthorized, adminapi.CauseNoLogin), "")
	const want = "尚未登录或登录已失效：请在命令前加 sudo，或先运行 `smppctl login`"
	if got := adviseSudo(wording.Languages()["zh"], err); got.Error() != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTranslatedRefusalKeepsTheClientsAdvice(t *testing.T) {
	err := errorOfCall(t, wording.Refuse(http.StatusUnauthorized, adminapi.CauseNoLogin), "smppb_expired")
	got := wording.Languages()["zh"].CallError(err)
	if !strings.HasPrefix(got, "尚未登录") || !strings.Contains(got, adminapi.TokenEnv) {
		t.Errorf("got %q, want the Chinese sentence and the advice about %s", got, adminapi.TokenEnv)
	}
}
