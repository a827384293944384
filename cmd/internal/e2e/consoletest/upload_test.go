package consoletest

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"golang.org/x/text/encoding/simplifiedchinese"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/textgen"
	"smppbridge/cmd/internal/spreadsheet"
	"smppbridge/smpp"
)

func TestUploadedTextsForetellAnotherDay(t *testing.T) {
	onAPhone(t, func(t *testing.T, b *browser) {
		h := newHospital(startNode(t, t.TempDir()))
		export := h.export()
		submit := func() { b.follow("#upload button", b.say("Upload", "上传并检查")) }
		check := func() { b.follow("#return button", "") }
		b.open(h.console() + "/accounts/otp/texts")
		b.inspect()

		huge := filepath.Join(t.TempDir(), "huge.csv")
		must(t, os.WriteFile(huge, nil, 0o600))
		must(t, os.Truncate(huge, adminapi.MaxUploadBytes+1))
		b.chooseFile(huge)
		b.see("#upload input:invalid", "")

		b.chooseFile(export)
		b.fill("[name=column]", "3")
		submit()
		b.see("#column", "状态")
		b.openPanel(b.say("another column", "改用其他列"))
		b.inspect()
		b.chooseFile(export)
		submit()
		b.see("#column", "短信内容")
		check()
		if *screenshots && b.chinese {
			b.preferTheme("light")
			run(b, chromedp.EmulateViewport(desktopWidth, 1020))
			must(t, os.WriteFile("../../../manual/texts.png", run(b, chromedp.CaptureScreenshot()), 0o644))
		}

		for _, code := range h.fileDrafts(b) {
			h.audit(code, "AUDIT_STATE_PASS")
		}
		check()
		shown := readChanges(b)
		for button := "#add-all button"; b.find(button, "") == nil; button = "[data-cause=approved] button" {
			b.follow(button, "")
			b.follow("main a", b.say("Back to", "返回被拒短信"))
		}
		foretold := eval[float64](b, `100 * document.querySelector('[data-count=sent]').dataset.texts / document.querySelector('#answer').dataset.texts`)
		if early := len(h.onPhones()); early > 0 {
			t.Fatalf("the upload has sent %d texts", early)
		}

		h.connect()
		written, accepted := map[string]string{}, 0
		for i, text := range h.texts.Strings(textgen.Options{Count: 500, Day: 40, Chatter: textgen.UsualChatter}) {
			phone := fmt.Sprintf("1380%07d", i)
			written[phone] = text
			if h.send(phone, text) == smpp.StatusOK {
				accepted++
			}
		}
		arrived := 100 * float64(h.delivered(accepted)) / float64(len(written))
		t.Logf("the page foretold %.1f%%, and %.1f%% arrived", foretold, arrived)
		if arrived < 95 || math.Abs(arrived-foretold) > 2 {
			t.Error("want at least 95%, and a difference of at most two points")
		}
		for phone, got := range h.onPhones() {
			if !shown.allow(written[phone], got) {
				t.Fatalf("%q arrived as %q; the page showed %+v", written[phone], got, shown)
			}
		}

		b.confirm(b.say("Delete the upload", "删除上传的短信"))
		b.see("#upload", b.say("Nothing is sent", "不会发送任何短信"))
	})
}

func TestAdminEditsADraft(t *testing.T) {
	onAPhone(t, func(t *testing.T, b *browser) {
		h := newHospital(startNode(t, t.TempDir()))
		texts := "尾号****的卡已挂失。\n" // It is a doubt, and has no draft.
		for i := range 20 {
			texts += fmt.Sprintf("您的高血压随访单%d已生成，请按时就诊。\n", 100+i)
		}
		file := filepath.Join(t.TempDir(), "texts.txt")
		must(t, os.WriteFile(file, []byte(texts), 0o600))
		b.open(h.console() + "/accounts/otp/texts")
		b.chooseFile(file)
		b.follow("#upload button", b.say("Upload", "上传并检查"))
		b.see("#doubts", b.say("asterisks", "星号"))
		b.see("#left", "的卡已挂失")

		free := func(words string) {
			b.openPanel(b.say("Make fixed text a variable", "把固定文字改为变量"))
			b.fill("[name=words]", words)
			b.follow(".draft-editor button", b.say("Make variable", "改为变量"))
		}
		free("高血压")
		b.see(".draft-editor [role=status]", "20")
		b.see(".copy", "您的${text}随访单")
		b.inspect()
		b.follow(".draft-editor button", b.say("Undo", "撤销"))
		b.see(".copy", "您的高血压随访单")
		free("糖尿病")
		b.see(".draft-editor .note", b.say("not changed", "草稿未修改"))
		b.inspect()
	})
}

func (b *browser) chooseFile(path string) {
	run(b, chromedp.SetUploadFiles("#upload [type=file]", []string{path}))
}

// export writes a month of texts as an old Windows program does, and returns the file's path.
func (h *hospital) export() string {
	lines := []string{"短信发送记录\r\n\r\n手机号,短信内容,状态\r\n"}
	for day := range 30 {
		for _, text := range h.texts.Strings(textgen.Options{Count: 100, Day: day, Chatter: textgen.UsualChatter}) {
			lines = append(lines, spreadsheet.Line([]string{customerPhone, text, "发送成功"}))
		}
	}
	gbk, err := simplifiedchinese.GBK.NewEncoder().String(strings.Join(lines, ""))
	must(h.t, err)
	path := filepath.Join(h.t.TempDir(), "发送记录.csv")
	must(h.t, os.WriteFile(path, []byte(gbk), 0o600))
	return path
}

// onPhones returns the text that the simulator has sent to each phone, without the signature.
func (h *hospital) onPhones() map[string]string {
	catalog, err := adminapi.GetCatalog.Call(h.t.Context(), adminapi.Client{Addr: h.console()}, adminapi.Empty{}, nil)
	must(h.t, err)
	approved := map[string]string{}
	for _, template := range catalog.Accounts[0].Templates {
		approved[template.Code] = template.Text
	}
	resp, err := http.Get("http://" + h.Addr("simulator") + "/sim/ledger")
	must(h.t, err)
	defer resp.Body.Close()
	var ledger struct {
		Entries []struct{ Phone, Template, Params string }
	}
	must(h.t, json.NewDecoder(resp.Body).Decode(&ledger))
	texts := map[string]string{}
	for _, e := range ledger.Entries {
		var values map[string]string
		must(h.t, json.Unmarshal([]byte(e.Params), &values))
		texts[e.Phone] = os.Expand(approved[e.Template], func(name string) string { return values[name] })
	}
	return texts
}

// shownChanges are the changes of texts that a page has announced.
type shownChanges struct {
	Examples []struct{ Before, After string } // with masked values
	Amounts  bool                             // amounts lose their commas
}

func readChanges(b *browser) shownChanges {
	return eval[shownChanges](b, `({
		Examples: [...document.querySelectorAll('.change')].map(c => ({Before: c.querySelector('.before').innerText, After: c.querySelector('.after').innerText})),
		Amounts: document.querySelector('#add-all').innerText.includes('1,234.50')})`)
}

func (c shownChanges) allow(written, got string) bool {
	if got == written || c.Amounts && got == regexp.MustCompile(`,(\d{3})`).ReplaceAllString(written, "$1") {
		return true
	}
	for _, example := range c.Examples {
		before, after := valuesIn(written, example.Before), valuesIn(got, example.After)
		isNew := func(value string) bool { return !slices.Contains(before, value) }
		if before != nil && after != nil && !slices.ContainsFunc(after[1:], isNew) {
			return true
		}
	}
	return false
}

// valuesIn returns a text and its values, or nil if it lacks the wording of a masked example.
func valuesIn(text, masked string) []string {
	wording := regexp.MustCompile(`(\\\*)+`).ReplaceAllString(regexp.QuoteMeta(masked), "(.+)")
	return regexp.MustCompile("^" + wording + "$").FindStringSubmatch(text)
}
