package main

import (
	"testing"

	"smppbridge/smpp"
	"smppbridge/store"
)

func TestConsoleOverview(t *testing.T) {
	t.Parallel()
	s := startSystem(t)
	guest := userAt(t, s.httpAddr.String())
	guest.browse(200, "/").shows(`<a href="/test">Send a test</a><p>`, "Connect a client</a>", "Add the first user</a>", "!All is well", "!only when the node asks")
	c := s.bind("test", smpp.Transceiver)
	c.receipt(c.mustSubmit(phone, "hello"))
	s.hangUp()
	s.importAll()
	// The leader writes this record when a query finds a result, which takes at least 10 s.
	_, err := s.cluster.Propose(t.Context(), &store.Put{Items: []store.PutItem{{Space: "reports", Key: "sim", Value: []byte("asked")}}})
	want(t, "error of Propose", err, nil)
	viewer, _ := s.addStaff()
	viewer.browse(200, "/").shows("!Connect a client", "!to set up", `!href="/test"`, "reports of route sim come only when the node asks", "SmsReport",
		"rate 100.0%<", `href="/accounts/test"`, `<path class="f-d"`, `data-refresh="10"`, "!overview.", "!traffic.")
	viewer.with("Accept-Language", "zh").browse(200, "/?updates=off").shows("送达率", "已停止刷新", "!data-refresh")
}

func TestConsoleListsTheFirstStepsUntil100Messages(t *testing.T) {
	t.Parallel()
	s := startSystem(t)
	c, guest := s.bind("test", smpp.Transmitter), userAt(t, s.httpAddr.String())
	guest.expect(200, "POST /v1/pause")
	for range 99 {
		c.mustSubmit(phone, "hello")
	}
	guest.browse(200, "/").shows("Add the first user</a>", "!Send a test</a><p>", "!Connect a client</a>")
	c.mustSubmit(phone, "hello")
	guest.browse(303, "/resume", "kind", "account", "name", "test") // A change empties the console's cache.
	guest.browse(200, "/").shows("!Add the first user")
	c.mustSubmit(phone, "hello")
	s.importAll()
	newest := guest.browse(200, "/messages?account=test")
	newest.shows("101 messages", "101 waiting or sent", "/messages/export.csv?account=test", "!/messages/0000000001")
	guest.browse(200, newest.submatch(`href="([^"]*after=[^"]*)"`)).shows("/messages/0000000001")
}
