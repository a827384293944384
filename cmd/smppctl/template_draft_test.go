package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"smppbridge/cluster/testdata/lowport"
	"smppbridge/cmd/internal/adminapi"
)

// numberedTexts returns 20 lines, each with a different number in place of %d.
func numberedTexts(format string) (lines string) {
	for i := range 20 {
		lines += fmt.Sprintf(format+"\n", 471100+i)
	}
	return lines
}

// startDraftNode starts a fake node and changes into an empty directory. The returned function
// runs "template draft" and checks the output.
func startDraftNode(t *testing.T) (*httptest.Server, func(stdin, args string, want ...string)) {
	t.Chdir(t.TempDir())
	mux := http.NewServeMux()
	mux.HandleFunc("GET /v1/catalog", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"accounts":[{"account":"a","signatures":[{"name":"青禾","state":"passed"}],"registrations":{"青禾":[
			{"signature":"青禾","carrier":"mobile","state":"registered"},
			{"signature":"青禾","carrier":"telecom","state":"refused","reason":"资质不符"}]}}]}`)
	})
	mux.HandleFunc("GET /v1/unmatched", func(w http.ResponseWriter, r *http.Request) {
		json.NewEncoder(w).Encode(adminapi.UnmatchedTexts{Texts: strings.Fields(numberedTexts(r.FormValue("account") + "的雨伞%d已归还。"))})
	})
	srv := &httptest.Server{Listener: lowport.Listen(t), Config: &http.Server{Handler: mux}} // Some tests close it.
	srv.Start()
	t.Cleanup(srv.Close)
	return srv, func(stdin, args string, want ...string) {
		t.Helper()
		out, err := runCommand(t, stdin, strings.Fields("template draft --http "+srv.URL+" "+args)...)
		got := strings.Join(strings.Fields(fmt.Sprint(out, " error: ", err)), " ")
		for _, part := range want {
			if !strings.Contains(got, part) {
				t.Errorf("%s: the output lacks %q (error: %v):\n%s", args, part, err, out)
			}
		}
	}
}

func readPrivateFile(t *testing.T, path string) string {
	t.Helper()
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Fatalf("Stat(%s) = %v, %v; want mode 0600", path, info, err)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestDraftReportsDraftsAndSignatures(t *testing.T) {
	srv, draft := startDraftNode(t)
	chatter := strings.Repeat("test\n", 3)
	texts := numberedTexts("【青禾】签约验证码%d，请勿转发。") + numberedTexts("您的雨伞%d已归还。【远山】") + chatter
	draft(texts, "- --rest rest.txt", "43 texts, 2 signatures", "of new texts to match (measured on 43 texts", "2 drafts match 93.0%", "20 otp 签约验证码${code}，请勿转发。",
		"3 too little fixed text test", "青禾 20 a passed registered unknown refused telecom: 资质不符", "远山 20 a absent", "(none) 3")
	if rest := readPrivateFile(t, "rest.txt"); rest != chatter {
		t.Errorf("rest.txt = %q, want %q", rest, chatter)
	}
	if file := readPrivateFile(t, "drafts.yaml"); !strings.Contains(file, "471100") || !strings.Contains(file, "signature: 远山") {
		t.Errorf("drafts.yaml lacks the sample texts or the signatures:\n%s", file)
	}
	srv.Close()
	draft(texts, "- --no-samples -o bare.yaml", "青禾 20 远山 20", "carriers are unknown", "2 drafts added", "error: <nil>")
	if file := readPrivateFile(t, "bare.yaml"); strings.Contains(file, "4711") {
		t.Errorf("the drafts file contains a sample value despite --no-samples:\n%s", file)
	}
}

func TestDraftKeepsLabelsIfItKnowsTheSignatures(t *testing.T) {
	srv, draft := startDraftNode(t)
	texts := numberedTexts("[借出]您的雨伞%d已登记。") + numberedTexts("[归还]您的雨伞%d已登记。")
	draft(texts, "-", "(${text})您的雨伞", "(none) 40")
	srv.Close()
	draft(texts, "- -o offline.yaml", "借出 20 归还 20")
}

func TestDraftKeepsDecisions(t *testing.T) {
	_, draft := startDraftNode(t)
	const decided = "texts: 5\ndrafts:\n  # Checked by the legal team.\n  - id: 7\n    text: 签约验证码${pin}，请勿转发。\n" +
		"    class: otp\n    agreed: true\n    state: in_audit\n    code: SMS_1\n"
	if err := os.WriteFile("drafts.yaml", []byte(decided), 0o600); err != nil {
		t.Fatal(err)
	}
	draft(numberedTexts("签约验证码%d，请勿转发。"), "-", "matches 100.0%", "0 drafts added, 1 unchanged")
	draft("", "--from node --account shop", "8 20 notice shop的雨伞${number}已归还。", "1 draft added, 1 unchanged")
	draft("", "--from node --account shop", "0 drafts added, 2 unchanged")
	for args, want := range map[string]string{
		"- --rest ./drafts.yaml": "would overwrite", "log --rest log": "would overwrite", "": "either files", "--from node log": "either files",
		"- --account shop": "needs --from node", "- --min-percent NaN": "between 0 and 100", "-": "no text",
	} {
		draft("", args, want)
	}
	if file := readPrivateFile(t, "drafts.yaml"); !strings.HasPrefix(file, decided) {
		t.Errorf("the existing draft changed:\n%s", file)
	}
}
