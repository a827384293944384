package main

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/smppctl/internal/cli"
)

// The package assumptions tests the run itself, in fake time. This is what comes before it.
func TestDoctorSendAsksFirst(t *testing.T) {
	var calls atomic.Int64
	sim := oldShop(aliyunsim.Template{Code: "SMS_0", Content: "您的验证码是${code}。", Type: aliyunsim.TypeCode})
	out, dir, err := initAgainst(t, sim, func(http.ResponseWriter, *http.Request) bool { calls.Add(1); return false }, "--queue", shopQueue)
	cli.Must(err)
	config := dir + "/smppbridged.yaml"
	wantParts(t, out, "doctor --send PHONE "+config, "Nobody is told", "backup DIR --schedule --config "+config, `Choose "Migration" in the console`)
	t.Chdir(t.TempDir())
	calls.Store(0)
	for _, c := range []struct{ flags, typed, want string }{
		{"--send 13912345678", "", "answer yes"},
		{"--send 13912345678", "\n\nno\n", "answer yes"},
		{"--send 13912345678 --lang zh", "SMS_9\n", "如 SMS_1, SMS_0"},
		{"--send 1391234567 --yes", "", "mainland mobile number"},
		{"--send +85291234567 --yes", "", "no template"},
		{"--send 13912345678 --yes --route other", "", "needs a route"},
		{`--send 13912345678 --yes --params {"code":1}`, "", "exactly these variables: order"},
		{"--send 13912345678 --yes --params order=1", "", "JSON object"},
		{"--send 13912345678 --yes --offline", "", "offline"},
		{"--send 13912345678 --yes --dry-run", "", "<nil>"},
		{"--template SMS_1", "", "needs --send"},
	} {
		_, err := runCommand(t, c.typed, append([]string{"doctor", config}, strings.Fields(c.flags)...)...)
		if files, _ := os.ReadDir("."); !strings.Contains(fmt.Sprint(err), c.want) || len(files) > 0 || calls.Load() > 0 {
			t.Errorf("%+v: error = %v, %d calls, written files: %v", c, err, calls.Load(), files)
		}
	}
}
