package main

import (
	"fmt"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
)

func TestFilingCanBeRehearsed(t *testing.T) {
	cfg := aliyunsim.DevConfig()
	cfg.Filing = aliyunsim.FilingConfig{Approve: true, RejectWords: []string{"柜台"}}
	sim, err := aliyunsim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(sim.Handler())
	defer server.Close()
	t.Chdir(t.TempDir())
	t.Setenv("ALIBABA_CLOUD_ACCESS_KEY_ID", "sim-key")
	t.Setenv("ALIBABA_CLOUD_ACCESS_KEY_SECRET", "sim-secret")
	for name, content := range map[string]string{"wrong.key": "other-key\nother-secret\n", "d.yaml": `drafts:
  - {text: 您预订的图书已到店。, class: notice, signature: 青禾书店, agreed: true}
  - {text: 请到柜台领取图书。, class: notice, signature: 青禾书店, agreed: true}
`} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range []struct{ args, answer, want string }{
		{"file d.yaml", "y", "pass --key-file"},
		{"file d.yaml --plain --key-file wrong.key", "y", "InvalidAccessKeyId"},
		{"file d.yaml --plain", "y", "--sign 青禾书店"},
		{"file --sign 青禾书店 --plain", "y", "is filed"},
		{"file d.yaml --plain", "", "nothing was filed"},
		{"file d.yaml --plain", "y", "2 today (0s apart"},
		{"follow d.yaml --plain", "", "1 approved, 0 in audit, 1 rejected"},
	} {
		out, err := runCommand(t, step.answer, strings.Fields("template "+step.args+" --endpoint "+server.Listener.Addr().String())...)
		if !strings.Contains(fmt.Sprint(out, err), step.want) {
			t.Fatalf("%s: output = %s, error = %v; want %q", step.args, out, err, step.want)
		}
	}
}
