package releasedtest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// After a rollback, the release applies the same requests to the day files. If their index had a
// number that it cannot erase, it would rewrite them for ever.
func TestGoBackAfterAnErasure(t *testing.T) {
	t.Parallel()
	const erased, erasedLater, recipient = "13824681357", "13724681357", "13955554444"
	old := newestRelease(t)
	held := workingTree()
	held.version = old.version
	s := &stored{node: newNode(t, old.version, dataPolicy, false)}
	s.start(old)
	s.stop(syscall.SIGTERM)
	s.editConfig("cluster: {", "cluster: {hold_version: true, ")
	s.start(held)
	s.sendWithRef(erased, "order-1")
	for _, number := range []string{erased, erasedLater} {
		for _, form := range []string{"for-%s", "1799093121%s", "20270115%s-2", "20270104153000%s01", "%[1]s_1799093121%[1]s"} {
			s.sendWithRef(recipient, fmt.Sprintf(form, number))
		}
	}
	s.settle()
	s.awaitJournal()
	s.smppctl("forget", erased, "--now", "--yes")
	s.stop(syscall.SIGTERM)

	s.start(old)
	s.ids = s.ids[1:] // The first message is erased.
	s.awaitJournal()
	s.wantNoRewrite(erased)
	s.smppctl("forget", erasedLater, "--now", "--yes")
	s.wantNoRewrite(erasedLater)
}

func (s *stored) sendWithRef(to, ref string) {
	s.t.Helper()
	form := url.Values{"phone": {to}, "content": {fmt.Sprintf("Your coupon C%04d is ready.", len(s.ids))}, "ref": {ref}}
	resp, err := httpClient.PostForm("http://shop:"+password+"@"+s.api+"/api/sms/send", form)
	must(s.t, err)
	defer resp.Body.Close()
	var answer struct{ Data struct{ ID string } }
	must(s.t, json.NewDecoder(resp.Body).Decode(&answer))
	if resp.StatusCode != http.StatusOK {
		s.t.Fatalf("status for the ref %s = %d, want 200", ref, resp.StatusCode)
	}
	s.ids = append(s.ids, answer.Data.ID)
}

// wantNoRewrite repeats an erasure, which makes the node check every day file again.
func (s *stored) wantNoRewrite(phone string) {
	s.t.Helper()
	days, err := filepath.Glob(s.path("data/journal/????-??-??.db"))
	if err != nil || len(days) == 0 {
		s.t.Fatalf("day files = %q, error = %v; want at least one file", days, err)
	}
	links := s.t.TempDir() // A link prevents the reuse of a replaced file's inode.
	for _, day := range days {
		must(s.t, os.Link(day, filepath.Join(links, filepath.Base(day))))
	}
	s.smppctl("forget", phone, "--now", "--yes")
	for _, day := range days {
		before, err := os.Stat(filepath.Join(links, filepath.Base(day)))
		must(s.t, err)
		after, err := os.Stat(day)
		must(s.t, err)
		if !os.SameFile(before, after) {
			s.t.Errorf("%s has rewritten %s again", s.build.commit, filepath.Base(day))
		}
	}
}
