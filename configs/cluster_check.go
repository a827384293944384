package configs

import (
	"fmt"
	"net"
	"strings"
	"unicode"
)

// checkCluster checks the cluster section. See checkListeners for the syntax of cluster.listen
// and for port conflicts.
func (n *Node) checkCluster(c *checker) {
	cl := &n.Cluster
	if cl.ClusterID != "" && !clusterIDShape.MatchString(cl.ClusterID) {
		c.addf("cluster.cluster_id", "%s is not a cluster id; allowed: 1 to 8 of a-z and 0-9", quote(cl.ClusterID))
	}
	cl.checkAdvertise(c)
	cl.checkEncryption(c)
	cl.TLS.check(c)
}

// checkAdvertise checks that there is an address that the other nodes can dial.
func (cl *Cluster) checkAdvertise(c *checker) {
	if cl.Advertise == "" {
		if host, _, ok := splitAddr(cl.Listen); ok && isWildcard(host) {
			c.addf("cluster.advertise", "is missing; the other nodes cannot dial %s. Set it to this node's host:port", quote(cl.Listen))
		}
		return
	}
	switch host, port, ok := splitAddr(cl.Advertise); {
	case !ok || port == 0:
		c.addf("cluster.advertise", "%s is not an address; allowed: host:port, port 1 to 65535", quote(cl.Advertise))
	case isWildcard(host):
		c.addf("cluster.advertise", "%s names no host; allowed: the host:port that the other nodes dial", quote(cl.Advertise))
	}
}

// checkEncryption requires TLS on non-loopback addresses, unless cluster.insecure is true.
// Certificates are the only way in which nodes authenticate each other. Without TLS, any
// program that reaches the port can change the cluster's data.
func (cl *Cluster) checkEncryption(c *checker) {
	if !cl.TLS.Used() {
		for _, a := range []struct{ key, addr string }{{"cluster.listen", cl.Listen}, {"cluster.advertise", cl.Advertise}} {
			if _, _, ok := splitAddr(a.addr); ok && !isLoopback(a.addr) && !cl.Insecure {
				c.addf(a.key, "%s is not on loopback; allowed: a loopback address, or any with cluster.tls or insecure: true", quote(a.addr))
			}
		}
		return
	}
	if cl.Insecure {
		c.addf("cluster.insecure", "is set together with cluster.tls; allowed: one of the two")
	}
}

// isWildcard reports whether host means all of this machine's addresses.
func isWildcard(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || ip != nil && ip.IsUnspecified()
}

// Used reports whether connections between nodes use TLS.
func (t ClusterTLS) Used() bool { return t.CertFile != "" || t.KeyFile != "" || t.CAFile != "" }

// check verifies that the certificate, key and CA files are either all set or all empty. Mutual
// TLS needs all three.
func (t *ClusterTLS) check(c *checker) {
	if t.Used() {
		for _, file := range []struct{ key, path string }{{"cert_file", t.CertFile}, {"key_file", t.KeyFile}, {"ca_file", t.CAFile}} {
			if file.path == "" {
				c.addf("cluster.tls."+file.key, "is missing; TLS between nodes needs cert_file, key_file and ca_file")
			}
		}
	} else if len(t.Names) > 0 {
		c.addf("cluster.tls.names", "has no meaning without cert_file, key_file and ca_file")
	}
	seen := map[string]bool{}
	for i, name := range t.Names {
		at := fmt.Sprintf("cluster.tls.names[%d]", i)
		c.certName(at, name)
		c.once(at, name, seen)
	}
}

// maxCertName is the maximum length of a name in a certificate. It equals the limit for DNS
// names (RFC 1035, 2.3.4).
const maxCertName = 253

// certName reports an error unless name could be a certificate's common name or DNS name.
func (c *checker) certName(key, name string) {
	if name == "" || len(name) > maxCertName || strings.TrimSpace(name) != name || strings.ContainsFunc(name, unicode.IsControl) {
		c.addf(key, "%s is not a name of a certificate; allowed: 1 to %d octets without outer spaces", quote(name), maxCertName)
	}
}
