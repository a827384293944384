package setuptest

import (
	"os"
	"strings"
	"testing"
)

// closePort drops new connections from a network to the machine's cluster port.
func (m *machine) closePort(from string) {
	m.run("", "iptables", "-w", "-A", "INPUT", "-i", "eth0", "-s", from, "-p", "tcp", "--dport", "7775", "--syn", "-j", "DROP").exits(0)
}

func (m *machine) openPort() { m.run("", "iptables", "-w", "-F", "INPUT").exits(0) }

// enroll does on each machine what "cluster add" asks for.
func enroll(add *process, machines ...*machine) {
	var joins []*process
	for _, m := range machines {
		joins = append(joins, m.join(m.token(add)))
	}
	for i, m := range machines {
		joins[i].exits(0)
		m.startNode()
	}
}

func (p *process) omits(text string) {
	p.t.Helper()
	if strings.Contains(p.out.String(), text) {
		p.t.Errorf("%s says %q:\n%s", p.cmd, text, p.out.String())
	}
}

func TestTheFirstNodeServesWhileItIsNotReached(t *testing.T) {
	s := newSite(t)
	n1, n2, n3 := s.machine(1), s.machine(2), s.machine(3)
	password, wrong := n1.startAlone(), s.prefix+"99"
	both := []string{"n2=" + n2.host, "n3=" + n3.host}
	servesAlone := func(phone string) {
		t.Helper()
		s.send(n1.host+":2775", password, phone).exits(0)
		n1.ctl("", "cluster", "status", "--check").exits(2).says(`(?s)n2 +\S+ +catching up.*n3 +\S+ +catching up`)
	}
	n1.closePort(s.prefix + "0/24")
	add := n1.add(append(both, "--advertise", wrong)...)
	enroll(add, n2, n3)
	n1.restartFor(add)
	add.says(`n2 cannot reach the leader \S+ at ` + wrong + `:7775.*--advertise`)
	servesAlone("13800130001")
	_ = add.cmd.Process.Signal(os.Interrupt) // exits checks the result
	add.exits(1).omits("survives")

	add = n1.add(append(both, "--advertise", n1.host)...)
	n1.restartFor(add)
	add.says(`n2 cannot reach the leader \S+ at ` + n1.host + ":7775")
	servesAlone("13800130002")

	n1.openPort()
	add.exits(0).says("survives")
	n1.add("n4="+s.prefix+"4", "--advertise", wrong).exits(1).says("omit --advertise")
}

func TestAMissingLinkIsNamed(t *testing.T) {
	s := newSite(t)
	n1, n2, n3, n4 := s.machine(1), s.machine(2), s.machine(3), s.machine(4)
	n1.startAlone()
	n3.closePort(s.prefix + "0/24")
	add := n1.add("n2="+n2.host, "n3="+n3.host)
	join2, join3 := n2.join(n2.token(add)), n3.join(n3.token(add))
	add.says("n3 does not answer at " + n3.host + ":7775 yet .*firewall")
	join3.says("No member has connected yet")

	// Now only n2 cannot connect to n3.
	n3.openPort()
	n3.closePort(n2.host)
	join2.exits(0)
	join3.exits(0)
	n2.startNode()
	n3.startNode()
	n1.restartFor(add)
	add.exits(1).says("n2 cannot reach n3 at " + n3.host + ":7775")
	add.omits("survives")
	const warning = "warning: Node n2 cannot reach n3"
	warns := func(m *machine) bool {
		check := m.ctl("", "cluster", "status", "--check")
		check.wait()
		return strings.Contains(check.out.String(), warning)
	}
	for _, m := range []*machine{n1, n2, n3} {
		s.eventually("a warning on "+m.host, func() bool { return warns(m) })
	}
	n1.ctl("", "cluster", "status", "--check").exits(0)
	n3.openPort()
	s.eventually("the end of the warning", func() bool { return !warns(n1) })

	// A dead member lacks no link.
	n3.daemon.kill()
	add = n1.add("n4=" + n4.host)
	enroll(add, n4)
	add.exits(0).says("the member n3 does not answer")
	add.omits("survives")
}
