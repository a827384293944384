package nodetest

import (
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/spreadsheet"
	"smppbridge/smpp"
)

func TestNavigationLeadsToMovingASystem(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		const entry = `href="/move"`
		c.browse(200, "/move").shows(textsPath, "!type=\"search\" name=\"name\"")
		c.browse(200, textsPath).shows(entry + ` aria-current="page"`)
		c.browse(200, "/move?name=OT").shows(textsPath, "!/accounts/bank/texts")

		for _, id := range regexp.MustCompile(`/accounts/(\w+)/texts`).FindAllStringSubmatch(c.browse(200, "/move").html, -1) {
			if id[1] != "otp" {
				c.expect(200, "POST /v1/accounts/"+id[1]+"/remove {}")
			}
		}
		c.browse(303, "/move").leadsTo(textsPath)
		c.browse(200, textsPath).shows("/accounts/new/form")
		c.browse(200, "/move?name=").shows(textsPath, "/accounts/new/form")

		viewer, operator := s.addStaff()
		operator.browse(200, "/").shows(entry)
		limited := c.as(rootOf(s).expect(200, `POST /v1/users {"name":"li","role":"operate","token":true,"accounts":["otp"]}`).field("secret"))
		for _, user := range []userClient{viewer, limited} {
			user.browse(200, "/").shows("!" + entry)
			user.browse(403, "/move")
		}
		rootOf(s).expect(200, "POST /v1/accounts/otp/remove {}")
		operator.browse(200, "/move").shows("First add an account")
	})
}

// awaitSwitch waits for the page's best answer. The node asks for the signature's registration in the background.
func (s *System) awaitSwitch(c userClient) {
	s.Eventually("the page says that the system can switch", func() bool {
		return strings.Contains(c.browse(200, textsPath).html, "You can switch")
	})
}

func TestSwitchingNeedsTextsThatTheTemplatesWereNotMadeFor(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		c.upload(303, "血库通知：配血完成。")
		c.browse(200, textsPath).shows("no message would be sent", "!none left", "!<small>uploaded again")
		c.upload(303, codeText+"\n"+shippedText(0))
		c.browse(200, textsPath).submit(303, "Check now")
		page := c.browse(200, textsPath)
		page.shows("Not ready to switch: 50.0%", `data-standing="sent"`, `data-standing="to_add"`)
		page.submit(200, "Add this template")
		c.browse(200, textsPath).shows(`data-next="check"`, "go on to step 5", "!You can switch")

		c.upload(303, shippedText(1))
		c.expect(200, `POST /v1/accounts/otp/settings {"settings":{"dedupe":"60s"}}`)
		s.awaitSwitch(c)
		c.browse(303, "/pause", "kind", "account", "name", "otp")
		c.browse(200, textsPath).shows("is paused", "!You can switch")
	})
}

func TestOnlyNotesAboutLostTextsAreDoubts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		const header = "手机,内容,总条数,分段序号\n"
		clean := "三月\n" + header + strings.Repeat(Phone+","+codeText+",1,1\n", 50) + header +
			Phone + ",您的验证码是471153，,2,1\n" + Phone + ",5分钟内有效，请勿泄露。,2,2\n,,,\n"
		c.upload(303, clean+"合计,51条,,\n")
		c.browse(200, textsPath).submit(303, "Check now")
		s.awaitSwitch(c)
		c.browse(200, textsPath).shows("skipped titles", "skipped rows of totals", "joined parts", `!id="doubts"`)
		for row, note := range map[string]string{",半条,2,1": "other parts are missing", ",NULL,1,1": "empty texts"} {
			c.upload(303, clean+Phone+row+"\n")
			c.browse(200, textsPath).shows("!You can switch", "While reading the file: skipped", note)
		}
	})
}

func TestRefusedTextsCastDoubtOnTheUpload(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		s.Bind("otp", smpp.Transmitter).submit(Phone, "血库通知：配血完成。")
		c.upload(303, codeText)
		c.browse(303, textsPath+"/check", "", "")
		s.Eventually("the refusal is named", func() bool {
			return strings.Contains(c.browse(200, textsPath).html, "refused because they match no template: 1")
		})
		c.browse(200, textsPath).shows("!You can switch", textsPath+"?from=sample")
		c.browse(200, textsPath+"?from=sample").shows(`!id="doubts"`)
	})
}

func TestFallbackTextsCountAsSentButAreNotGreen(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		c.expect(200, `POST /v1/accounts/otp/settings {"settings":{"templates":"SMS_100000003"}}`)
		c.upload(303, "血库通知：配血完成。")
		c.browse(200, textsPath).shows("only by the fallback template", "By their own template", "!Would be sent", `<rect class="warn"`)

		c.expect(200, `POST /v1/accounts/otp/settings {"settings":{"fallback_template":"SMS_100000003"}}`)
		c.upload(303, "血库通知：配血完成。\n"+codeText)
		c.browse(200, textsPath).shows("Not ready to switch: 50.0%", "With them, 2 of these messages")
	})
}

func TestDownloadsOfMovingASystem(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		c.browse(404, textsPath+"/drafts.yaml")
		var file strings.Builder
		for i := range 30 {
			fmt.Fprintf(&file, "住院号%d的检查由李建国医生安排在%s，请准时到达。\n", 7001+i, []string{"东楼", "西楼"}[i%2])
			fmt.Fprintf(&file, "包裹已到%d号柜，凭验证码4711%d取件。\n服务器10.0.%[1]d.%[2]d已宕机，请值班人员尽快登录检查。\n", 1+i, 10+i)
		}
		file.WriteString("=总额+A1\n王伟的门禁码是481516\n")
		for i := range rune(300) {
			file.WriteString(string('一'+i) + "\n")
		}
		c.upload(303, file.String())
		c.browse(200, textsPath).submit(303, "Make variable", "draft", draftKeyOf(c, "住院号"), "words", "李建国")

		page, download := c.browse(200, textsPath), c.browse(200, textsPath+"/drafts.yaml")
		words := page
		words.html = regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page.html, "")
		words.shows("template review drafts.yaml", "template file drafts.yaml "+drafts.FilingFlags, "template adopt drafts.yaml --account otp")
		download.shows("由${text", "!李建国", "!7001", "!471110", "!samples:", "!values:", "!已宕机")
		path := filepath.Join(t.TempDir(), "drafts.yaml")
		if err := os.WriteFile(path, []byte(download.html), 0o600); err != nil {
			t.Fatal(err)
		}
		content, err := drafts.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		Want(t, "drafts in the file", len(content.Drafts), strings.Count(page.html, "data-class="))
		for _, d := range content.Drafts {
			page.shows(`data-class="`+d.Class+`"`, ">"+d.Name()+"<", ">"+html.EscapeString(d.Text)+"<")
		}

		last := string('一' + 299)
		page.shows("!>"+last+"<", "only in the download")
		c.with("Accept-Language", "zh").browse(200, textsPath+"/left.csv").shows(spreadsheet.BOM+"短信内容,条数\n", "\n'=总额+*,1\n", "王伟的门禁码是*,1", last+",1", "!481516")

		_, operator := s.addStaff()
		operator.browse(403, textsPath+"/drafts.yaml")
		operator.browse(403, textsPath+"/left.csv")
		operator.browse(200, "/audit?since=1h").shows("download=drafts.yaml", "download=left.csv")
	})
}

// draftKeyOf returns the key of the draft whose row begins with these words.
func draftKeyOf(c userClient, words string) string {
	return regexp.MustCompile(`(?s)lang="zh">` + words + `.*?name="draft" value="(\w+)"`).FindStringSubmatch(c.browse(200, textsPath).html)[1]
}
