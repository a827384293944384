package monitoringtest

import (
	"fmt"
	"net"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

const clientAddress = "127.0.0.77"

// TestLoadBalancer runs HAProxy with the manual's configuration. Clients must be able to bind
// during a drain, and just after a node has died.
func TestLoadBalancer(t *testing.T) {
	needPrograms(t)
	s := &site{t: t, dir: t.TempDir(), firstPort: 20000, policy: policy, proxy: "127.0.0.1"}
	s.startCluster(aliyunsim.DevConfig())
	s.startHAProxy()
	s.await("passed checks", func() bool { return strings.Count(s.haproxyStats(), ",L7OK,") == 3 })

	client := s.bindThroughHAProxy()
	binds, err := exec.Command(*bin+"/smppctl", "binds", "--json", "--http", s.addr(adminPort)).CombinedOutput()
	if err != nil || !strings.Contains(string(binds), clientAddress) {
		t.Errorf("smppctl binds = %s, %v; want the client's address %s", binds, err, clientAddress)
	}
	client.Close()

	// On a busy machine, the checks can outlast the default grace. So startHAProxy verifies their times.
	drained := time.Now()
	s.start(*bin+"/smppctl", "drain", "--grace", patience.String(), "--http", s.addr(adminPort))
	down := regexp.MustCompile(`(?m)^smpp,n1,.*,DOWN,.*,L7STS,503,`)
	s.await("HAProxy to drop the drained node", func() bool {
		s.bindThroughHAProxy().Close()
		return down.MatchString(s.haproxyStats())
	})
	t.Logf("dropped after %v", time.Since(drained))

	follower := 1
	if strings.Contains(get(s.url(adminPort+1, "/metrics")), "\nsmppbridge_cluster_leader 1") {
		follower = 2
	}
	s.must(s.nodes[follower].Kill())
	s.await("the end of the follower", func() bool { return strings.Contains(get(s.url(smppPort+follower, "/")), "connection refused") })
	for range 2 { // HAProxy still takes the dead node for healthy, and must try the other.
		s.bindThroughHAProxy()
	}
}

func (s *site) startHAProxy() {
	config := s.manual("cluster.md", "(?s)```\n(listen smpp\n.*?)```")[0]
	if !strings.Contains(config, " inter 1s fall 9 ") {
		s.t.Error("the ninth check of one per second must drop a node, to stay within the 10 s of a drain")
	}
	pairs := []string{"bind :2775", "bind " + s.addr(haproxyPort)}
	for i := range 3 {
		pairs = append(pairs, fmt.Sprintf("10.0.0.%d:2775", i+1), fmt.Sprint(s.addr(smppPort+i), " port ", s.firstPort+adminPort+i))
	}
	config = "global\n maxconn 100\n" + strings.NewReplacer(pairs...).Replace(config) +
		"listen stats\n mode http\n stats uri /\n bind " + s.addr(haproxyStatsPort) + "\n"
	s.start("haproxy", "-db", "-f", s.write("haproxy.cfg", config))
}

func (s *site) haproxyStats() string { return get(s.url(haproxyStatsPort, "/;csv")) }

func (s *site) bindThroughHAProxy() *smpptest.ESME {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(clientAddress)}}
	conn, err := dialer.Dial("tcp", s.addr(haproxyPort))
	s.must(err)
	client := smpptest.New(s.t, conn)
	client.MustBind(smpp.Transmitter, "test", secret)
	return client
}
