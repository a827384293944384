package main

import (
	"fmt"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/configs"
)

// startRehearsal starts a simulated Alibaba Cloud API. It also changes to a temporary directory
// and writes the given files there.
func startRehearsal(t *testing.T, files map[string]string) (sim *aliyunsim.Server, endpoint string) {
	cfg := aliyunsim.DevConfig()
	cfg.Filing = aliyunsim.FilingConfig{Approve: true, RejectWords: []string{"柜台"}}
	cfg.Accounts[0].Qualifications = append(cfg.Accounts[0].Qualifications, aliyunsim.Qualification{ID: 10002, Company: "青禾书店", ForOthers: true})
	sim, err := aliyunsim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(sim.Handler())
	t.Cleanup(server.Close)
	t.Chdir(t.TempDir())
	for name, content := range files {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return sim, server.Listener.Addr().String()
}

func TestFilingCanBeRehearsed(t *testing.T) {
	t.Setenv("ALIBABA_CLOUD_ACCESS_KEY_ID", "sim-key")
	t.Setenv("ALIBABA_CLOUD_ACCESS_KEY_SECRET", "sim-secret")
	_, endpoint := startRehearsal(t, map[string]string{"wrong.key": "other-key\nother-secret\n", "d.yaml": `drafts:
  - {text: 您预订的图书已到店。, class: notice, signature: 青禾书店, agreed: true}
  - {text: 请到柜台领取图书。, class: notice, signature: 青禾书店, agreed: true}
`})
	for _, step := range []struct{ args, answer, want string }{
		{"file d.yaml --yes", "", "echo yes | smppctl"},
		{"file d.yaml", "y", "pass --key-file"},
		{"file d.yaml --plain --key-file wrong.key", "y", "InvalidAccessKeyId"},
		{"file d.yaml --plain", "y", "--sign 青禾书店 --endpoint " + endpoint + " --plain`"},
		{"file --sign 青禾书店 --plain", "y", "is filed"},
		{"file d.yaml --plain", "", "nothing was filed"},
		{"file d.yaml --plain", "y", "2 today, 0 on later days"},
		{"follow d.yaml --plain", "", "1 approved, 0 in audit, 1 rejected"},
		{"follow d.yaml --plain", "", "review d.yaml --rejected`.\nTo add the approved templates to a policy, run `smppctl template adopt d.yaml`"},
	} {
		out, err := runCommand(t, step.answer, strings.Fields("template "+step.args+" --endpoint "+endpoint)...)
		if !strings.Contains(fmt.Sprint(out, err), step.want) {
			t.Fatalf("template %s: output = %s, error = %v; want one of them to contain %q", step.args, out, err, step.want)
		}
	}
}

func TestFilingTakesTheKeyAsInitDoes(t *testing.T) {
	const key = "\ufeffAccessKey ID,AccessKey Secret\r\nsim-key,sim-secret\r\n"
	_, endpoint := startRehearsal(t, map[string]string{"AccessKey.csv": key,
		"d.yaml": "drafts: [{text: 图书已到店。, class: notice, signature: 速通银行, agreed: true}]"})
	if err := os.Chmod("AccessKey.csv", 0o644); err != nil {
		t.Fatal(err)
	}
	api := " --plain --endpoint " + endpoint + " --key-file "
	wantTemplateOutput(t, "file d.yaml"+api+"AccessKey.csv", "y", "is filed",
		"`smppctl template follow d.yaml --key-file AccessKey.csv --endpoint "+endpoint+" --plain`")
	wantTemplateOutput(t, "follow d.yaml"+api+"-", key, "1 approved")
	wantTemplateOutput(t, "follow d.yaml"+api+"-", "other-key\nother-secret\n", "InvalidAccessKeyId")
	wantTemplateOutput(t, "file --sign 青禾书店"+api+"-", "sim-key\nsim-secret\nno\n", "nothing was filed")
	wantTemplateOutput(t, "file --sign 青禾书店"+api+"-", "sim-key\nsim-secret\nyes\n", "is filed")
	wantTemplateOutput(t, "follow d.yaml"+api+"pasted-secret", "", "from --key-file: no such file")
}

func wantTemplateOutput(t *testing.T, args, answers string, want ...string) {
	t.Helper()
	out, err := runCommand(t, answers, strings.Fields("template "+args)...)
	for _, text := range want {
		if !strings.Contains(fmt.Sprint(out, err), text) {
			t.Fatalf("template %s: output = %s, error = %v; want one of them to contain %q", args, out, err, text)
		}
	}
}

func TestFilingOptionsReachTheAPI(t *testing.T) {
	sim, endpoint := startRehearsal(t, map[string]string{
		"offer.yaml":  "drafts: [{text: 尊敬的会员，新书上架。拒收请回复R, class: promotion, signature: 青禾书店, agreed: true}]",
		"abroad.yaml": "drafts:\n  - {text: 'Your code is ${code}', class: otp}\n  - {text: New books have arrived., class: promotion}\n",
		"policy.yaml": "routes: [{name: main}]\n",
	})
	api := " --plain --endpoint " + endpoint
	wantTemplateOutput(t, "review abroad.yaml --international", "s\nq\n", "0 of 2")
	wantTemplateOutput(t, "review abroad.yaml", "y\n", "This draft has errors")
	wantTemplateOutput(t, "review abroad.yaml --international", "y\ny\n", "2 of 2")
	wantTemplateOutput(t, "lint --drafts abroad.yaml", "", "0 errors, 0 warnings")
	for _, step := range []struct{ args, want string }{
		{"--sign 青禾书店 --trademark 77", "CreateSmsSign SignSource:5 TrademarkId:77 ThirdParty:false"},
		{"--sign 青禾书店 --update --authorization-letter 88", "UpdateSmsSign SignSource:0 AuthorizationLetterId:88 ThirdParty:true"},
		{"offer.yaml --proof a.png --proof b.png", `TemplateType:2 MoreData:["a.png","b.png"]`},
		{"abroad.yaml", "TemplateType:3 IntlType:1"},
	} {
		wantTemplateOutput(t, "file "+step.args+api, "y", "is filed")
		calls := sim.Applications()
		last := calls[len(calls)-1]
		for want := range strings.FieldsSeq(step.want) {
			if got := fmt.Sprint(last.Action, last.Params); !strings.Contains(got, want) {
				t.Errorf("template file %s: last API call = %s, want it to contain %s", step.args, got, want)
			}
		}
	}
	wantTemplateOutput(t, "follow abroad.yaml"+api, "", "2 approved")
	wantTemplateOutput(t, "adopt abroad.yaml --policy policy.yaml", "", "pass --rehearsal")
	wantTemplateOutput(t, "adopt abroad.yaml --policy policy.yaml --rehearsal", "",
		"numbers: international", "class: international", " 0 warnings", "2 templates added")
}

func TestAdoptRewordedTemplateForOneRoute(t *testing.T) {
	startRehearsal(t, map[string]string{"d.yaml": `drafts:
  - {text: "会员${name}，新书已经上架。拒收请回复R", client_text: "★${name}，${shop}新书上架，回T退订", class: promotion, state: approved, code: SMS_2}
`, "policy.yaml": `signatures: [青禾书店]
templates:
  - {code: SMS_1, class: notice, text: 您预订的图书已到店。}
routes:
  - {name: first, templates: [SMS_1]}
  - {name: second, templates: [SMS_1]}
`})
	const adopt = "adopt d.yaml --policy policy.yaml --route "
	wantTemplateOutput(t, adopt+"third", "", `no route "third"`)
	wantTemplateOutput(t, adopt+"second", "", `approved_text: "会员`, " 0 warnings", "1 template added")
	p, err := configs.LoadPolicy("policy.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(p.Routes[0].Templates, p.Routes[1].Templates), "[SMS_1] [SMS_1 SMS_2]"; got != want {
		t.Errorf("the two routes have the templates %s, want %s", got, want)
	}
}

func TestAdoptExplainsWhyNothingIsAdded(t *testing.T) {
	startRehearsal(t, map[string]string{"policy.yaml": "signatures: [青禾书店]\nroutes: [{name: main}]\n", "texts.txt": "图书3本已到店。\n", "d.yaml": `drafts:
  - {text: 图书已到店。, class: notice}
  - {text: 图书已寄出。, class: notice, state: rejected, code: SMS_1}
  - {text: 图书已归还。, class: notice, agreed: true}
  - {text: 图书已续借。, class: notice, agreed: true, state: in_audit, code: SMS_2}
`})
	const adopt = "adopt d.yaml --policy policy.yaml --texts texts.txt"
	wantTemplateOutput(t, adopt, "", `agreed: 1. Run "smppctl template review d.yaml"`, `1. Run "smppctl template review d.yaml --rejected"`,
		`1. Run "smppctl template file d.yaml --key-file`, `1. Run "smppctl template follow d.yaml"`,
		"9 means digits", "0 templates added")
	wantTemplateOutput(t, adopt+" --show", "", "图书3本已到店。")
}
