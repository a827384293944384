package nodetest

import (
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestConsoleOverview(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, new(chatGroup).connect(t))
		s.admin("GET", "/v1/cluster/snapshot")
		s.Eventually("the backup is recorded", func() bool { return s.Store.RecordCount("backup") > 0 })
		guest := userAt(t, s.HTTPAddr.String())
		guest.browse(200, "/").shows(`<a href="/test">Send a test</a><p>`, "Connect a client</a>", "Add the first user</a>", "!All is well")
		c := s.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit(Phone, "hello"))
		s.HangUp()
		s.importAll()
		// The leader writes this record when a query finds a result, which takes at least 10 s.
		_, err := s.Cluster.Propose(t.Context(), &store.Put{Items: []store.PutItem{{Space: "reports", Key: "sim", Value: []byte("asked")}}})
		Want(t, "error of Propose", err, nil)
		viewer, _ := s.addStaff()
		viewer.browse(200, "/").shows("!Connect a client", "!to set up", `!href="/test"`, "!SmsReport",
			"rate 100.0%<", `href="/accounts/test"`, `<path class="f-d"`, `data-refresh="10"`, "!overview.", "!traffic.")
		viewer.with("Accept-Language", "zh").browse(200, "/?updates=off").shows("送达率", "已停止刷新", "!data-refresh")
	})
}

func TestConsoleListsTheFirstStepsUntil100Messages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c, guest := s.Bind("test", smpp.Transmitter), userAt(t, s.HTTPAddr.String())
		guest.expect(200, "POST /v1/pause")
		for range 99 {
			c.MustSubmit(Phone, "hello")
		}
		guest.browse(200, "/").shows("Add the first user</a>", "!Send a test</a><p>", "!Connect a client</a>")
		c.MustSubmit(Phone, "hello")
		guest.browse(303, "/resume", "kind", "account", "name", "test") // A change empties the console's cache.
		guest.browse(200, "/").shows("!Add the first user", "No backup is known", "No chat group is set")
		c.MustSubmit(Phone, "hello")
		s.importAll()
		newest := guest.browse(200, "/messages?account=test")
		newest.shows("101 messages", "101 waiting or sent", "/messages/export.csv?account=test", "!/messages/0000000001")
		guest.browse(200, newest.submatch(`href="([^"]*after=[^"]*)"`)).shows("/messages/0000000001")
	})
}

func TestFirstStepsHaveTheChatGroupAndABackup(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		userAt(t, s.HTTPAddr.String()).browse(200, "/").shows("Connect a chat group</a>", "Make the first backup</a>")
		s.admin("GET", "/v1/cluster/snapshot?will_report=true")
		time.Sleep(time.Second)
		Want(t, "a download that was not reported counts", decoded[adminapi.Status](s, "/v1/status").BackedUp, false)
		rootOf(s).expect(200, `POST /v1/cluster/backups {"saved":true}`)
		new(chatGroup).connect(t)(&s.Opts)
		s.restart()
		userAt(t, s.HTTPAddr.String()).browse(200, "/").shows("Connect a chat group</b>", "Make the first backup</b>", "Last known backup: 20", "!No chat group")
	})
}

func startSiteWithAnAdmin(t *testing.T) *markedSite {
	s := &markedSite{System: StartSystem(t)}
	s.root = rootOf(s.System)
	s.root.add("boss", "admin", true)
	return s
}

// verdictShows waits until the verdict of a page has a text, and returns the page.
func (s *System) verdictShows(c userClient, path, text string) (p browsedPage) {
	s.T.Helper()
	s.Eventually("the verdict of "+path+" has "+text, func() bool {
		p = c.browse(200, path)
		return strings.Contains(p.submatch(`(?s)(<section class="verdict .*?</header>)`), text)
	})
	return p
}

func TestConsoleVerdictNamesRefusalsWithoutAnAlert(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startSiteWithAnAdmin(t)
		all, own := s.user("all", "view"), s.user("own", "operate", "test")
		s.verdictShows(own, "/", "Your accounts have no known problems")
		for _, account := range []string{"slow", "slow", "test"} {
			status, _ := s.Bind(account, smpp.Transmitter).submit("123", "private")
			Want(t, "status for a bad number", status, smpp.StatusInvDstAdr)
		}
		s.verdictShows(all, "/", ">3 submits were refused").shows("2 of them from the account slow")
		p := s.verdictShows(own, "/", ">1 submit was refused")
		p.shows("Account test: Not a mobile number", "submits refused", "!slow")
		own.browse(200, p.submatch(`class="btn go big" href="(.*?)"`)).shows("Not a mobile number", "Next step: Check the phone number")
	})
}

func TestConsoleShowsAnAccountWithAnUploadAsMoving(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startSiteWithAnAdmin(t)
		viewer, other := s.user("all", "view"), s.user("other", "view", "slow")
		s.root.expect(200, "PUT /v1/accounts/otp/upload hello")
		viewer.browse(200, "/accounts?name=otp").shows(">moving<")
		s.verdictShows(viewer, "/accounts/otp", "A system is moving")
		Want(t, "uploads that a limited user sees", other.expect(200, "GET /v1/uploads").field("accounts"), "[]")
		s.root.expect(200, "DELETE /v1/accounts/otp/upload")
		s.verdictShows(viewer, "/accounts/otp", "No message was accepted in the last 7")
	})
}
