package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/doctor"
	"smppbridge/configs"
)

const shopQueue = "Alicom-Queue-1234567890123456-SmsReport"

// oldShop simulates a cloud account that has grown for years. Its first signature has lapsed.
func oldShop(templates ...aliyunsim.Template) *aliyunsim.Server {
	sim, err := aliyunsim.New(aliyunsim.Config{QPS: map[string]int{"*": -1}, Accounts: []aliyunsim.Account{{
		Name: "shop", Keys: []aliyunsim.Key{{ID: "LTAI5tKey", Secret: "Secret0123"}}, ReportQueue: shopQueue,
		Signs:     []aliyunsim.Sign{{Name: "A店"}, {Name: "B店"}, {Name: "C店"}, {Name: "青禾书店"}},
		Templates: append(templates, aliyunsim.Template{Code: "SMS_1", Content: "您的订单${order}已发货。", Type: aliyunsim.TypeNotice}),
	}}})
	cli.Must(err)
	for sign, carrier := range map[string]string{"A店": "", "B店": "unicom", "C店": ""} {
		cli.Must(sim.SetRegistration(aliyunsim.Registration{Account: "shop", Sign: sign, Carrier: carrier, Status: aliyunsim.RegisterLapsed}))
	}
	return sim
}

// initAgainst runs "init --yes". The function answer may reply in place of the simulator.
func initAgainst(t *testing.T, sim *aliyunsim.Server, answer func(http.ResponseWriter, *http.Request) bool, flags ...string) (out, dir string, err error) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if answer == nil || !answer(w, r) {
			sim.Handler().ServeHTTP(w, r)
		}
	}))
	t.Cleanup(api.Close)
	args, dir := initArgs(t, sim, "Secret0123")
	out, err = runCommand(t, "", slices.Concat(args, []string{"--yes", "--endpoint", api.Listener.Addr().String()}, flags)...)
	return out, dir, err
}

// answering returns a function for initAgainst that replies to one action.
func answering(action string, status int, body string) func(http.ResponseWriter, *http.Request) bool {
	return func(w http.ResponseWriter, r *http.Request) bool {
		if r.Header.Get("X-Acs-Action") != action {
			return false
		}
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
		return true
	}
}

func TestInitOnAGrownAccount(t *testing.T) {
	t.Parallel()
	abroad := aliyunsim.TypeInternational
	sim := oldShop(
		aliyunsim.Template{Code: "SMS_2", Content: "Your verification code is ${code}.", Type: abroad},
		aliyunsim.Template{Code: "SMS_3", Content: "Tu clave es ${clave}.", Type: abroad},
		aliyunsim.Template{Code: "SMS_4", Content: "Your order ${order} has shipped.", Type: abroad},
		aliyunsim.Template{Code: "SMS_5", Content: "【青禾书店】新书到货。", Type: aliyunsim.TypeNotice},
		aliyunsim.Template{Code: "SMS_6", Content: "【活动】新书到货。", Type: aliyunsim.TypeNotice},
		aliyunsim.Template{Code: "DIGITAL_SMS_7", Content: "新品上市。", Type: 7},
	)
	out, dir, err := initAgainst(t, sim, func(w http.ResponseWriter, r *http.Request) bool {
		return r.URL.Query().Get("TemplateCode") == "SMS_3" && answering("GetSmsTemplate", 200, `{"Code":"OK","IntlType":2}`)(w, r)
	})
	if err != nil {
		t.Fatal(out, err)
	}
	wantParts(t, out, "DIGITAL_SMS_7, SMS_5", "B店 (blocked until it is registered with China Unicom)")
	p, err := configs.LoadPolicy(dir + "/policy.yaml")
	cli.Must(err)
	got := p.Accounts[0].SignName
	for _, tpl := range p.Templates {
		got += fmt.Sprintf(", %s %s/%s", tpl.Code, tpl.Class, tpl.Numbers)
	}
	if want := "青禾书店, SMS_1 notice/, SMS_2 otp/international, SMS_3 otp/international, SMS_4 international/, SMS_6 notice/"; got != want {
		t.Errorf("signature and templates = %s, want %s", got, want)
	}
}

func TestInitNamesTheRefusal(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status     int
		code, cure string
	}{
		{403, "InvalidAccessKeyId.AccessPolicyDenied", "limited to other addresses"},
		{404, "InvalidAccessKeyId.NotFound", "does not know"},
		{400, "InvalidAccessKeyId", "does not know"},
		{403, "InvalidAccessKeyId.Other", "has refused"},
		{200, "isv.PRODUCT_UN_SUBSCRIPT", "not opened"},
		{200, "isv.NEW_CODE", "has refused"},
		{503, "ServiceUnavailable", "again later"},
		{200, "OK", "incomplete"},
	} {
		_, _, err := initAgainst(t, oldShop(), answering("QuerySmsTemplateList", c.status, `{"RequestId":"1","Code":"`+c.code+`"}`))
		said := fmt.Sprint(err)
		if !strings.Contains(said, c.cure) || strings.Contains(said, "firewall") || c.code != "OK" && !strings.Contains(said, c.code) {
			t.Errorf("%+v: error = %s", c, said)
		}
	}
}

func TestInitOnlyWarnsOfIncompleteDetails(t *testing.T) {
	t.Parallel()
	for _, body := range []string{`{"Code":"OK"}`, `{"Code":"OK","TotalCount":2}`} {
		if out, _, err := initAgainst(t, oldShop(), answering("QuerySendDetails", 200, body)); err != nil || !strings.Contains(out, "incomplete answer") {
			t.Errorf("%s: output = %s, error = %v; want only a warning", body, out, err)
		}
	}
}

func TestInitAndDoctorTryTheQueue(t *testing.T) {
	t.Parallel()
	absent := func(w http.ResponseWriter, r *http.Request) bool {
		return r.Method == http.MethodGet && answering("", 404, "<Error><Code>QueueNotExist</Code></Error>")(w, r)
	}
	for _, c := range []struct {
		queue  string
		answer func(http.ResponseWriter, *http.Request) bool
		want   string
	}{
		{shopQueue, nil, ""},
		{"Alicom-Queue-1-SmsReport", nil, "grant dysms:QueryTokenForMnsQueue"},
		{shopQueue, absent, "QueueNotExist"},
	} {
		sim := oldShop()
		cli.Must(sim.Enqueue(shopQueue, []byte("{}")))
		out, dir, err := initAgainst(t, sim, c.answer, "--queue", c.queue)
		if err != nil || strings.Contains(out, "cannot be read") != (c.want != "") || !strings.Contains(out, c.want) {
			t.Fatalf("%s: init = %s, %v; want %q", c.queue, out, err, c.want)
		}
		out, _ = runCommand(t, "", "doctor", "--timeout", "1m", "--json", dir+"/smppbridged.yaml")
		if strings.Contains(out, `"queue","result":"ok"`) != (c.want == "") || !strings.Contains(out, c.want) {
			t.Errorf("%s: doctor = %s, want %q", c.queue, out, c.want)
		}
		if n := sim.Queues()[shopQueue].Received; n != 0 {
			t.Errorf("%d messages were taken from the queue", n)
		}
	}
}

func TestFailedLookHidesNoMissingQueue(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.Contains(r.URL.Path, "SmsReport"):
			http.Error(w, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
		case strings.Contains(r.URL.Path, "SmsUp"):
			http.Error(w, "<Error><Code>QueueNotExist</Code></Error>", http.StatusNotFound)
		default:
			fmt.Fprint(w, `{"Code":"OK","MessageTokenDTO":{"AccessKeyId":"STS.a","AccessKeySecret":"b","SecurityToken":"c",
				"CreateTime":"2099-01-01 00:00:00","ExpireTime":"2099-01-01 01:00:00"}}`)
		}
	}))
	defer server.Close()
	keys, err := aliyun.Static("id", "secret", "")
	cli.Must(err)
	addr := server.Listener.Addr().String()
	q := configs.Queue{Name: "main", Endpoint: addr, TokenEndpoint: addr, Plain: true, Reports: shopQueue, Incoming: "Alicom-Queue-1-SmsUp"}
	if err := doctor.TryQueue(t.Context(), &q, keys); doctor.IsOnlyLook(err) || aliyun.AnsweredCode(err) != "QueueNotExist" {
		t.Errorf("error = %v, want that of the missing queue", err)
	}
}

// The key may be allowed to receive nevertheless.
func TestInitAndDoctorOnlyWarnOfAFailedLook(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{403, "<Error><Code>AccessDeniedByRamPolicy</Code></Error>", "smppctl problems says so"},
		{503, "<Error><Code>ServiceUnavailable</Code></Error>", "Try again later"},
		{200, "<html>Log in</html>", "Check the firewall"},
	} {
		out, dir, err := initAgainst(t, oldShop(), func(w http.ResponseWriter, r *http.Request) bool {
			return r.Method == http.MethodGet && answering("", c.status, c.body)(w, r)
		}, "--queue", shopQueue)
		cli.Must(err)
		wantParts(t, out, "a look into the queue", c.want)
		out, _ = runCommand(t, "", "doctor", "--timeout", "1m", "--json", dir+"/smppbridged.yaml")
		wantParts(t, out, `"queue","result":"warn"`, c.want)
	}
}
