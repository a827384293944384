package nodetest

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/smpp"
	"smppbridge/store"
)

const uploadPath, textsPath = "/v1/accounts/otp/upload", "/accounts/otp/texts"

// upload posts the console's form with a file, which may be empty, and names and values of other fields.
func (c userClient) upload(status int, file string, pairs ...string) browsedPage {
	c.t.Helper()
	var body bytes.Buffer // Writing to it cannot fail.
	form, name := multipart.NewWriter(&body), "<u>三月.csv"
	if file == "" {
		name = ""
	}
	w, _ := form.CreateFormFile("file", name)
	_, _ = io.WriteString(w, file)
	for i := 0; i < len(pairs); i += 2 {
		_ = form.WriteField(pairs[i], pairs[i+1])
	}
	_ = form.Close()
	req, _ := http.NewRequest(http.MethodPost, c.url+textsPath+"/upload", &body)
	return c.open(status, req, form.FormDataContentType())
}

func (s *System) uploadFiles() []string {
	names, _ := filepath.Glob(filepath.Join(s.Opts.DataDir, "uploads", "*[0-9a-f]")) // The pattern is valid.
	return names
}

func (s *System) uploaded() (u adminapi.Upload) {
	s.T.Helper()
	if err := json.Unmarshal([]byte(rootOf(s).expect(200, "GET "+uploadPath+"?full=true").body), &u); err != nil {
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
		c := userAt(t, s.HTTPAddr.String())
		file := "三月\n手机,内容,<u>备注\n" + strings.Repeat(Phone+","+codeText+",private\n", 2000)
		c.upload(303, file).leadsTo(textsPath)
		c.browse(200, textsPath).shows("has 2,000 messages", "column 2 <b>内容", "skipped titles", `id="answer"`, "delete these messages on", "!<u>", "!estimate")
		Want(t, "the upload has another column", strings.Contains(fmt.Sprint(s.uploaded()), "private"), false)

		chinese := c.with("Accept-Language", "zh")
		chinese.upload(400, "PK\x03\x04").shows("文件已损坏", "已上传 2,000 条", "!技术详情", "!skipped")
		c.upload(400, file, "texts", "private").shows("Either choose")
		c.upload(400, "").shows("Either choose")
		c.upload(303, file, "column", " ３ ")
		Want(t, "text of the chosen column", s.uploaded().Texts[0], "private")
		c.upload(303, "", "texts", strings.Repeat(codeText+"\r\n", 20_001))
		c.browse(200, textsPath).shows("has 20,001 messages", "20,000 of them are kept", "99.9%", "(estimate)", "!100.0%", "!You can switch", "Pasted")
		Want(t, "files after replacing", len(s.uploadFiles()), 1)

		c.browse(200, textsPath).submit(200, "Collect messages")
		s.Bind("otp", smpp.Transmitter).submit(Phone, "private")
		c.browse(200, textsPath).shows(`data-texts="20001"`, "?from=sample")
		c.browse(200, textsPath+"?from=sample").shows("The sample has 1 message", `!data-texts="20001"`)
		Want(t, "SMS", len(s.Sim.Ledger()), 0)

		_, operator := s.addStaff()
		operator.upload(403, "private")
		operator.browse(403, textsPath+"/upload/delete", "", "")
		operator.browse(200, textsPath).shows("An admin can upload", "!20,001")
		c.as(rootOf(s).add("chief", "admin", true)).browse(200, textsPath).submit(303, "Delete the upload")
		Want(t, "files after deleting", len(s.uploadFiles()), 0)
		operator.browse(200, "/audit?since=1h").shows("Upload texts", "Read uploaded texts", "Delete uploaded texts", "!三月", "!471153")
	})
}

func TestDoubtsStandAboveTheAnswer(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		c := userAt(t, StartSystem(t).HTTPAddr.String())
		c.upload(303, "短信内容,总条数,分段序号\n尾号****已扣款,1,1\n<u>王伟的门禁码,2,1\n是481516,2,2\n半条,2,1\n")
		page := c.browse(200, textsPath)
		page.shows("&lt;u&gt;王伟的门禁码是*", "can have customers", "!481516")
		top, _, _ := strings.Cut(page.html, `id="answer"`)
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
			rootOf(f.awaitLeader()).expect(200, request)
			f.AwaitStart(absent, absent.StartLater())
		}
		var large strings.Builder // needs several pieces
		for range 10_000 {
			fmt.Fprintln(&large, rand.Text(), rand.Text())
		}
		rootOf(absent).expect(200, "PUT "+uploadPath+" "+large.String())
		for _, s := range f.Nodes {
			s.Eventually("each node has a copy", func() bool { return len(s.uploadFiles()) == 1 })
		}
		if err := os.Truncate(leader.uploadFiles()[0], 100); err != nil {
			t.Fatal(err)
		}
		Want(t, "texts on a node with a damaged copy", len(leader.uploaded().Texts), 10_000)

		first := absent.uploadFiles()[0]
		whileAbsent("PUT " + uploadPath + " private")
		Want(t, "texts on a node that missed the replacement", absent.uploaded().Total, 1)
		absent.Eventually("it deletes the first file", func() bool { return !slices.Contains(absent.uploadFiles(), first) })

		whileAbsent("DELETE " + uploadPath)
		rootOf(absent).expect(404, "GET "+uploadPath)
		for _, s := range f.Nodes {
			s.Eventually("no copy is left", func() bool { return len(s.uploadFiles()) == 0 })
		}
	})
}

func TestUploadExpires(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		rootOf(s).expect(200, "PUT "+uploadPath+" private")
		s.restart()
		u := s.uploaded()
		Want(t, "texts after a restart", u.Kept, 1)
		Want(t, "time to the deletion", u.Expires.Sub(u.At).Round(time.Hour), 35*24*time.Hour)

		// A node distrusts a clock that jumps, so the record ages instead.
		aged := fmt.Appendf(nil, `{"account":"otp","policy":1,"expires":%q}`, u.At.Format(time.RFC3339))
		_, err := s.Cluster.Propose(t.Context(), &store.Put{Items: []store.PutItem{{Space: "uploads", Key: filepath.Base(s.uploadFiles()[0]), Value: aged}}})
		if err != nil {
			t.Fatal(err)
		}
		rootOf(s).expect(404, "GET "+uploadPath)
		s.Eventually("the file and the record are gone", func() bool { return len(s.uploadFiles())+s.Store.RecordCount("uploads") == 0 })
	})
}

func TestUploadEndsWithItsAccount(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root := rootOf(s)
		root.expect(404, "PUT /v1/accounts/his/upload private")
		root.expect(200, `POST /v1/accounts {"account":"his"}`, "PUT /v1/accounts/his/upload private", "PUT "+uploadPath+" private")
		root.expect(200, "POST /v1/accounts/his/remove {}", `POST /v1/accounts {"account":"his"}`)
		root.expect(404, "GET /v1/accounts/his/upload")
		s.Eventually("its file is deleted", func() bool { return len(s.uploadFiles()) == 1 })
		Want(t, "texts of another account", s.uploaded().Kept, 1)
	})
}

func TestUploadWithoutItsFolder(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c, dir := userAt(t, s.HTTPAddr.String()), filepath.Join(s.Opts.DataDir, "uploads")
		c.upload(303, "private")
		Want(t, "a backup has the text", strings.Contains(c.expect(200, "GET /v1/cluster/snapshot").body, "private"), false)
		s.Stop()
		if err := errors.Join(os.Rename(dir, dir+".away"), os.WriteFile(dir, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
		s.Start()
		userAt(t, s.HTTPAddr.String()).upload(507, "one\ntwo").shows("nothing has changed", "No reachable node has")
		s.Stop()
		if err := errors.Join(os.Remove(dir), os.Rename(dir+".away", dir)); err != nil {
			t.Fatal(err)
		}
		s.Start()
		Want(t, "texts of the earlier upload", s.uploaded().Total, 1)
	})
}
