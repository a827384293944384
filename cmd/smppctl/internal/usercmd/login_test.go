package usercmd

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
)

func TestRefusedPasswordIsTriedInTheTerminalsBytes(t *testing.T) {
	t.Setenv("LC_ALL", "zh_CN.GBK")
	const gbk = "\xc3\xdc\xc2\xeb"
	for _, tt := range []struct {
		typed  string
		status int
		want   []string
	}{
		{gbk, http.StatusUnauthorized, []string{"密码", gbk}},
		{gbk, http.StatusForbidden, []string{"密码", gbk}},
		{gbk, http.StatusTooManyRequests, []string{"密码"}},
		{"ascii", http.StatusUnauthorized, []string{"ascii"}},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(tt.status) }))
		defer server.Close()
		var tried []string
		err := tryPassword(cli.Prompter{Terminal: true}, tt.typed, func(password string) error {
			tried = append(tried, password)
			_, err := adminapi.LogIn.Call(t.Context(), adminapi.Client{Addr: server.Listener.Addr().String()}, adminapi.LoginRequest{}, nil)
			return err
		})
		if err == nil || !slices.Equal(tried, tt.want) {
			t.Errorf("status %d: tried %q with the error %v, want %q and an error", tt.status, tried, err, tt.want)
		}
	}
}
