package aliyun_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
)

// Client.Catalog reads all result pages. It decodes the approval states of templates and of SMS
// signatures (sender names).
func TestCatalogOfAnAccount(t *testing.T) {
	sim, client := startSim(t, func(c *aliyunsim.Config) {
		a := &c.Accounts[0]
		for i := range 60 {
			a.Templates = append(a.Templates, aliyunsim.Template{Code: fmt.Sprintf("SMS_3%08d", i), Name: "更多", Content: "更多${v}"})
		}
		a.Templates[1].Type = aliyunsim.TypePromotion
		a.Templates[3].Type = aliyunsim.TypeInternational
	})
	for _, v := range []aliyunsim.Audit{
		{Account: "dev", Template: "SMS_100000001", Status: aliyunsim.StatusCancel},
		{Account: "dev", Template: "SMS_100000002", Status: aliyunsim.StatusNotPass},
		{Account: "dev", Template: "SMS_100000003", Status: aliyunsim.StatusInit},
		{Account: "dev", Sign: "速通银行", Status: aliyunsim.StatusNotPass},
		{Account: "dev", Template: "SMS_300000007", Status: aliyunsim.StatusGone},
	} {
		if err := sim.SetAudit(v); err != nil {
			t.Fatal(err)
		}
	}
	got, err := client.Catalog(context.Background(), "main")
	if err != nil {
		t.Fatal(err)
	}
	if len(got.Templates) != 63 || len(got.Signatures) != 2 {
		t.Fatalf("%d templates and %d signatures, want 63 and 2", len(got.Templates), len(got.Signatures))
	}
	for i, want := range []provider.CatalogTemplate{
		{Code: "SMS_100000001", Type: "otp", State: provider.AuditWithdrawn},
		{Code: "SMS_100000002", Type: "promotion", State: provider.AuditRejected},
		{Code: "SMS_100000003", Type: "notice", State: provider.AuditPending},
		{Code: "SMS_100000004", Type: "international", State: provider.AuditPassed},
	} {
		g := got.Templates[i]
		if g.Code != want.Code || g.Type != want.Type || g.State != want.State || (g.Reason != "") != (want.State == provider.AuditRejected) {
			t.Errorf("template %d: got %+v, want %+v", i, g, want)
		}
	}
	if got.Templates[0].Text != "您的验证码是${code}，5分钟内有效，请勿泄露。" || got.Templates[0].Name == "" {
		t.Errorf("the first template has the wrong text or no name: %+v", got.Templates[0])
	}
	for _, s := range got.Signatures {
		want := provider.AuditPassed
		if s.Name == "速通银行" {
			want = provider.AuditRejected
		}
		if s.State != want || (s.Reason != "") != (want == provider.AuditRejected) {
			t.Errorf("signature %+v, want %s", s, want)
		}
	}
}

// If any request fails, Client.Catalog returns no templates. A missing permission is reported
// as ErrCatalogDenied.
func TestCatalogFails(t *testing.T) {
	sim, client := startSim(t, nil)
	for _, tt := range []struct {
		name   string
		fault  aliyunsim.Fault
		denied bool
	}{
		{"denied by the service", aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isp.RAM_PERMISSION_DENY"}, true},
		{"denied by the gateway", aliyunsim.Fault{Kind: aliyunsim.FaultGateway, Code: "Forbidden.RAM", Status: 403}, true},
		{"down", aliyunsim.Fault{Kind: aliyunsim.FaultHTML502}, false},
		{"cut off", aliyunsim.Fault{Kind: aliyunsim.FaultTruncated}, false},
		{"no JSON", aliyunsim.Fault{Kind: aliyunsim.FaultGarbage}, false},
		{"throttled", aliyunsim.Fault{Kind: aliyunsim.FaultThrottle}, false},
	} {
		for _, action := range []string{"QuerySmsTemplateList", "QuerySmsSignList"} {
			tt.fault.Action = action
			if err := sim.SetFaults(aliyunsim.Faults{tt.fault}); err != nil {
				t.Fatal(err)
			}
			got, err := client.Catalog(context.Background(), "main")
			if err == nil || errors.Is(err, provider.ErrCatalogDenied) != tt.denied || got.Templates != nil {
				t.Errorf("%s, action %s: templates = %d, error = %v; want no templates, and errors.Is(err, ErrCatalogDenied) = %v", tt.name, action, len(got.Templates), err, tt.denied)
			}
		}
	}
	if _, err := client.Catalog(context.Background(), "no such route"); err == nil {
		t.Error("no error for an unknown route")
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if _, err := client.Catalog(ctx, "main"); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: %v", err)
	}
}

// Client.Catalog must fail if the API returns an incomplete list.
func TestIncompleteCatalogFails(t *testing.T) {
	const one = `{"TemplateCode":"SMS_1","AuditStatus":"AUDIT_STATE_PASS"}`
	for name, pages := range map[string][]string{
		"ends early":  {`{"Code":"OK","TotalCount":3,"SmsTemplateList":[` + one + `]}`, `{"Code":"OK","TotalCount":3}`},
		"no list":     {`{"Code":"OK"}`},
		"count once":  {`{"Code":"OK","TotalCount":3,"SmsTemplateList":[` + one + `]}`, `{"Code":"OK"}`},
		"no code":     {`{"TotalCount":1,"SmsTemplateList":[` + one + `]}`},
		"null inside": {`{"Code":"OK","TotalCount":2,"SmsTemplateList":[null]}`, `{"Code":"OK","TotalCount":2,"SmsTemplateList":[]}`},
	} {
		asked := 0
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, pages[min(asked, len(pages)-1)])
			asked++
		}))
		keys, err := aliyun.Static("key", "secret", "")
		if err != nil {
			t.Fatal(err)
		}
		client, err := aliyun.New(aliyun.Config{Routes: []aliyun.Route{{Name: "main", Endpoint: srv.Listener.Addr().String(), Plain: true, Credentials: keys}}})
		if err != nil {
			t.Fatal(err)
		}
		got, err := client.Catalog(t.Context(), "main")
		if err == nil || got.Templates != nil || asked != len(pages) {
			t.Errorf("%s: Catalog = %+v, %v after %d requests; want an error after %d requests", name, got, err, asked, len(pages))
		}
		srv.Close()
	}
}

func TestListWithoutTotalCountEndsAtAShortPage(t *testing.T) {
	for _, count := range []int{1, 50, 51} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			page, _ := strconv.Atoi(r.FormValue("PageIndex"))
			var items []string
			for i := (page - 1) * 50; i < min(page*50, count); i++ {
				items = append(items, fmt.Sprintf(`{"TemplateCode":"SMS_%d","SignName":"sign %[1]d"}`, i))
			}
			fmt.Fprintf(w, `{"Code":"OK","SmsTemplateList":[%s],"SmsSignList":[%[1]s]}`, strings.Join(items, ","))
		}))
		t.Cleanup(srv.Close)
		keys, _ := aliyun.Static("key", "secret", "")
		client, err := aliyun.New(aliyun.Config{Routes: []aliyun.Route{{Name: "main", Endpoint: srv.Listener.Addr().String(), Plain: true, Credentials: keys}}})
		if err != nil {
			t.Fatal(err)
		}
		got, err := client.Catalog(t.Context(), "main")
		if err != nil || len(got.Templates) != count || len(got.Signatures) != count {
			t.Errorf("got %d templates, %d signatures and %v; want %d of each", len(got.Templates), len(got.Signatures), err, count)
		}
	}
}
