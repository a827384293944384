package notify

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/cluster/testdata/lowport"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
)

const token, secret = "private-token", "SECprivate"

// strictRobot answers like the three services. All robots but WeCom's require a signature.
func strictRobot(w http.ResponseWriter, r *http.Request) {
	var in struct {
		MsgType    string
		Text       struct{ Content string }
		FeishuType string `json:"msg_type"`
		Content    struct{ Text string }
		Timestamp  string
		Sign       string
	}
	isJSON := json.NewDecoder(r.Body).Decode(&in) == nil && r.Method == "POST" && strings.HasPrefix(r.Header.Get("Content-Type"), "application/json")
	signed := func(stamp string, unit time.Duration, got, key, message string) bool {
		n, _ := strconv.ParseInt(stamp, 10, 64)
		mac := hmac.New(sha256.New, []byte(key))
		mac.Write([]byte(message))
		return time.Since(time.Unix(0, n*int64(unit))).Abs() < time.Hour && got == base64.StdEncoding.EncodeToString(mac.Sum(nil))
	}
	q, field, code := r.URL.Query(), "errcode", 0
	switch stamp := q.Get("timestamp"); {
	case strings.HasPrefix(r.URL.Path, "/open-apis/bot/v2/hook/"):
		switch field = "code"; {
		case !strings.HasSuffix(r.URL.Path, "/"+token):
			code = 19001
		case !isJSON || in.FeishuType != "text" || in.Content.Text == "":
			code = 9499
		case !signed(in.Timestamp, time.Second, in.Sign, in.Timestamp+"\n"+secret, ""):
			code = 19021
		}
	case !isJSON || in.MsgType != "text" || in.Text.Content == "":
		code = 40008
	case r.URL.Path == "/robot/send":
		if q.Get("access_token") != token {
			code = 300005
		} else if !signed(stamp, time.Millisecond, q.Get("sign"), secret, stamp+"\n"+secret) {
			code = 310000
		}
	case r.URL.Path != "/cgi-bin/webhook/send":
		fmt.Fprint(w, `{"page":"of a web filter"}`)
		return
	case q.Get("key") != token:
		code = 93000
	case len(in.Text.Content) > 2048:
		code = 40058
	}
	fmt.Fprintf(w, `{%q:%d,"errmsg":%q}`, field, code, r.URL)
}

func robotIn(file string) func() (nodefiles.Robot, error) {
	return (&nodefiles.RobotFile{Config: configs.Notify{URLFile: file}}).Read
}

func TestPost(t *testing.T) {
	hanWord, englishWords := regexp.MustCompile(`\p{Han}{2}`), regexp.MustCompile(`[a-z]+ [a-z]+ [a-z]+`)
	server := httptest.NewServer(http.HandlerFunc(strictRobot))
	defer server.Close()
	closed := "http://" + lowport.FreeAddr(t)
	ding, wecom, feishu := "/robot/send?access_token="+token, "/cgi-bin/webhook/send?key="+token, "/open-apis/bot/v2/hook/"+token
	for content, want := range map[string]string{
		server.URL + ding + "\n" + secret:              "",
		"\ufeff" + server.URL + wecom + "\r\n":         "",
		server.URL + feishu + "\r\n" + secret + "\r\n": "",
		server.URL + ding:                              "310000: check",
		server.URL + ding + "\n" + secret + "2":        "this node's clock",
		server.URL + feishu + "\n" + secret + "2":      "19021: the secret",
		server.URL + wecom + "2":                       "93000: the URL is wrong",
		server.URL + "/filter" + ding:                  "not from DingTalk",
		closed + feishu:                                "no answer from Feishu",
		server.URL + wecom + "\n" + secret:             "remove the second line",
		server.URL + "/" + token:                       "not that of a group robot",
		strings.Repeat(" ", 4096) + server.URL + wecom: "4 KiB",
		"ftp://127.0.0.1" + ding:                       "https://",
		"http://127.0.0.1:port" + ding:                 "not a URL",
		"":                                             "must be the robot's URL",
	} {
		file := filepath.Join(t.TempDir(), "robot")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		err := post(t.Context(), Options{Robot: robotIn(file)}, "smppbridge \"余额\" & <b>")
		if got := fmt.Sprint(err); (err == nil) != (want == "") || !strings.Contains(got, want) || strings.Contains(got, "private") {
			t.Errorf("file %q: error = %v; want %q and no secret", content, err, want)
		}
		if err == nil {
			continue
		}
		chinese := wording.Languages()["zh"].Explain(err)
		cause, _, _ := strings.Cut(chinese, "技术详情")
		if !hanWord.MatchString(cause) || englishWords.MatchString(cause) || strings.Contains(chinese, "private") {
			t.Errorf("file %q: the Chinese error is %s", content, chinese)
		}
	}
}

func TestPostIsSignedAgainWithTheSystemClock(t *testing.T) {
	answers := func(body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) }
	}
	hangsUp := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	ding, feishu := "/robot/send?access_token="+token+"\n", "/open-apis/bot/v2/hook/"+token+"\n"
	for _, tt := range []struct {
		name, file string
		offset     time.Duration // of the corrected clock
		robot      http.HandlerFunc
		requests   int32
		want       string // a part of the error
	}{
		{"the clock is right", ding + secret, 0, strictRobot, 1, "<nil>"},
		{"DingTalk", ding + secret, 8 * time.Hour, strictRobot, 2, "<nil>"},
		{"Feishu", feishu + secret, -8 * time.Hour, strictRobot, 2, "<nil>"},
		{"the secret is wrong", ding + secret + "2", 8 * time.Hour, strictRobot, 2, "310000"},
		{"nothing is signed", ding, 8 * time.Hour, strictRobot, 1, "310000"},
		{"too many posts", ding + secret, 8 * time.Hour, answers(`{"errcode":130101}`), 1, "130101"},
		{"the answer is lost", ding + secret, 8 * time.Hour, hangsUp, 1, "no answer"},
	} {
		var requests atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			requests.Add(1)
			tt.robot(w, r)
		}))
		file := filepath.Join(t.TempDir(), "robot")
		if err := os.WriteFile(file, []byte(server.URL+tt.file), 0o600); err != nil {
			t.Fatal(err)
		}
		now := func() time.Time { return time.Now().Add(tt.offset) }
		err := post(t.Context(), Options{Robot: robotIn(file), Now: now}, "smppbridge")
		server.Close()
		if got := requests.Load(); got != tt.requests || !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%s: %d requests, error %v; want %d and %q", tt.name, got, err, tt.requests, tt.want)
		}
	}
}
