package importer

import (
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/provider/upstream"
)

const (
	webUser = "group = sendsms-user|username = web|password = secret|"
	smsc    = "|group = smsc|smsc = smpp|host = 127.0.0.1|port = 2776|"
)

func TestKannelSyntaxAndIncludes(t *testing.T) {
	r := importFiles(t,
		"k", "\ufeffgroup = core\r|admin-password = secret\r|secret||include = \"/absent/kannel/conf.d\"|include = k|include = lost|include = loop",
		"conf.d/a", `username = "a" # first|group = sendsms-user|password = "secret \"#\\"|include = shared`,
		"conf.d/b", `group = sendsms-user|username = b||password = secret #2|include = shared`,
		"shared", `user-deny-ip = *.*.*.*|user-allow-ip = "10.1.*.*;\|  10.2.0.1"`,
		"loop", "include = loop")
	want(t, "passwords", `[secret "#\ secret #2]`, r.hashed)
	for _, a := range r.policy.Accounts {
		want(t, "bind of "+a.SystemID, "[http] [10.1.0.0/16 10.2.0.1/32]", a.Bind.Types, a.Bind.From)
	}
	r.wantNotes(t, Omitted, "k:2: core: admin-password")
	r.wantNotes(t, Action, "k:3: the line is ignored")
	r.wantNotes(t, Wider, "k:7: the settings and restrictions", "loop:1: the include is ignored")
}

func TestKannelIPLists(t *testing.T) {
	for _, test := range []struct{ allow, deny, accepted, refused string }{
		{"10.1.*.*;127.0.0.1", "*.*.*.*", "10.1.9.9 127.0.0.1", "10.2.0.1 127.0.0.2"},
		{"10.0.0.7", "10.*.*.*;192.0.2.1", "10.0.0.7 9.255.255.255 11.0.0.0 192.0.2.0", "10.0.0.8 192.0.2.1"},
		{"10.0.0.7", "", "10.0.0.7 192.0.2.1", ""},
		{"10.0.0.7", "10.*.1.*", "10.0.0.7", "10.5.1.5"},
		{"localhost", "*.*.*.*", "", "192.0.2.1"},
		{"", "*.*.*.*", "", "127.0.0.1"},
	} {
		accounts := importFiles(t, "k", webUser+"user-allow-ip="+test.allow+"|user-deny-ip="+test.deny).policy.Accounts
		for _, addr := range strings.Fields(test.accepted + " " + test.refused) {
			contains := func(s string) bool { return netip.MustParsePrefix(s).Contains(netip.MustParseAddr(addr)) }
			got := len(accounts) == 1 && (len(accounts[0].Bind.From) == 0 || slices.ContainsFunc(accounts[0].Bind.From, contains))
			if got != slices.Contains(strings.Fields(test.accepted), addr) {
				t.Errorf("allow %q, deny %q: %s is accepted = %v, want %v", test.allow, test.deny, addr, got, !got)
			}
		}
	}
}

func TestKannelRestrictionsAreReported(t *testing.T) {
	for _, key := range strings.Fields("allowed-prefix denied-prefix-regex white-list black-list-regex faked-sender max-messages") {
		importFiles(t, "k", webUser+key+"=1").wantNotes(t, Wider, `k:4: sendsms-user "web": `+key)
	}
	r := importFiles(t, "k", smsc+"allowed-prefix=86|throughput=0.5|enquire-link-interval=x|group=core|black-list=x")
	r.wantNotes(t, Wider, "k:6: smsc: allowed-prefix", "k:7: smsc: throughput", "k:10: core: black-list", "smppctl blocklist add")
	r.wantNotes(t, Action, "k:8: smsc: the value of enquire-link-interval")
}

func TestKannelRoutes(t *testing.T) {
	r := importFiles(t, "k", webUser+"forced-smsc=a"+
		smsc+"smsc-id=a|allowed-smsc-id=a|throughput=20.5|max-pending-submits=5|use-ssl=true|msg-id-type=0x01|alt-charset=ISO-8859-1|smsc-username=me|smsc-password=#secret"+
		smsc+"smsc-id=a|allowed-smsc-id=a"+smsc+"smsc-id=../b|group=smsc|smsc=at|"+webUser+"group=opensmppbox|smpp-logins=logins",
		"logins", "shop secret1 VMA 10.0.0.*|name-of-16-chars secret2 VMA *.*.*.*")
	shop, web, a := r.policy.Accounts[0], r.policy.Accounts[1], r.policy.Routes[0]
	want(t, "routes of web and shop", "[a a-2] [b]", web.Routes, shop.Routes)
	want(t, "bind of shop", "[transmitter receiver transceiver] [10.0.0.0/24]", shop.Bind.Types, shop.Bind.From)
	want(t, "route a", "127.0.0.1:2776 20 5 true decimal latin1", a.Endpoint, a.QPS, a.Workers, a.SMPP.TLS, a.SMPP.ReceiptIDs, a.SMPP.Alphabet)
	r.wantNotes(t, Action, "is not SMPP", "has the same name", `logins:2: smpp-login "name-of-16-chars" is not imported`)
	r.wantNotes(t, Wider, `logins:1: smpp-login "shop": system-type`)

	path := filepath.Join(t.TempDir(), "login")
	check(t, os.WriteFile(path, r.Logins[0].Content, 0o600))
	_, err := upstream.FromFile(path, "")
	check(t, err)
}

func TestKannelSpareCentresAreReported(t *testing.T) {
	const first = webUser + "default-smsc=a" + smsc + "smsc-id=main|preferred-smsc-id=a"
	importFiles(t, "k", first+smsc+"smsc-id=spare"+smsc+"smsc-id=other|denied-smsc-id=a").wantNotes(t, Action, "could also send through spare;")
	importFiles(t, "k", first+smsc+"smsc-id=spare|allowed-smsc-id=a").wantNotes(t, Action, "Kannel preferred main;")
}

func TestKannelPrefixesBecomeCountries(t *testing.T) {
	want(t, "countries", "[+86 +852]", importFiles(t, "k", smsc+"allowed-prefix=86;+86;00852").policy.Routes[0].Countries)
	for _, setting := range []string{"+852;138", "+86|denied-prefix=+8"} {
		r := importFiles(t, "k", smsc+"allowed-prefix="+setting)
		want(t, "countries for "+setting, "[]", r.policy.Routes[0].Countries)
		r.wantNotes(t, Wider, "allowed-prefix is not enforced")
	}
}

func TestKannelSendURLs(t *testing.T) {
	r := importFiles(t, "k", "group=smsbox|sendsms-port=13013|sendsms-url=/sms|group=smsbox|group=smsbox|sendsms-url=sms|group=smsbox|sendsms-url=/api/sms/x|"+webUser)
	d := r.policy.Dialects
	want(t, "dialects", "2 /sms /cgi-bin/sendsms [kannel kannel-2]", len(d), d[0].Path, d[1].Path, r.policy.Accounts[0].Dialects)
	r.wantNotes(t, Action, "sendsms-port belongs in api.listen", "k:8: smsbox: the bridge cannot serve", "does not call their dlr-url")
}
