package dialect

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"smppbridge/configs"
	"smppbridge/smpp"
)

func testDialect(path string) *Dialect {
	return Find([]configs.Dialect{
		{Path: "/k", Like: "kannel"}, {Path: "/j", Like: "jasmin"}, {Path: "/a", Like: "alertmanager"},
		{Path: "/own", Fields: configs.DialectFields{Ref: "no"}, Empty: []string{"at"}},
		{Path: "/gbk", Charset: "gbk", Answer: configs.DialectAnswer{OK: "成功${count}", Status: 200}},
		{Path: "/url", URLEncoded: true}, {Path: "/urlgbk", URLEncoded: true, Charset: "gbk"}, {Path: "/urlk", URLEncoded: true, Like: "kannel"},
		{Path: "/xml", Answer: configs.DialectAnswer{Type: "text/xml", Refused: "<r>${code} ${message}</r>"}},
		{Path: "/html", Answer: configs.DialectAnswer{Type: "text/HTML"}},
		{Path: "/json", Answer: configs.DialectAnswer{Type: "application/json", Refused: `{"m":"${message}"}`}},
		{Path: "/form", Like: "kannel", Account: "fixed", Answer: configs.DialectAnswer{Type: "application/x-www-form-urlencoded", Refused: "m=${message}"}},
	}, path)
}

// summary lists the parts of a request that are set, or only its fault.
func summary(q Request, now time.Time) string {
	if q.Fault != nil {
		name, _, _ := strings.Cut(q.Fault.Message, ":")
		return fmt.Sprint("refused ", name, " ", int(q.Fault.Code))
	}
	d := q.Draft
	s := fmt.Sprint(q.Phones, " ", d.Text)
	for _, part := range []struct {
		set  bool
		text any
	}{
		{q.Password != "", q.Account + ":" + q.Password}, {d.Source.Addr != "", d.Source.Addr}, {d.Ref != "", d.Ref},
		{!d.SendAt.IsZero(), d.SendAt.Sub(now)}, {d.TTL != 0, d.TTL}, {q.Callback, "callback"}, {q.Nothing, "nothing"},
	} {
		if part.set {
			s += fmt.Sprint("|", part.text)
		}
	}
	return s
}

func TestRead(t *testing.T) {
	t.Parallel()
	const multipart = "--b\r\nContent-Disposition: form-data; name=content\r\nContent-Type: text/plain; charset=GBK\r\n\r\n\xc4\xe3\r\n--b"
	now := time.Date(2026, 1, 5, 0, 0, 0, 0, time.UTC)
	for _, tt := range []struct{ target, header, body, want string }{
		{"/k?user=a&pass=b&to=1+2&text=%E4%BD%A0&smsc=&charset=&coding=&udh=", "", "", "[1 2] 你|a:b"},
		{"/k?to=+8613800138000++447700900123+13900139000&text=a+95%;", "", "", "[+8613800138000 +447700900123 13900139000] a 95%;"},
		{"/k?to=1&text=%4F%60&coding=2", "", "", "[1] 你"},
		{"/k?to=1&text=%FF%FE%60%4F&coding=2", "", "", "[1] 你"},
		{"/k?to=1&text=%4F%60%00&coding=2", "", "", "refused text 192"},
		{"/k?to=1&text=%C4%E3&charset=gb2312", "", "", "[1] 你"},
		{"/k?to=1&text=%E9&charset=ISO-8859-1", "", "", "[1] é"},
		{"/k?to=1&text=%C4%E3", "", "", "refused text 192"},
		{"/k?to=1&text=a&charset=x", "", "", "refused charset 260"},
		{"/k?to=1&text=a&coding=1", "", "", "refused coding 260"},
		{"/k?to=1&text=a&udh=%05", "", "", "refused udh 196"},
		{"/k?to=1&text=a&deferred=5&validity=7&dlr-url=x&from=%00123456789012345678%E4%BD%A0", "", "", "[1] a|123456789012345678|5m0s|7m0s|callback"},
		{"/k?to=1&text=a&deferred=soon", "", "", "refused deferred 97"},
		{"/k?to=1&text=a&validity=307445735", "", "", "[1] a|16666h40m0s"},
		{"/k?to=1&text=a&validity=-2", "", "", "refused validity 98"},
		{"/k?to=1&text=a&validity=-1&deferred=-1&coding=-1&dlrurl=x&from=123456789012345678901", "", "", "[1] a|12345678901234567890|callback"},
		{"/k?to=1&text=a&coding=0&username=a&password=b&user=c&pass=d", "", "", "[1] a|a:b"},
		{"/k?to=1", "", "to=2&text=a", "[1] a"},
		{"/k?to=1&text=a&dlr-url=http://h/?id=1&to=%p&text=b", "", "", "[1] a|callback"},
		{"/j?to=1&content=a&to=%31", "", `{"to":1,"content":"a"}`, "[1] a"},
		{"/j?to=1&content=a&to=2&to=1", "", "", "refused to 192"},
		{"/own?phone=1&content=a&at=", "", `{"at":{}}`, "refused at 192"},
		{"/k?text=a&to=+13105550123", "", "", "[+13105550123] a"},
		{"/j?content=a&to=%20+13105550123", "", "", "[+13105550123] a"},
		{"/k?text=a&to=+13800138000", "", "", "[13800138000] a"}, // no number in North America
		{"/k?text=a&to=+13105550123++13105550124+13105550125", "", "", "[+13105550123 +13105550124 13105550125] a"},
		{"/k?text=a&to=+13105550123+13105550124", "", "", "[13105550123 13105550124] a"},
		{"/k?text=a&to=+13105550123+13105550124,+13105550125+", "", "", "[13105550123 13105550124 13105550125] a"},
		{"/k?text=a&to=+13105550123+85291234567", "", "", "[13105550123 +85291234567] a"},
		{"/k?text=a&to=+85291234567+13105550124", "", "", "[+85291234567 13105550124] a"},
		{"/k?text=a&to=+13105550123+13105550124%20%2013105550125", "", "", "[13105550123 13105550124 13105550125] a"},
		{"/k?text=a&to=+13105550123+12125550124", "", "", "[+13105550123 +12125550124] a"},
		{"/k?text=a&to=+13105550123+12121550124+1212555012", "", "", "[13105550123 +12121550124 +1212555012] a"},
		{"/k?text=a&to=+13105550123+", "", "", "[+13105550123] a"},
		{"/k?text=a&to=+13105550123%2013105550124", "", "", "[+13105550123 13105550124] a"},
		{"/own?content=a&phone=+13105550123%2C", "", "", "[+13105550123] a"},
		{"/own?content=a&phone=+13105550123%2C+13105550124", "", "", "[13105550123 13105550124] a"},
		{"/own?content=a&phone=+13105550123%2c13105550124", "", "", "[13105550123 13105550124] a"},
		{"/k?text=a&to=+8613800138000++13105550123,+13105550124", "", "", "[+8613800138000 +13105550123 13105550124] a"},
		{"/k?text=a&to=13800138000%20+13105550123++13105550124+85291234567", "", "", "[13800138000 +13105550123 13105550124 85291234567] a"},
		{"/own?content=a&phone=+13105550123;+13105550124,13105550125", "", "", "[+13105550123 +13105550124 13105550125] a"},
		{"/own?content=a&phone=13800138000,+13105550123,+85291234567,+2125550123", "", "", "[13800138000 13105550123 +85291234567 2125550123] a"},
		{"/own?content=a&phone=%2B13105550123%2C+13105550124", "", "", "[+13105550123 13105550124] a"},
		{"/own?content=a&phone=13800138000,+%E2%80%AD13105550124", "", "", "[13800138000 13105550124] a"},
		{"/own?content=a&phone=%EF%BC%88+1%EF%BC%893105550123,(+86)13900139000", "", "", "[+13105550123 +8613900139000] a"},
		{"/own?content=a&phone=%28+139%2900139007,(+852)91234567", "", "", "[( 139)00139007 +85291234567] a"},
		{"/own?content=a&phone=%28+138+%29+2345+6789,(+8613900139000)", "", "", "[( 138 ) 2345 6789 ( 8613900139000)] a"},
		{"/own?content=a&phone=%E2%80%AD+13105550123%E2%80%AC", "", "", "[+13105550123] a"},
		{"/own?content=a&phone=%2B13105550123%3B+13812345678", "", "", "[+13105550123 13812345678] a"},
		{"/own?content=a&phone=%2b8613900139000,++13812345678", "", "", "[+8613900139000 13812345678] a"},
		{"/own?content=a&phone=+13812345678%2C%2B85261234567", "", "", "[13812345678 +85261234567] a"},
		{"/gbk?content=a&phone=+13105550123%A3%AC+13105550124", "", "", "[+13105550123 +13105550124] a"},
		{"/own", "", `{"phone":[1.3900130001E10,1.39001E+10],"content":1.25E2,"password":1e9,"no":1E2,"x":1e99}`, "[13900130001 1.39001E+10] 125|:1e9|1E2"},
		{"/own", "", `{"phone":1,"content":1e65}`, "[1] 1e65"},
		{"/own?content=a&phone=,+13105550123", "", "", "[13105550123] a"},
		{"/gbk", "", "\uFEFF" + `{"phone":1,"content":"é"}`, "[1] é"},
		{"/gbk", "", "\uFEFFphone=1&content=%C3%A9", "[1] é"},
		{"/gbk", "", "\uFEFFphone=1&content=%C4%E3", "[1] 你"},
		{"/gbk?phone=1&content=%D6%A3%CE%B0", "", "\uFEFF", "[1] 郑伟"},
		{"/k?to=1&charset=GBK&text=%EF%BB%BFa%C3%A9", "", "", "[1] aé"},
		{"/k", "", "\uFEFFto=1&coding=2&text=%4F%60", "[1] 你"},
		{"/k", "X-Kannel-To: 1\nContent-Type: text/plain; charset=GBK", "\uFEFFaé", "[1] aé"},
		{"/k", "X-Kannel-To: 1", "a=b", "[1] a=b"},
		{"/k", "X-Kannel-To: 1\nContent-Type: text/plain; charset=iso-8859-1", "\xe9", "[1] é"},
		{"/k", "X-Kannel-To: 1\nX-Kannel-To: 2", "a", "[1] a"},
		{"/j?to=1&content=%E4%BD%A0&validity-period=2&sdt=260105090000032+", "", "", "[1] 你|1h0m0s|2m0s"},
		{"/j?to=1&content=%4F%60&coding=8&sdt=000000000500000R", "", "", "[1] 你|5m0s"},
		{"/j?to=1&content=a&from=shop&dlr-url=x", "", "", "[1] a|shop|callback"},
		{"/j", "", `{"to":1,"coding":8,"content":"你"}`, "[1] 你"},
		{"/j?to=1&hex-content=6x", "", "", "refused hex-content 196"},
		{"/j?to=1&hex-content=4f&coding=8", "", "", "refused hex-content 260"},
		{"/j?to=1,2&hex-content=0061", "", "", "[1,2] @a"},
		{"/j", "", `{"username":"a","password":1,"to":13800138000,"coding":8,"hex-content":"4f60","custom_tlvs":[[1]]}`, "[13800138000] 你|a:1"},
		{"/j?to=1&content=a&coding=4", "", "", "refused coding 260"},
		{"/j?to=1&content=a&hex-content=61", "", "", "refused hex-content 196"},
		{"/j?to=1&content=a&sdt=now", "", "", "refused sdt 97"},
		{"/a?phone=1", "Authorization: Basic YTpi", `{"alerts":[{"status":"resolved"},{"status":"firing","annotations":{"sms":"x\n","summary":"y"}}]}`, "[1] x|a:b"},
		{"/a?phone=1", "", `{"alerts":[{"status":"firing","labels":{"alertname":"z"},"annotations":{"summary":"y"}}]}`, "[1] y"},
		{"/a?phone=1", "", `{"alerts":[{"status":"firing","labels":{"alertname":"z"},"annotations":{"summary":" "}}]}`, "[1] z"},
		{"/a?phone=1", "", `{"alerts":[{"status":"firing","labels":[1],"annotations":{"summary":"y"}}]}`, "[1] y"},
		{"/a?phone=1", "", `{"alerts":[{"status":"resolved"}]}`, "[1] |nothing"},
		{"/a?phone=1", "", `{"status":"firing","alerts":[{"labels":{"alertname":"z"}}]}`, "[1] z"},
		{"/a?phone=1", "", `{"alerts":[{"labels":{"alertname":"z"}}]}`, "[1] z"},
		{"/a?phone=1", "", `{"status":"resolved","alerts":[{"status":"alerting","labels":{"alertname":"z"}}]}`, "[1] z"},
		{"/a?phone=1", "", `{"status":"Resolved","alerts":[{"labels":{"alertname":"z"}}]}`, "[1] |nothing"},
		{"/a?phone=1", "", `{"status":"resolved","alerts":[]}`, "[1] |nothing"},
		{"/a?phone=1", "", `{"status":1,"truncatedAlerts":"0","alerts":[{"status":"firing","labels":{"alertname":"z"}}]}`, "[1] z"},
		{"/a?phone=1", "", `{"status":"firing","alerts":[]}`, "refused alerts 196"},
		{"/a?phone=1", "", `{"alerts":[{"status":"firing"}]}`, "refused sms 99"},
		{"/a?phone=1", "", `{}`, "refused body 192"},
		{"/own?phone=1;2,+3,&content=a&x=%FF&x&at=&no=a.b", "", "", "[1 2 3] a|2e7336dc8eba87ef472df568c35482abf2575dc3e5eac0c5c62b8ffaeac2c934"},
		{"/own?phone=1，2；+；3&content=%EF%BB%BFa&at=+&no=a-b", "", "", "[1 2 3] a|a-b"},
		{"/own?content=a&phone=" + strings.Repeat("1,", 200), "", "", "[1" + strings.Repeat(" 1", 199) + "] a"},
		{"/own?phone=+6591234567,+091234567890,+912345678&content=a&account=c&password=d", "Authorization: Basic YTpi", "", "[+6591234567 091234567890 912345678] a|c:d"},
		{"/own?phone=6591234567", "", "\uFEFF content=a\r\n", "[6591234567] a"},
		{"/own?phone=1", "", "", "refused content 99"},
		{"/own", "", `{"phone":1,"content":"%E4%BD%A0+"}`, "[1] %E4%BD%A0+"},
		{"/url", "", `{"phone":"+1","content":"%E4%BD%A0+%2B%2541 95%","password":"%41+"}`, "[+1] 你 +%41 95%|:%41+"},
		{"/url", "", `{"phone":1,"content":"%C4%E3"}`, "refused content 192"},
		{"/urlgbk", "Content-Type: application/json; charset=utf-8", `{"phone":1,"content":"【签】%c4%e3%D5Z"}`, "[1] 【签】你語"},
		{"/urlgbk", "", `{"phone":1,"content":"%C4"}`, "refused content 192"},
		{"/urlk?to=1&text=%25E4%25BD%25A0", "", "", "[1] 你"},
		{"/own", "", `{"phone":"1","content":"a","at":false}`, "[1] a"},
		{"/own", "", `{"phone":"1","content":"a","at":true}`, "refused at 196"},
		{"/form?to=1&text=a&username=c&password=d", "", "", "[1] a|fixed:d"},
		{"/form?to=1&text=a", "Authorization: Basic YTpi", "", "[1] a|fixed:b"},
		{"/own?phone=1&content=a&at=20260105", "", "", "refused at 196"},
		{"/own?content=a&phone=" + strings.Repeat("1,", 201), "", "", "refused phone 51"},
		{"/own?content=a", "", "", "refused phone 11"},
		{"/own", "", `{"phone":["1",2],"content":"a","at":null}`, "[1 2] a"},
		{"/own", "", `{"phone":"1","content":"a","phone":"2"}`, "refused phone 192"},
		{"/own", "", `{"phone":"1","content":"a","at":{}}`, "refused at 196"},
		{"/own", "", `{"phone":"1","content":"\ud800"}`, "refused content 192"},
		{"/own", "Content-Type: text/plain; charset=GBK", "phone=1&content=%C4%E3", "[1] 你"},
		{"/own?phone=1", "", multipart + "--\r\n", "[1] 你"},
		{"/own?phone=1", "", multipart + "\r\n", "refused body 192"},
		{"/gbk", "Content-Type: application/json; charset=utf-8", "{\"phone\":1,\"content\":\"\xd5\x5c\"}", "[1] 誠"},
	} {
		r := httptest.NewRequest(http.MethodPost, tt.target, nil)
		for line := range strings.Lines(tt.header) {
			name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
			r.Header.Add(name, value)
		}
		if got := summary(testDialect(r.URL.Path).Read(r, []byte(tt.body), now), now); got != tt.want {
			t.Errorf("%.100s %q: got %q, want %q", tt.target, tt.body, got, tt.want)
		}
	}
}

func TestLoginOfDamagedJSON(t *testing.T) {
	t.Parallel()
	const login = `"account":"a", "password" : "p"`
	logins := map[string]string{
		`{` + login:           "a:p",
		`{` + login + `,}`:    "a:p",
		`{` + login + "}\x00": "a:p",
		`{"x":{"y":1,"account":"b","z":2},` + login + `,}`:         "a:p",
		`{"account":"a","password":12,}`:                           "a:12",
		`{"account":"a","password":12`:                             "a:",
		`{"account":"a","password":"p`:                             "a:",
		`{"account":"a","password":}`:                              "a:",
		`{"account":"a\z","password":"p"}`:                         ":p",
		`{"content":"{"x":1,"password":"q","y":2}",` + login + `}`: "a:",
		`{` + login + strings.Repeat(`,"x":[`, 100):                ":",
	}
	for _, damage := range []string{"x\ny", "x\ty", `x"y`, `"x"`, `x","y`, `x",y`, `x"}`, `C:\dir`, `x\`, `{"account":"b"}`, `x":["`} {
		text := `"content":"` + damage + `"`
		logins[`{`+login+`,`+text+`}`] = "a:p"
		logins["{\n"+text+",\n"+login+"\n}"] = "a:p"
		logins[`{`+text+`,`+login+`,`+text+`}`] = "a:p"
		logins[`{"password":"`+damage+`","account":"a"}`] = "a:"
		logins[`{"account":"a","password":"`+damage+`"}`] = "a:"
	}
	for body, want := range logins {
		q := testDialect("/own").Read(httptest.NewRequest(http.MethodPost, "/own?phone=1&content=a", nil), []byte(body), time.Time{})
		if got := q.Account + ":" + q.Password; got != want || summary(q, time.Time{}) != "refused body 192" {
			t.Errorf("%q: login = %q, fault = %v; want %q and a refused body", body, got, q.Fault, want)
		}
	}
}

// A login that is taken from a text would fail, and lock out a caller that has the right password.
func TestLoginInsideDamagedTextIsNotPreferred(t *testing.T) {
	t.Parallel()
	const text = `"{"x":1,"account":"b","username":"b","password":"q","y":2}"`
	for _, tt := range []struct{ url, body, want string }{
		{"/own", `{"content":` + text + `}`, "basic:secret"},
		{"/own", `{content:` + text + `}`, "basic:secret"},
		{"/own?account=a&password=p", `{"content":` + text + `}`, "a:p"},
		{"/k?user=a&pass=p", `{"text":` + text + `}`, "a:p"},
		{"/k?user=b&pass=q&username=a&password=p", "", "a:p"},
		{"/own", `{"account":"a" , "password":"p","content":"x"y"}`, "a:p"},
	} {
		r := httptest.NewRequest(http.MethodPost, tt.url, nil)
		r.SetBasicAuth("basic", "secret")
		q := testDialect(r.URL.Path).Read(r, []byte(tt.body), time.Time{})
		if got := q.Account + ":" + q.Password; got != tt.want {
			t.Errorf("%s %s: login = %q, want %q", tt.url, tt.body, got, tt.want)
		}
	}
}

func TestWrite(t *testing.T) {
	t.Parallel()
	accepted, limit := Outcome{Status: 200, ID: "a1", Count: 2}, Outcome{Status: 429, Code: smpp.StatusThrottled, Message: `content: "<${id}`}
	for _, tt := range []struct {
		path    string
		outcome Outcome
		want    string
	}{
		{"/k", accepted, "202 0: Accepted for delivery"},
		{"/k", limit, "503 text: '<${id}"},
		{"/k", Outcome{Status: 503, Code: smpp.StatusSysErr}, "503 "},
		{"/k", Outcome{Status: 413, Code: smpp.StatusInvCmdLen, Message: "phone: x"}, "400 to: x"},
		{"/form", Outcome{Status: 401, Code: smpp.StatusInvPaswd, Message: "a&b"}, "403 m=a%26b"},
		{"/own", accepted, "200 a1"},
		{"/j", Outcome{Status: 401, Code: smpp.StatusInvPaswd}, `403 Error ""`},
		{"/j", accepted, `200 Success "a1"`},
		{"/j", limit, `403 Error "content: '<${id}"`},
		{"/j", Outcome{Status: 503, Code: smpp.StatusSysErr}, `500 Error ""`},
		{"/a", limit, "503 sms: '<${id}"},
		{"/gbk", accepted, "200 \xb3\xc9\xb9\xa62"},
		{"/gbk", Outcome{Status: 504, Code: smpp.StatusUnknownErr, Message: "unknown"}, "504 "},
		{"/xml", limit, "429 <r>88 content: &#34;&lt;${id}</r>"},
		{"/html", limit, "429 content: &#34;&lt;${id}"},
		{"/json", limit, `429 {"m":"content: \"\u003c${id}"}`},
	} {
		w := httptest.NewRecorder()
		testDialect(tt.path).Write(w, tt.outcome)
		if got := fmt.Sprint(w.Code, " ", w.Body); got != tt.want {
			t.Errorf("%s %+v: got %q, want %q", tt.path, tt.outcome, got, tt.want)
		}
		types := map[string]string{"/k": "text/plain; charset=utf-8", "/gbk": "text/plain; charset=gbk", "/json": "application/json"}
		if got, want := w.Header().Get("Content-Type"), types[tt.path]; want != "" && w.Code != 504 && got != want {
			t.Errorf("%s: Content-Type = %q, want %q", tt.path, got, want)
		}
	}
}
