package monitoringtest

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

const replyingPhone = "13900990001"

// A pushSite has the manual's proxy for pushed reports. The provider pushes replies through it,
// because polling would hide the loss of a report.
type pushSite struct {
	*site
	replies []string // the texts that the phone has sent
}

// A drain, an election and a frozen node must lose no push.
func TestPushProxy(t *testing.T) {
	s := startPushSite(t, 23000)

	drained := s.leader()
	s.start(*bin+"/smppctl", "drain", "--http", s.addr(adminPort+drained))
	s.replyUntil(drained, notReady)
	s.smppctl(drained, "undrain")
	s.replyUntil(drained, passed)

	killed := s.leader()
	s.must(s.nodes[killed].Kill())
	s.replyUntil(killed, exited)
	s.startNode(killed)
	s.replyUntil(killed, passed)

	// The kernel keeps the ports of a frozen node open.
	frozen := (s.leader() + 1) % len(s.nodes)
	s.must(s.nodes[frozen].Signal(syscall.SIGSTOP))
	s.replyUntil(frozen, silent)
	// HAProxy cannot retry a push that exceeds its buffer of 16 KiB.
	s.reply(200)
	s.awaitPushes()
	s.must(s.nodes[frozen].Signal(syscall.SIGCONT))
	s.wantEachReply()
}

// The nodes have the same data, so their disks fill together. No node is then ready, but each still stores pushes.
func TestPushProxyWithoutReadyNode(t *testing.T) {
	s := startPushSite(t, 24000)
	for node := range s.nodes {
		s.leaveFree(node, 60<<20)
	}
	s.awaitServers(notReady)
	s.reply(1)
	s.awaitPushes()
	s.wantEachReply()
}

func startPushSite(t *testing.T, firstPort int) *pushSite {
	needPrograms(t)
	s := &pushSite{site: &site{t: t, dir: t.TempDir(), firstPort: firstPort, policy: policy}}
	trust := &tls.Config{}
	cloud := aliyunsim.DevConfig()
	cloud.Transport = &http.Transport{TLSClientConfig: trust}
	cloud.Incoming.Retries = []time.Duration{time.Minute / speedup, 5 * time.Minute / speedup, 10 * time.Minute / speedup}
	s.startCluster(cloud)
	certificate, roots := s.writeCertificate("push.pem", 24*time.Hour)
	trust.RootCAs = roots
	s.startHAProxy(strings.Replace(s.recipe("pushes", ":9776", callbackPort), "/etc/haproxy/push.pem", certificate, 1))
	s.awaitServers(passed)
	proxy := "https://" + s.addr(haproxyPort) + "/callback/" + secret
	s.sim.SetReportURL(proxy + "/smsreport")
	s.sim.SetIncomingURL(proxy + "/smsup")

	// This message makes the account the owner of the phone's replies.
	client := smpptest.Dial(t, s.addr(smppPort))
	client.MustBind(smpp.Transmitter, "test", secret)
	client.Send(&smpp.SubmitSM{SourceAddr: "1069", DestinationAddr: replyingPhone, ShortMessage: "hello"})
	client.Expect(smpp.SubmitSMRespID)
	client.Close()
	s.await("a report through the proxy", func() bool { return s.sim.Counters().Reports.Pushed > 0 })
	return s
}

func (s *pushSite) leader() (node int) {
	s.await("a leader", func() bool {
		node = slices.IndexFunc([]int{0, 1, 2}, s.leads)
		return node >= 0
	})
	return node
}

// reply lets the phone send a number of replies at once. A push holds up to 100.
func (s *pushSite) reply(count int) {
	var list []aliyunsim.SmsUp
	for range count {
		text := fmt.Sprint("reply ", len(s.replies), strings.Repeat(".", 100))
		s.replies = append(s.replies, text)
		list = append(list, aliyunsim.SmsUp{Phone: replyingPhone, Content: text})
	}
	_, err := s.sim.Receive(list...)
	s.must(err)
}

// replyUntil keeps sending replies until HAProxy shows this state for a node.
func (s *pushSite) replyUntil(node int, state string) {
	s.t.Helper()
	s.await(fmt.Sprintf("HAProxy to show %s for node %d", state, node), func() bool {
		s.reply(1)
		return s.haproxyShows(node, state)
	})
}

// awaitPushes waits until the provider has an acknowledgement for each reply.
func (s *pushSite) awaitPushes() {
	s.t.Helper()
	s.await("the end of the pushes", func() bool {
		pending := false
		for _, reply := range s.sim.Incoming() {
			if reply.State == aliyunsim.StateLost {
				s.t.Fatalf("the provider has dropped %q after its last retry", reply.Content)
			}
			pending = pending || reply.State != aliyunsim.StatePushed
		}
		return !pending
	})
}

// wantEachReply binds a receiver, and fails unless it gets every reply.
func (s *pushSite) wantEachReply() {
	client := smpptest.Dial(s.t, s.addr(smppPort+s.leader()))
	client.MustBind(smpp.Receiver, "test", secret)
	for missing := slices.Clone(s.replies); len(missing) > 0; {
		header, pdu := client.Expect(smpp.DeliverSMID)
		client.Respond(header.Sequence, smpp.StatusOK, &smpp.DeliverSMResp{})
		got := pdu.(*smpp.DeliverSM).ShortMessage
		missing = slices.DeleteFunc(missing, func(text string) bool { return text == got })
	}
}
