package policytest

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

const editsPath = UploadPath + "/edits"

func TestConsoleEditsADraft(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		var file strings.Builder
		for i := range 30 {
			fmt.Fprintf(&file, "住院号%d的检查由李建国医生安排在%d楼，请准时到达。\n", 1001+i, 1+i%2)
		}
		const plain, freed = "的检查由李建国医生安排在${number2}楼，请准时到达。</dd>", "的检查由${text}医生安排在${number2}楼，请准时到达。</dd>"
		page := func() BrowsedPage { return c.Browse(200, TextsPath) }
		c.Upload(303, file.String())

		page().Shows(plain, "!Undo")
		page().Submit(400, "Make variable", "words", "<u>王芳").Shows("does not have these words", `value="&lt;u&gt;王芳"`, plain)
		c.With("Accept-Language", "zh").Browse(200, TextsPath).Submit(400, "改为变量", "words", "王芳").Shows("草稿未修改：固定文字中没有")
		page().Submit(303, "Make variable", "words", " 李建国 ")
		s.Restart()
		c = UserAt(t, s.HTTPAddr.String())
		page().Shows(freed, "still matches all its messages (30)", "“李建国” is now in a variable")

		page().Submit(303, "Make fixed text", "variable", "number2")
		fixed := page()
		fixed.Shows("由${text}医生安排在1楼", "matches only 15 of its 30 messages", `data-count="rare" data-texts="15"`)
		fixed.Submit(303, "Undo")
		fixed.Submit(303, "Undo") // A second click undoes no other edit.
		page().Shows(freed, `!data-count="rare"`)
		records, err := s.Store.Records("upload-edits", "", 10)
		if err != nil || len(records) != 1 || strings.Contains(string(records[0].Value), "李") {
			t.Errorf("records = %v, %v; want one, without words", records, err)
		}

		stale := page()
		c.Upload(303, file.String()+"hello\n")
		page().Shows(plain)
		stale.Submit(409, "Make variable", "words", "医生").Shows("no longer exists")
		s.Eventually("the edits end with their upload", func() bool { return s.Store.RecordCount("upload-edits") == 0 })

		_, operator := s.AddStaff()
		operator.Browse(403, TextsPath+"/draft", "words", "医生")
		operator.Browse(200, "/audit?since=1h").Shows("Edit a draft", "undo=true", "!李建国")
	})
}

func TestConsoleEditsACollectedDraft(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: otp,"), []byte("system_id: otp, learn: 24h,"), 1)
		})
		const rest = "抢修已完成，现已恢复供气，请先确认阀门关闭再点火。"
		const plain, freed, samplePath = "锦绣家园" + rest + "</dd>", "${text}" + rest + "</dd>", TextsPath + "?from=sample"
		c, client := UserAt(t, s.HTTPAddr.String()), s.Bind("otp", smpp.Transmitter)
		for range 5 {
			client.Submit(Phone, "锦绣家园"+rest)
		}
		c.Browse(200, TextsPath).Submit(303, "Make variable", "words", "锦绣家园")

		client.Submit(Phone, "another text")
		c.Upload(303, strings.Repeat("锦绣家园"+rest+"\n", 5))
		s.Restart()
		c = UserAt(t, s.HTTPAddr.String())
		c.Browse(200, TextsPath).Shows(plain, "!Undo")
		edited := c.Browse(200, samplePath)
		edited.Shows(freed, "The sample has 6 messages")
		edited.Submit(303, "Undo")
		c.Browse(200, samplePath).Shows(plain)
		c.Browse(200, "/audit?since=1h").Shows("collected=true", "!draft=")
		RootOf(s).Expect(404, `POST /v1/accounts/nobody/upload/edits {"draft":"0123456789abcdef","places":[{}],"collected":true}`)

		c.Browse(200, samplePath).Submit(303, "Make variable", "words", "锦绣家园")
		s.Stop()
		time.Sleep(36 * 24 * time.Hour)
		s.Start()
		s.Eventually("the edit has expired", func() bool { return s.Store.RecordCount("sample-edits") == 0 })
	})
}

func TestPageAndCommandDeclareTheSameNumbers(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		upload := func(format string) BrowsedPage {
			var file strings.Builder
			for i := range 12 {
				fmt.Fprintf(&file, format+"\n", 1001+i, i%2)
			}
			c.Upload(303, file.String())
			return c.Browse(200, TextsPath)
		}
		upload("单号%d的体检安排在%d楼，请空腹前来。").Shows("!引流信息", "!--company", "!--proof")
		upload("体检套餐%d元，本周再送%d项检查，拒收请回复R").Shows("!--company", "--proof")
		upload("单号%d的体检安排在%d楼，咨询电话0571-87650000。").Shows("引流信息", ">0571-87650000<", "--organization-code")
		upload("您的体检已经安排，咨询电话0571-876%d%d。").Shows("If ${phone} holds numbers", "!--company")
		upload("单号%d的体检已经安排，咨询电话0571-8765000%d。").Shows("引流信息) ${phone}", ">0571-87650001<", "--company")
		_, file := Request(t, "GET", "http://"+s.HTTPAddr.String()+TextsPath+"/drafts.yaml", "")
		Want(t, "the download has the number", strings.Contains(file, "0571-87650001"), true)
	})
}

func TestDraftEditsOnThreeNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		leader, follower := f.Leader()
		root := RootOf(follower)
		edit := func(status int, key, places string) {
			t.Helper()
			root.Expect(status, fmt.Sprintf(`POST %s {"draft":%q,"places":[%s]}`, editsPath, key, places))
		}
		const key, place = "0123456789abcdef", `{"part":2,"to":3}`
		edit(404, key, place)
		root.Expect(200, "PUT "+UploadPath+" private")
		edit(400, "no-key", place)
		edit(400, key, "")
		edit(409, key, strings.Repeat(`{},`, 1000)+place)
		edit(200, key, place)
		edit(200, key, place)
		Want(t, "edits on another node", fmt.Sprint(uploaded(leader).Edits), "[{"+key+" {2 0 3}}]")

		root.Expect(200, "DELETE "+UploadPath)
		leader.Eventually("no edit is left", func() bool { return leader.Store.RecordCount("upload-edits") == 0 })
	})
}
