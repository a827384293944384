package nodetest

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
)

const editsPath = uploadPath + "/edits"

func TestConsoleEditsADraft(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		var file strings.Builder
		for i := range 30 {
			fmt.Fprintf(&file, "住院号%d的检查由李建国医生安排在%d楼，请准时到达。\n", 1001+i, 1+i%2)
		}
		const plain, freed = "的检查由李建国医生安排在${number2}楼，请准时到达。</dd>", "的检查由${text}医生安排在${number2}楼，请准时到达。</dd>"
		page := func() browsedPage { return c.browse(200, textsPath) }
		c.upload(303, file.String())

		page().shows(plain, "!Undo")
		page().submit(400, "Make variable", "words", "<u>王芳").shows("does not have these words", `value="&lt;u&gt;王芳"`, plain)
		c.with("Accept-Language", "zh").browse(200, textsPath).submit(400, "改为变量", "words", "王芳").shows("草稿未修改：固定文字中没有")
		page().submit(303, "Make variable", "words", " 李建国 ")
		s.restart()
		c = userAt(t, s.HTTPAddr.String())
		page().shows(freed, "still matches all its messages (30)", "“李建国” is now in a variable")

		page().submit(303, "Make fixed text", "variable", "number2")
		fixed := page()
		fixed.shows("由${text}医生安排在1楼", "matches only 15 of its 30 messages", `data-count="rare" data-texts="15"`)
		fixed.submit(303, "Undo")
		fixed.submit(303, "Undo") // A second click undoes no other edit.
		page().shows(freed, `!data-count="rare"`)
		records, err := s.Store.Records("upload-edits", "", 10)
		if err != nil || len(records) != 1 || strings.Contains(string(records[0].Value), "李") {
			t.Errorf("records = %v, %v; want one, without words", records, err)
		}

		stale := page()
		c.upload(303, file.String()+"hello\n")
		page().shows(plain)
		stale.submit(409, "Make variable", "words", "医生").shows("no longer exists")
		s.Eventually("the edits end with their upload", func() bool { return s.Store.RecordCount("upload-edits") == 0 })

		_, operator := s.addStaff()
		operator.browse(403, textsPath+"/draft", "words", "医生")
		operator.browse(200, "/audit?since=1h").shows("Edit a draft", "undo=true", "!李建国")
	})
}

func TestConsoleEditsACollectedDraft(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: otp,"), []byte("system_id: otp, learn: 24h,"), 1)
		})
		const rest = "抢修已完成，现已恢复供气，请先确认阀门关闭再点火。"
		const plain, freed, samplePath = "锦绣家园" + rest + "</dd>", "${text}" + rest + "</dd>", textsPath + "?from=sample"
		c, client := userAt(t, s.HTTPAddr.String()), s.Bind("otp", smpp.Transmitter)
		for range 5 {
			client.submit(Phone, "锦绣家园"+rest)
		}
		c.browse(200, textsPath).submit(303, "Make variable", "words", "锦绣家园")

		client.submit(Phone, "another text")
		c.upload(303, strings.Repeat("锦绣家园"+rest+"\n", 5))
		s.restart()
		c = userAt(t, s.HTTPAddr.String())
		c.browse(200, textsPath).shows(plain, "!Undo")
		edited := c.browse(200, samplePath)
		edited.shows(freed, "The sample has 6 messages")
		edited.submit(303, "Undo")
		c.browse(200, samplePath).shows(plain)
		c.browse(200, "/audit?since=1h").shows("collected=true", "!draft=")
		rootOf(s).expect(404, `POST /v1/accounts/nobody/upload/edits {"draft":"0123456789abcdef","places":[{}],"collected":true}`)

		c.browse(200, samplePath).submit(303, "Make variable", "words", "锦绣家园")
		s.Stop()
		time.Sleep(36 * 24 * time.Hour)
		s.Start()
		s.Eventually("the edit has expired", func() bool { return s.Store.RecordCount("sample-edits") == 0 })
	})
}

func TestPageAndCommandDeclareTheSameNumbers(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		upload := func(format string) browsedPage {
			var file strings.Builder
			for i := range 12 {
				fmt.Fprintf(&file, format+"\n", 1001+i, i%2)
			}
			c.upload(303, file.String())
			return c.browse(200, textsPath)
		}
		upload("单号%d的体检安排在%d楼，请空腹前来。").shows("!引流信息", "!--company", "!--proof")
		upload("体检套餐%d元，本周再送%d项检查，拒收请回复R").shows("!--company", "--proof")
		upload("单号%d的体检安排在%d楼，咨询电话0571-87650000。").shows("引流信息", ">0571-87650000<", "--organization-code")
		upload("您的体检已经安排，咨询电话0571-876%d%d。").shows("If ${phone} holds numbers", "!--company")
		upload("单号%d的体检已经安排，咨询电话0571-8765000%d。").shows("引流信息) ${phone}", ">0571-87650001<", "--company")
		_, file := Request(t, "GET", "http://"+s.HTTPAddr.String()+textsPath+"/drafts.yaml", "")
		Want(t, "the download has the number", strings.Contains(file, "0571-87650001"), true)
	})
}

func TestDraftEditsOnThreeNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		leader, follower := f.Leader()
		root := rootOf(follower)
		edit := func(status int, key, places string) {
			t.Helper()
			root.expect(status, fmt.Sprintf(`POST %s {"draft":%q,"places":[%s]}`, editsPath, key, places))
		}
		const key, place = "0123456789abcdef", `{"part":2,"to":3}`
		edit(404, key, place)
		root.expect(200, "PUT "+uploadPath+" private")
		edit(400, "no-key", place)
		edit(400, key, "")
		edit(409, key, strings.Repeat(`{},`, 1000)+place)
		edit(200, key, place)
		edit(200, key, place)
		Want(t, "edits on another node", fmt.Sprint(leader.uploaded().Edits), "[{"+key+" {2 0 3}}]")

		root.expect(200, "DELETE "+uploadPath)
		leader.Eventually("no edit is left", func() bool { return leader.Store.RecordCount("upload-edits") == 0 })
	})
}
