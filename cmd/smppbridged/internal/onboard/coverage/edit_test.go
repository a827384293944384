package coverage

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/infer"
)

const followUp = "{name}您好，您的高血压随访安排在{day}，请到东院区就诊。"

// An editedUpload does what the console does for an admin.
type editedUpload struct {
	t     *testing.T
	texts []string
	cloud []string
	edits []adminapi.DraftEdit
}

func (u *editedUpload) report() Report {
	u.t.Helper()
	r, err := Find(parsePolicy(u.t), "his", []catalog.Status{cloudAccount("first", u.cloud...)}, u.texts, nil, u.edits...)
	if err != nil {
		u.t.Fatal(err)
	}
	return r
}

// edit changes the first draft. It fixes "$name", and frees other words.
func (u *editedUpload) edit(words string) error {
	e := u.report().Groups[0].Editing
	var edits []infer.Edit
	var err error
	if name, ok := strings.CutPrefix(words, "$"); ok {
		edits, err = e.Fix(name)
	} else {
		edits, err = e.Free(words)
	}
	if err != nil {
		return err
	}
	for _, edit := range edits {
		u.edits = append(u.edits, adminapi.DraftEdit{Draft: e.Key, DraftPlace: adminapi.DraftPlace(edit)})
	}
	return nil
}

func TestEdits(t *testing.T) {
	const (
		code  = "您正在登录青禾商城，验证码{code}，请勿泄露。"
		offer = "青禾书店新书满{amount}元包邮，回T退订 books.example.com/new"
	)
	for _, tt := range []struct{ wording, edits, want string }{
		{followUp, "高血压", "20 ${name}您好，您的${text}随访安排在${time}，请到东院区就诊。"},
		{followUp, "东院区 高血压", "20 ${name}您好，您的${text}随访安排在${time}，请到${text2}就诊。"},
		{followUp, "高血压 随访", "20 ${name}您好，您的${text}安排在${time}，请到东院区就诊。"},
		{followUp, "安排在", "20 ${name}您好，您的高血压随访${text}，请到东院区就诊。"},
		{"单号{code}：东区停水，请到东区取水。", "东区", "20 单号${number}：${text}停水，请到${text2}取水。"},
		{followUp, "$time", "1 ${name}您好，您的高血压随访安排在10月10日，请到东院区就诊。"},
		{"您的五月天门票{code}已出票，请查收。", "$date", "20 您的五月天门票${number}已出票，请查收。"},
		{"您的2026年五月天门票{code}已出票，请查收。", "$date 2026年", "20 您的${text}五月天门票${number}已出票，请查收。"},
		{code, "青禾商城", "20 验证码${code}，请勿泄露。 for 您正在登录${text}，验证码${code}，请勿泄露。"},
		{"您正在报名2026年度考试，验证码{code}。", "$date", "20 您正在报名2026年度考试，验证码${code}。"},
		{offer, "新书", "20 青禾书店${text}满${amount}元包邮 books.example.com/new 拒收请回复R for 青禾书店${text}满${amount}元包邮，回T退订 books.example.com/new"},

		{followUp, "糖尿病", "does not have these words"},
		{followUp, "", "does not have these words"},
		{followUp, "name", "does not have these words"},
		{followUp, "10月", "does not have these words"},
		{followUp, "高血压 血压随访", "does not have these words"},
		{followUp, "$text", "no such variable"},
		{code, "验证码", "must stay a variable"},
		{code, "$code", "must stay a variable"},
		{offer, "books.example.com/new", "none of its texts"},
		{"新书满{amount}元包邮，欢迎选购。退订回T", "拒收请回复R", "does not end with"},
	} {
		u := editedUpload{t: t, texts: fill(tt.wording, 20)}
		var err error
		for words := range strings.SplitSeq(tt.edits, " ") {
			err = u.edit(words)
		}
		if err != nil {
			if !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%+v: error = %v", tt, err)
			}
			continue
		}
		r := u.report()
		g := r.Groups[0]
		got := strings.TrimSuffix(fmt.Sprintf("%d %s for %s", g.Editing.Kept, g.Draft.Text, g.Draft.ClientText), " for ")
		if got != tt.want || g.Editing.Texts != 20 || g.Texts != g.Editing.Kept || r.Counts[Rare] != 20-g.Texts {
			t.Errorf("%+v: got %s, in a group of %d, and the counts %v", tt, got, g.Texts, r.Counts)
		}
		if saysShorter := strings.Contains(fmt.Sprint(g.Draft.Notes), "is shorter"); saysShorter != (tt.wording == code) {
			t.Errorf("%+v: notes = %q", tt, g.Draft.Notes)
		}
	}
}

func TestEditedDraftBecomesATemplate(t *testing.T) {
	u := editedUpload{t: t, texts: fill(followUp, 20)}
	if err := u.edit("高血压"); err != nil {
		t.Fatal(err)
	}
	u.cloud = []string{"V passed " + u.report().Groups[0].Draft.Text}
	if got, want := describe(u.report()), "20 approved V accepts 20 [{name [name any]} {text [any]} {time [time any]}] for [all];"; got != want {
		t.Errorf("got %s, want %s: 高血压 looks like a name, but 2型糖尿病 must pass too", got, want)
	}
}

func TestEditedDraftGainsTextsOfItsClass(t *testing.T) {
	const notice = "单号{code}：设备检修已经完成，请知悉。"
	u := editedUpload{t: t, texts: append(fill(notice, 20), "单号1：停水，请知悉。", "单号2：验证码482913，请知悉。")}
	if err := u.edit("设备检修已经完成"); err != nil {
		t.Fatal(err)
	}
	if r := u.report(); r.Groups[0].Editing.Gained != 1 || r.Groups[0].Texts != 21 || r.Counts[Rare] != 1 {
		t.Errorf("got %s; want the draft to take the notice, and not the code", describe(r))
	}
}

func TestStoredEditsThatDoNotFit(t *testing.T) {
	u := editedUpload{t: t, texts: fill("您正在登录青禾商城，验证码{code}，请勿泄露。", 20)}
	before := u.report().Groups[0]
	for _, place := range []adminapi.DraftPlace{{Part: -1}, {Part: 9}, {}, {From: 1, To: 3}, {From: -3, To: 3}, {From: 6, To: 3}, {To: 999}, {Part: 1, To: 2}, {Part: 1}} {
		u.edits = []adminapi.DraftEdit{{Draft: before.Editing.Key, DraftPlace: place}}
		g := u.report().Groups[0]
		if fixesCode := place == (adminapi.DraftPlace{Part: 1}); g.Draft.Text != before.Draft.Text || g.Texts != 20 || !g.IsEdited() || (g.Editing.Fault != nil) != fixesCode {
			t.Errorf("%+v: draft %q with the fault %v; want the unedited draft, and an edit to undo", place, g.Draft.Text, g.Editing.Fault)
		}
	}
	if u.texts = slices.Delete(u.texts, 0, 1); u.report().Groups[0].IsEdited() {
		t.Error("the edit applies to the same draft of other texts, so its key tells the wording")
	}
}

func TestDraftsWarnOfSymbols(t *testing.T) {
	for _, tt := range []struct{ wording, odd, edit, want string }{
		{followUp, "", "", ""},
		{followUp, "王①", "", "symbols such as → ① ² in ${text}"},
		{followUp + "青禾™", "", "", `the symbols "™"`},
		{followUp + "东门→北楼", "", "", ""}, // It has an error instead.
		{"您的随访安排在{day}→东院区，请准时就诊。", "", "→东院区", "symbols such as → ① ² in ${text}"},
	} {
		u := editedUpload{t: t, texts: fill(tt.wording, 20)}
		if tt.odd != "" {
			u.texts = append(u.texts, fill(strings.Replace(tt.wording, "{name}", tt.odd, 1), 1)...)
		}
		if tt.edit != "" {
			if err := u.edit(tt.edit); err != nil {
				t.Fatal(err)
			}
		}
		got := fmt.Sprint(check.Draft(u.report().Groups[0].Draft))
		if !strings.Contains(got, tt.want) || strings.Contains(got, "symbols") != (tt.want != "") {
			t.Errorf("%+v: findings = %s", tt, got)
		}
	}
}
