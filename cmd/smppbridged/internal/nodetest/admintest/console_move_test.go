package admintest

import (
	"crypto/sha256"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/sheet/spreadsheet"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestNavigationLeadsToMovingASystem(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		const entry = `href="/move"`
		c.Browse(200, "/move").Shows(TextsPath, "!type=\"search\" name=\"name\"")
		c.Browse(200, TextsPath).Shows(entry + ` aria-current="page"`)
		c.Browse(200, "/move?name=OT").Shows(TextsPath, "!/accounts/bank/texts")

		for _, id := range regexp.MustCompile(`/accounts/(\w+)/texts`).FindAllStringSubmatch(c.Browse(200, "/move").HTML, -1) {
			if id[1] != "otp" {
				c.Expect(200, "POST /v1/accounts/"+id[1]+"/remove {}")
			}
		}
		c.Browse(303, "/move").LeadsTo(TextsPath)
		c.Browse(200, TextsPath).Shows("/accounts/new/form")
		c.Browse(200, "/move?name=").Shows(TextsPath, "/accounts/new/form")

		viewer, operator := s.AddStaff()
		operator.Browse(200, "/").Shows(entry)
		limited := c.As(RootOf(s).Expect(200, `POST /v1/users {"name":"li","role":"operate","token":true,"accounts":["otp"]}`).Field("secret"))
		for _, user := range []UserClient{viewer, limited} {
			user.Browse(200, "/").Shows("!" + entry)
			user.Browse(403, "/move")
		}
		RootOf(s).Expect(200, "POST /v1/accounts/otp/remove {}")
		operator.Browse(200, "/move").Shows("First add an account")
	})
}

// awaitSwitch waits for the page's best answer. The node asks for the signature's registration in the background.
func awaitSwitch(s *System, c UserClient) {
	s.Eventually("the page says that the system can switch", func() bool {
		return strings.Contains(c.Browse(200, TextsPath).HTML, "You can switch")
	})
}

func TestSwitchingNeedsTextsThatTheTemplatesWereNotMadeFor(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		c.Upload(303, "血库通知：配血完成。")
		c.Browse(200, TextsPath).Shows("no message would be sent", "!none left", "!<small>uploaded again")
		c.Upload(303, CodeText+"\n"+ShippedText(0))
		c.Browse(200, TextsPath).Submit(303, "Check now")
		page := c.Browse(200, TextsPath)
		page.Shows("Not ready to switch: 50.0%", `data-standing="sent"`, `data-standing="to_add"`)
		page.Submit(200, "Add this template")
		c.Browse(200, TextsPath).Shows(`data-next="check"`, "go on to step 5", "!You can switch")

		c.Upload(303, ShippedText(1))
		c.Expect(200, `POST /v1/accounts/otp/settings {"settings":{"dedupe":"60s"}}`)
		awaitSwitch(s, c)
		c.Browse(303, "/pause", "kind", "account", "name", "otp")
		c.Browse(200, TextsPath).Shows("is paused", "!You can switch")
	})
}

func TestOnlyNotesAboutLostTextsAreDoubts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		const header = "手机,内容,总条数,分段序号\n"
		clean := "三月\n" + header + strings.Repeat(Phone+","+CodeText+",1,1\n", 50) + header +
			Phone + ",您的验证码是471153，,2,1\n" + Phone + ",5分钟内有效，请勿泄露。,2,2\n,,,\n"
		c.Upload(303, clean+"合计,51条,,\n")
		c.Browse(200, TextsPath).Submit(303, "Check now")
		awaitSwitch(s, c)
		c.Browse(200, TextsPath).Shows("skipped titles", "skipped rows of totals", "joined parts", `!id="doubts"`)
		for row, note := range map[string]string{",半条,2,1": "other parts are missing", ",NULL,1,1": "empty texts"} {
			c.Upload(303, clean+Phone+row+"\n")
			c.Browse(200, TextsPath).Shows("!You can switch", "While reading the file: skipped", note)
		}
	})
}

func TestRefusedTextsCastDoubtOnTheUpload(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		s.Bind("otp", smpp.Transmitter).Submit(Phone, "血库通知：配血完成。")
		c.Upload(303, CodeText)
		c.Browse(303, TextsPath+"/check", "", "")
		s.Eventually("the refusal is named", func() bool {
			return strings.Contains(c.Browse(200, TextsPath).HTML, "refused because they match no template: 1")
		})
		c.Browse(200, TextsPath).Shows("!You can switch", TextsPath+"?from=sample")
		c.Browse(200, TextsPath+"?from=sample").Shows(`!id="doubts"`)
	})
}

func TestFallbackTextsCountAsSentButAreNotGreen(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		c.Expect(200, `POST /v1/accounts/otp/settings {"settings":{"templates":"SMS_100000003"}}`)
		c.Upload(303, "血库通知：配血完成。")
		c.Browse(200, TextsPath).Shows("only by the fallback template", "By their own template", "!Would be sent", `<rect class="warn"`)

		c.Expect(200, `POST /v1/accounts/otp/settings {"settings":{"fallback_template":"SMS_100000003"}}`)
		c.Upload(303, "血库通知：配血完成。\n"+CodeText)
		c.Browse(200, TextsPath).Shows("Not ready to switch: 50.0%", "With them, 2 of these messages")
	})
}

func TestDownloadsOfMovingASystem(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		c.Browse(404, TextsPath+"/drafts.yaml")
		var file strings.Builder
		for i := range 30 {
			fmt.Fprintf(&file, "住院号%d的检查由李建国医生安排在%s，请准时到达。\n", 7001+i, []string{"东楼", "西楼"}[i%2])
			fmt.Fprintf(&file, "包裹已到%d号柜，凭验证码4711%d取件。\n服务器10.0.%[1]d.%[2]d已宕机，请值班人员尽快登录检查。\n", 1+i, 10+i)
		}
		file.WriteString("=总额+A1\n王伟的门禁码是481516\n")
		for i := range rune(300) {
			file.WriteString(string('一'+i) + "\n")
		}
		c.Upload(303, file.String())
		c.Browse(200, TextsPath).Submit(303, "Make variable", "draft", draftKeyOf(c, "住院号"), "words", "李建国")

		page, download := c.Browse(200, TextsPath), c.Browse(200, TextsPath+"/drafts.yaml")
		words := page
		words.HTML = regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page.HTML, "")
		words.Shows("template review drafts.yaml", "template file drafts.yaml "+drafts.FilingFlags, "template adopt drafts.yaml --account otp")
		download.Shows("由${text", "!李建国", "!7001", "!471110", "!samples:", "!values:", "!已宕机")
		path := filepath.Join(t.TempDir(), "drafts.yaml")
		if err := os.WriteFile(path, []byte(download.HTML), 0o600); err != nil {
			t.Fatal(err)
		}
		content, err := drafts.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		Want(t, "drafts in the file", len(content.Drafts), strings.Count(page.HTML, "data-class="))
		for _, d := range content.Drafts {
			page.Shows(`data-class="`+d.Class+`"`, ">"+d.Name()+"<", ">"+html.EscapeString(d.Text)+"<")
		}

		last := string('一' + 299)
		page.Shows("!>"+last+"<", "only in the download")
		c.With("Accept-Language", "zh").Browse(200, TextsPath+"/left.csv").Shows(spreadsheet.BOM+"短信内容,条数\n", "\n'=总额+*,1\n", "王伟的门禁码是*,1", last+",1", "!481516")

		_, operator := s.AddStaff()
		operator.Browse(403, TextsPath+"/drafts.yaml")
		operator.Browse(403, TextsPath+"/left.csv")
		operator.Browse(200, "/audit?since=1h").Shows("download=drafts.yaml", "download=left.csv")
	})
}

// draftKeyOf returns the key of the draft whose row begins with these words.
func draftKeyOf(c UserClient, words string) string {
	return regexp.MustCompile(`(?s)lang="zh">` + words + `.*?name="draft" value="(\w+)"`).FindStringSubmatch(c.Browse(200, TextsPath).HTML)[1]
}

func TestDraftWithoutItsLinkAsksFirst(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		var texts strings.Builder
		for i := range 60 {
			fmt.Fprintf(&texts, "航班MU%d已取消，免费改签请点击https://m.example.cn/r/%x，%d小时内有效。\n", 3000+37*i, sha256.Sum256([]byte{byte(i)}), 10+i)
		}
		c.Upload(303, texts.String())
		page := c.Browse(200, TextsPath)
		page.Shows("Recipients would not get: 免费改签请点击")
		page.ShowsBefore("Words left out", "show the form</summary>")
		page.ShowsBefore("show the form</summary>", `class="copies`)
	})
}
