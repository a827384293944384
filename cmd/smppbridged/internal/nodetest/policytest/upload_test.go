package policytest

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

func uploadFiles(s *System) []string {
	names, _ := filepath.Glob(filepath.Join(s.Opts.DataDir, "uploads", "*[0-9a-f]")) // The pattern is valid.
	return names
}

func uploaded(s *System) (u adminapi.Upload) {
	s.T.Helper()
	if err := json.Unmarshal([]byte(RootOf(s).Expect(200, "GET "+UploadPath+"?full=true").Body), &u); err != nil {
		s.T.Fatal(err)
	}
	return u
}

func TestConsoleTakesTheOldSystemsTexts(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		file := "三月\n手机,内容,<u>备注\n" + strings.Repeat(Phone+","+CodeText+",private\n", 2000)
		c.Upload(303, file).LeadsTo(TextsPath)
		c.Browse(200, TextsPath).Shows("has 2,000 messages", "column 2 <b>内容", "skipped titles", `id="answer"`, "delete these messages on", "!<u>", "!estimate")
		Want(t, "the upload has another column", strings.Contains(fmt.Sprint(uploaded(s)), "private"), false)

		chinese := c.With("Accept-Language", "zh")
		chinese.Upload(400, "PK\x03\x04").Shows("文件已损坏", "已上传 2,000 条", "!技术详情", "!skipped")
		c.Upload(400, file, "texts", "private").Shows("Either choose")
		c.Upload(400, "").Shows("Either choose")
		c.Upload(303, file, "column", " ３ ")
		Want(t, "text of the chosen column", uploaded(s).Texts[0], "private")
		c.Upload(303, "", "texts", strings.Repeat(CodeText+"\r\n", 20_001))
		c.Browse(200, TextsPath).Shows("has 20,001 messages", "20,000 of them are kept", "99.9%", "(estimate)", "!100.0%", "!You can switch", "Pasted")
		Want(t, "files after replacing", len(uploadFiles(s)), 1)

		c.Browse(200, TextsPath).Submit(200, "Collect messages")
		s.Bind("otp", smpp.Transmitter).Submit(Phone, "private")
		c.Browse(200, TextsPath).Shows(`data-texts="20001"`, "?from=sample")
		c.Browse(200, TextsPath+"?from=sample").Shows("The sample has 1 message", `!data-texts="20001"`)
		Want(t, "SMS", len(s.Sim.Ledger()), 0)

		_, operator := s.AddStaff()
		operator.Upload(403, "private")
		operator.Browse(403, TextsPath+"/upload/delete", "", "")
		operator.Browse(200, TextsPath).Shows("An admin can upload", "!20,001")
		c.As(RootOf(s).Add("chief", "admin", true)).Browse(200, TextsPath).Submit(303, "Delete the upload")
		Want(t, "files after deleting", len(uploadFiles(s)), 0)
		operator.Browse(200, "/audit?since=1h").Shows("Upload texts", "Read uploaded texts", "Delete uploaded texts", "!三月", "!471153")
	})
}

func TestDoubtsStandAboveTheAnswer(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		c := UserAt(t, StartSystem(t).HTTPAddr.String())
		c.Upload(303, "短信内容,总条数,分段序号\n尾号****已扣款,1,1\n<u>王伟的门禁码,2,1\n是481516,2,2\n半条,2,1\n")
		page := c.Browse(200, TextsPath)
		page.Shows("&lt;u&gt;王伟的门禁码是*", "can have customers", "!481516")
		top, _, _ := strings.Cut(page.HTML, `id="answer"`)
		for _, doubt := range []string{"1 message has asterisks", "other parts are missing: 1"} {
			Want(t, "above the answer: "+doubt, strings.Contains(top, doubt), true)
		}
	})
}

func TestUploadOnThreeNodes(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		leader, absent := f.Leader()
		whileAbsent := func(request string) {
			absent.Stop()
			RootOf(f.AwaitLeader()).Expect(200, request)
			f.AwaitStart(absent, absent.StartLater())
		}
		var large strings.Builder // needs several pieces
		for range 10_000 {
			fmt.Fprintln(&large, rand.Text(), rand.Text())
		}
		RootOf(absent).Expect(200, "PUT "+UploadPath+" "+large.String())
		for _, s := range f.Nodes {
			s.Eventually("each node has a copy", func() bool { return len(uploadFiles(s)) == 1 })
		}
		if err := os.Truncate(uploadFiles(leader)[0], 100); err != nil {
			t.Fatal(err)
		}
		Want(t, "texts on a node with a damaged copy", len(uploaded(leader).Texts), 10_000)

		first := uploadFiles(absent)[0]
		whileAbsent("PUT " + UploadPath + " private")
		Want(t, "texts on a node that missed the replacement", uploaded(absent).Total, 1)
		absent.Eventually("it deletes the first file", func() bool { return !slices.Contains(uploadFiles(absent), first) })

		whileAbsent("DELETE " + UploadPath)
		RootOf(absent).Expect(404, "GET "+UploadPath)
		for _, s := range f.Nodes {
			s.Eventually("no copy is left", func() bool { return len(uploadFiles(s)) == 0 })
		}
	})
}

func TestUploadExpires(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		RootOf(s).Expect(200, "PUT "+UploadPath+" private")
		s.Restart()
		u := uploaded(s)
		Want(t, "texts after a restart", u.Kept, 1)
		Want(t, "time to the deletion", u.Expires.Sub(u.At).Round(time.Hour), 35*24*time.Hour)

		// A node distrusts a clock that jumps, so the record ages instead.
		aged := fmt.Appendf(nil, `{"account":"otp","policy":1,"expires":%q}`, u.At.Format(time.RFC3339))
		_, err := s.Cluster.Propose(t.Context(), &store.Put{Items: []store.PutItem{{Space: "uploads", Key: filepath.Base(uploadFiles(s)[0]), Value: aged}}})
		if err != nil {
			t.Fatal(err)
		}
		RootOf(s).Expect(404, "GET "+UploadPath)
		s.Eventually("the file and the record are gone", func() bool { return len(uploadFiles(s))+s.Store.RecordCount("uploads") == 0 })
	})
}

func TestUploadEndsWithItsAccount(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root := RootOf(s)
		root.Expect(404, "PUT /v1/accounts/his/upload private")
		root.Expect(200, `POST /v1/accounts {"account":"his"}`, "PUT /v1/accounts/his/upload private", "PUT "+UploadPath+" private")
		root.Expect(200, "POST /v1/accounts/his/remove {}", `POST /v1/accounts {"account":"his"}`)
		root.Expect(404, "GET /v1/accounts/his/upload")
		s.Eventually("its file is deleted", func() bool { return len(uploadFiles(s)) == 1 })
		Want(t, "texts of another account", uploaded(s).Kept, 1)
	})
}

func TestUploadWithoutItsFolder(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c, dir := UserAt(t, s.HTTPAddr.String()), filepath.Join(s.Opts.DataDir, "uploads")
		c.Upload(303, "private")
		Want(t, "a backup has the text", strings.Contains(c.Expect(200, "GET /v1/cluster/snapshot").Body, "private"), false)
		s.Stop()
		if err := errors.Join(os.Rename(dir, dir+".away"), os.WriteFile(dir, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
		s.Start()
		UserAt(t, s.HTTPAddr.String()).Upload(507, "one\ntwo").Shows("nothing has changed", "No reachable node has")
		s.Stop()
		if err := errors.Join(os.Remove(dir), os.Rename(dir+".away", dir)); err != nil {
			t.Fatal(err)
		}
		s.Start()
		Want(t, "texts of the earlier upload", uploaded(s).Total, 1)
	})
}
