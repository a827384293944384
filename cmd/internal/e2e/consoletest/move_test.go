package consoletest

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"golang.org/x/text/encoding/simplifiedchinese"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/internal/onboard/textgen"
	"smppbridge/cmd/internal/sheet/spreadsheet"
	"smppbridge/smpp"
)

func TestMovingASystem(t *testing.T) {
	onAPhone(t, func(t *testing.T, b *browser) {
		h := newHospital(startNode(t, t.TempDir()))
		b.open(h.console())
		b.follow("nav a", b.say("Migration", "迁移旧系统"))
		b.inspect()
		b.follow("#move-choice a", "otp")
		b.seeNext("upload")
		b.inspect()
		h.upload(b)
		b.seeNext("add_all")

		editDraft(b)
		h.fileDownload(b)
		b.checkStates()
		b.follow("#add-all button", "")
		b.backToMove()
		b.seeNext("wait")
		h.audit("*", "AUDIT_STATE_PASS")
		b.follow("#next button", "")
		b.takeManualPicture()
		shown := addTemplates(b)
		b.see("[data-standing=sent] summary", "请到${text}打印")
		b.seeNext("check")

		b.chooseFile(h.export(31))
		b.follow("#upload button", b.say("Upload", "上传并检查"))
		b.seeNext("left")
		b.inspect()
		h.compareWithForecast(b, shown)
		h.sendKeptText(b)

		b.open(h.console() + "/accounts/otp/texts")
		b.confirm(b.say("Delete the upload", "删除上传的短信"))
		b.see("[data-count=sent]", "") // The collected texts remain.
	})
}

func TestFiftyDrafts(t *testing.T) {
	onAPhone(t, func(t *testing.T, b *browser) {
		n := startNode(t, t.TempDir())
		texts := "短信内容,总条数,分段序号\n尾号****的卡已挂失。,1,1\n半条,2,1\n" // These cause doubts.
		for i := range 50 * 6 {
			// The wordings share no character, so that none is merged with another.
			var wording []rune
			for c := range rune(12) {
				wording = append(wording, '丰'+rune(i/6)*97+c*5)
			}
			texts += fmt.Sprintf("%s%d%s。,1,1\n", string(wording[:6]), 1000+i, string(wording[6:]))
		}
		b.open(n.console() + "/accounts/otp/texts")
		b.chooseFile(writeFile(t, t.TempDir(), "texts.csv", texts))
		b.follow("#upload button", b.say("Upload", "上传并检查"))
		b.see("#doubts", b.say("asterisks", "星号"))
		b.see("#next", "50")
		b.press("#next .go", "")
		b.see(".opened .copies", "")
		b.seeNext("file")
		b.inspect()
	})
}

// seeNext requires the answer and the next action on the first screen.
func (b *browser) seeNext(next string) {
	b.t.Helper()
	b.see("[data-next="+next+"] .go", "")
	b.savePictures()
	defer b.resize(b.width)
	for _, width := range []int64{phoneWidth, desktopWidth} {
		b.resize(width)
		height := screenHeights[width]
		if bottom := eval[int64](b, `Math.ceil(document.querySelector('.next .go').getBoundingClientRect().bottom + scrollY)`); bottom > height {
			b.t.Errorf("at a width of %d px, the button for %q ends at %d px, want at most %d", width, next, bottom, height)
		}
	}
}

// press is like follow, for a control that stays on the page.
func (b *browser) press(selector, text string) {
	b.t.Helper()
	b.focus(selector, text)
	run(b, chromedp.KeyEvent("\r"))
}

func (b *browser) checkStates() { b.follow("#missing button", b.say("Check now", "刷新状态")) }

func (b *browser) backToMove() { b.follow("main a", b.say("Back to", "返回迁移")) }

func (b *browser) takeManualPicture() {
	if *screenshots && b.chinese {
		defer b.resize(b.width)
		defer b.preferTheme("dark")
		b.preferTheme("light")
		run(b, chromedp.EmulateViewport(desktopWidth, 800))
		must(b.t, os.WriteFile("../../../manual/texts.png", run(b, chromedp.CaptureScreenshot()), 0o644))
	}
}

// upload tries a file that is too large and the wrong column, before it uploads a month of texts.
func (h *hospital) upload(b *browser) {
	huge := writeFile(h.t, h.t.TempDir(), "huge.csv", "")
	must(h.t, os.Truncate(huge, adminapi.MaxUploadBytes+1))
	b.chooseFile(huge)
	b.see("#upload input:invalid", "")

	export := h.export(0)
	b.chooseFile(export)
	b.openPanel(b.say("choose a column", "指定列"))
	b.fill("[name=column]", "3")
	b.follow("#upload button", b.say("Upload", "上传并检查"))
	b.see("#column", "状态")
	b.chooseFile(export)
	b.follow("#upload button", b.say("Upload", "上传并检查"))
	b.see("#column", "短信内容")
	b.checkStates()
}

// editDraft makes a variable of a word. The row stays open after each answer.
func editDraft(b *browser) {
	free := func(words string) {
		b.fill("[name=words]", words)
		b.follow(".draft-editor button", b.say("Make variable", "改为变量"))
	}
	b.openPanel("检验报告")
	free("检验")
	b.follow(".draft-editor button", b.say("Undo", "撤销"))
	b.see(".copy", "您的检验报告")
	free("自助机")
	b.see(".draft-editor [role=status]", "")
	b.see(".copy", "请到${text}打印")
	b.press(".opened [data-copy]", "")
	b.see(".opened [data-copy]", b.say("Copied", "已复制"))
	b.inspect()
	free("糖尿病")
	b.see(".draft-editor .note", b.say("not changed", "草稿未修改"))
}

// fileDownload downloads the drafts, and runs the commands that stand beside the button.
func (h *hospital) fileDownload(b *browser) {
	dir := h.t.TempDir()
	writeFile(h.t, dir, "AccessKey.csv", "AccessKey ID,AccessKey Secret\nsim-key,"+daemontest.SimSecret+"\n")
	b.openPanel(b.say("Download all", "下载全部"))
	b.inspect()
	writeFile(h.t, dir, "drafts.yaml", eval[string](b, `(form =>
		fetch(form.action + '?' + new URLSearchParams(new FormData(form))).then(r => r.text()))(document.getElementById('download'))`))
	commands := eval[[]string](b, `[...document.querySelectorAll('#filing code')].map(e => e.innerText)`)
	commands[1] += " --plain --endpoint " + h.Addr("simulator")
	for _, command := range commands {
		words := strings.Fields(command)
		cmd := exec.CommandContext(h.t.Context(), filepath.Join(*bin, words[0]), words[1:]...)
		cmd.Dir, cmd.Env, cmd.Stdin = dir, []string{"HOME=" + dir}, strings.NewReader(strings.Repeat("y\n", 20))
		if out, err := cmd.CombinedOutput(); err != nil {
			h.t.Fatalf("%s: %v\n%s", command, err, out)
		}
	}
	b.press("#download .close", "")
}

// addTemplates follows the blue button while it adds templates, and returns the changes that it has shown.
func addTemplates(b *browser) shownChanges {
	b.follow("#add-all button", "")
	b.backToMove()
	for b.find("[data-next=add]", "") == nil {
		b.press("#next .go", "")
		b.see(".opened .change", "")
		b.savePictures()
		b.follow("[data-cause=approved] button", "")
		b.backToMove()
	}
	return eval[shownChanges](b, `[...document.querySelectorAll('.change')].map(c =>
		({Before: c.querySelector('.before').textContent, After: c.querySelector('.after').textContent}))`)
}

// compareWithForecast sends another day's texts. About as many must arrive as the page says, and
// with no other changes than it has shown.
func (h *hospital) compareWithForecast(b *browser, shown shownChanges) {
	foretold := eval[float64](b, `100 * document.querySelector('[data-count=sent]').dataset.texts / document.querySelector('#answer').dataset.texts`)
	if early := len(h.onPhones()); early > 0 {
		h.t.Fatalf("the upload has sent %d texts", early)
	}
	h.connect()
	written, accepted := map[string]string{}, 0
	for i, text := range h.texts.Strings(textgen.Options{Count: 500, Day: 70, Chatter: textgen.UsualChatter}) {
		phone := fmt.Sprintf("1380%07d", i)
		written[phone] = text
		if h.send(phone, text) == smpp.StatusOK {
			accepted++
		}
	}
	arrived := 100 * float64(h.delivered(accepted)) / float64(len(written))
	if arrived < 95 || math.Abs(arrived-foretold) > 2 {
		h.t.Errorf("the page foretold %.1f%%, and %.1f%% arrived; want at least 95%%, and a difference of at most two points", foretold, arrived)
	}
	for phone, got := range h.onPhones() {
		if !shown.allow(written[phone], got) {
			h.t.Fatalf("%q arrived as %q; the page showed %+v", written[phone], got, shown)
		}
	}
}

// sendKeptText submits a wording that the upload did not have, and gets it to the phones.
func (h *hospital) sendKeptText(b *browser) {
	b.follow("#keep button", "")
	b.backToMove()
	h.connect()
	written := map[string]string{}
	for i := range 3 {
		phone := fmt.Sprintf("1390%07d", i)
		written[phone] = fmt.Sprintf("血库通知：申请单%d配血完成，请派人领取。", 7001+i)
		if status := h.send(phone, written[phone]); status != smpp.StatusOK {
			h.t.Fatalf("a text without a template gets %v, want it kept", status)
		}
	}
	await(h.t, func() error {
		b.checkStates()
		return b.find("#doubts", b.say("template: 3", "3 条短信因缺少模板"))
	})
	b.follow("#doubts li:last-child a", "")
	b.seeNext("file")
	h.fileDownload(b)
	h.audit("*", "AUDIT_STATE_PASS")
	b.checkStates()
	b.follow("#add-all button", "")
	b.backToMove()
	b.seeNext("kept")
	b.follow("#next .go", "")
	b.follow(".kept button", "3")
	await(h.t, func() error {
		arrived := h.onPhones()
		for phone, text := range written {
			if arrived[phone] != text {
				return fmt.Errorf("the kept text %q arrived as %q", text, arrived[phone])
			}
		}
		return nil
	})
}

func writeFile(t *testing.T, dir, name, content string) string {
	path := filepath.Join(dir, name)
	must(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func (b *browser) chooseFile(path string) {
	run(b, chromedp.SetUploadFiles("#upload [type=file]", []string{path}))
}

// export writes a month of texts as an old Windows program does, and returns the file's path.
func (h *hospital) export(firstDay int) string {
	lines := []string{"短信发送记录\r\n\r\n手机号,短信内容,状态\r\n"}
	for day := range 30 {
		for _, text := range h.texts.Strings(textgen.Options{Count: 100, Day: firstDay + day, Chatter: textgen.UsualChatter}) {
			lines = append(lines, spreadsheet.Line([]string{customerPhone, text, "发送成功"}))
		}
	}
	gbk, err := simplifiedchinese.GBK.NewEncoder().String(strings.Join(lines, ""))
	must(h.t, err)
	return writeFile(h.t, h.t.TempDir(), "发送记录.csv", gbk)
}

type ledgerEntry struct{ Phone, Template, Params string }

// ledger returns the messages that the simulator has sent.
func (h *hospital) ledger() []ledgerEntry {
	resp, err := http.Get("http://" + h.Addr("simulator") + "/sim/ledger")
	must(h.t, err)
	defer resp.Body.Close()
	var ledger struct{ Entries []ledgerEntry }
	must(h.t, json.NewDecoder(resp.Body).Decode(&ledger))
	return ledger.Entries
}

func (h *hospital) wantSent(want int) {
	h.t.Helper()
	if got := len(h.ledger()); got != want {
		h.t.Errorf("the provider has sent %d messages, want %d", got, want)
	}
}

// onPhones returns the text that the simulator has sent to each phone, without the signature.
func (h *hospital) onPhones() map[string]string {
	catalog, err := adminapi.GetCatalog.Call(h.t.Context(), adminapi.Client{Addr: h.console()}, adminapi.Empty{}, nil)
	must(h.t, err)
	approved := map[string]string{}
	for _, template := range catalog.Accounts[0].Templates {
		approved[template.Code] = template.Text
	}
	texts := map[string]string{}
	for _, e := range h.ledger() {
		var values map[string]string
		must(h.t, json.Unmarshal([]byte(e.Params), &values))
		texts[e.Phone] = os.Expand(approved[e.Template], func(name string) string { return values[name] })
	}
	return texts
}

// shownChanges are the changes of texts that a page has announced, with masked values.
type shownChanges []struct{ Before, After string }

func (c shownChanges) allow(written, got string) bool {
	if got == written {
		return true
	}
	for _, example := range c {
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
