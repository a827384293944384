package releasedtest

import (
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	openapi "github.com/alibabacloud-go/darabonba-openapi/v2/client"
	dysms "github.com/alibabacloud-go/dysmsapi-20170525/v3/client"
	"go.yaml.in/yaml/v3"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/e2e/daemontest"
)

const simKey = "sim-key"

// A simulator is the provider of one node.
type simulator struct {
	*aliyunsim.Server
	addr   string
	behind atomic.Int64 // the time.Duration by which its clock is set back
}

// newSimulator returns a provider that has approved the policy's templates. It takes any values,
// so that its ledger shows all that a node sends.
func newSimulator(t *testing.T, policy, callback string, noOutIDs bool) *simulator {
	t.Helper()
	var approved struct {
		Signatures []string
		Templates  []struct{ Code, Text, Class string }
	}
	must(t, yaml.Unmarshal([]byte(policy), &approved))
	account := aliyunsim.Account{Name: "customer", Keys: []aliyunsim.Key{{ID: simKey, Secret: daemontest.SimSecret}}}
	for _, name := range approved.Signatures {
		account.Signs = append(account.Signs, aliyunsim.Sign{Name: name})
	}
	kinds := map[string]aliyunsim.TemplateType{
		"otp": aliyunsim.TypeCode, "notice": aliyunsim.TypeNotice,
		"promotion": aliyunsim.TypePromotion, "international": aliyunsim.TypeInternational,
	}
	for _, a := range approved.Templates {
		variables := map[string]aliyunsim.Variable{}
		os.Expand(a.Text, func(name string) string {
			variables[name] = aliyunsim.Variable{Attribute: aliyunsim.AttributeAny, Min: 1, Max: 1000}
			return ""
		})
		template := aliyunsim.Template{Code: a.Code, Content: a.Text, Type: kinds[a.Class], Variables: variables, MaxContent: 1100}
		if strings.HasSuffix(a.Code, "_ABROAD") {
			template.Type = aliyunsim.TypeInternational
		}
		account.Templates = append(account.Templates, template)
	}
	retries := daemontest.RetryEvery(time.Second, 100)
	s := new(simulator)
	server, err := aliyunsim.New(aliyunsim.Config{
		Accounts:     []aliyunsim.Account{account},
		ReportURL:    callback + "/smsreport",
		IncomingURL:  callback + "/smsup",
		Reports:      aliyunsim.ReportConfig{Timeout: patience, Retries: retries},
		Incoming:     aliyunsim.IncomingConfig{Timeout: patience, Retries: retries},
		SkipURLCheck: true,
		Limits:       aliyunsim.Limits{Off: true},
		QPS:          map[string]int{"*": -1},
		ForgetAfter:  -1,
		NoOutIDs:     noOutIDs,
		Now:          func() time.Time { return time.Now().Add(-time.Duration(s.behind.Load())) },
	})
	must(t, err)
	s.Server, s.addr = server, daemontest.ServeSimulator(t, server)
	return s
}

// sendEarlier plays another program on the same cloud account, which sent an SMS some time ago.
// That program sets no OutId. The clock goes back for a moment, so call it before the node starts.
func (s *simulator) sendEarlier(t *testing.T, ago time.Duration, to, template, values string) {
	t.Helper()
	s.behind.Store(int64(ago))
	defer s.behind.Store(0)
	client, err := dysms.NewClient(&openapi.Config{
		Endpoint:        &s.addr,
		NoProxy:         &s.addr,
		Protocol:        new("HTTP"),
		AccessKeyId:     new(simKey),
		AccessKeySecret: new(daemontest.SimSecret),
		ConnectTimeout:  new(int(patience.Milliseconds())),
		ReadTimeout:     new(int(patience.Milliseconds())),
	})
	must(t, err)
	request := dysms.SendSmsRequest{PhoneNumbers: &to, SignName: new("速通银行"), TemplateCode: &template, TemplateParam: &values}
	answer, err := client.SendSms(&request)
	must(t, err)
	if *answer.Body.Code != "OK" {
		t.Fatalf("the other program's SMS is refused: %v", answer.Body)
	}
}
