package console

import (
	"cmp"
	"maps"
	"net"
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
)

// These constants limit the lists on an account's page, and in a row of the page Accounts.
const (
	maxClientTemplates  = 10
	maxClientSignatures = 10
	maxShownHosts       = 2
)

// A clientView is the data of the HTML template "client-setup".
type clientView struct {
	adminapi.ClientSetup
	Account                       string
	Listeners                     []listener
	ShownTemplates                []adminapi.Template
	MoreTemplates, MoreSignatures int
	Error                         error
}

// A listener has no Port if its Address is a URL.
type listener struct{ Protocol, Address, Port string }

func newClientView(r *request, id string) clientView {
	v := clientView{Account: id}
	v.ClientSetup, v.Error = adminapi.GetClientSetup.Call(r.Context(), shared{r, statusInterval}, adminapi.Empty{}, nil, id)
	for _, protocol := range []string{"smpp", "smpp_tls", "cmpp", "http"} {
		l := listener{Protocol: protocol, Address: v.Addresses[protocol]}
		if host, port, err := net.SplitHostPort(l.Address); err == nil {
			l.Address, l.Port = host, port
		}
		if l.Address != "" {
			v.Listeners = append(v.Listeners, l)
		}
	}
	v.ShownTemplates, v.MoreTemplates = firstOf(v.Templates, maxClientTemplates)
	v.Signatures, v.MoreSignatures = firstOf(v.Signatures, maxClientSignatures)
	return v
}

// OnlyHTTP reports whether the account's client can connect only to the HTTP API.
func (v clientView) OnlyHTTP() bool {
	return slices.Equal(v.Protocols, []string{adminapi.ProtocolHTTP})
}

// uses reports whether the account may send with a template.
func (v clientView) uses(code string) bool {
	return slices.ContainsFunc(v.Templates, func(t adminapi.Template) bool { return t.Code == code })
}

// firstOf returns at most n entries of a list, and the number of the others.
func firstOf[T any](list []T, n int) (first []T, more int) {
	n = min(n, len(list))
	return list[:n], len(list) - n
}

// The connections type summarizes the sessions of one account.
type connections struct {
	Sessions map[string]int // by protocol, such as "SMPP 3.4"
	HTTP     bool           // the account is set up for the HTTP API, which has no sessions
	Hosts    string
	hosts    map[string]bool
}

// addConnections adds the columns of the page Accounts. It omits them if the node cannot list the
// sessions.
func (table *accountsTable) addConnections(r *request) {
	answer, err := adminapi.ListBinds.Call(r.Context(), shared{r, statusInterval}, adminapi.Empty{}, nil)
	if table.Detailed = err == nil; err != nil {
		return
	}
	shown := map[string]*connections{}
	for _, row := range table.Rows {
		c := &table.Accounts[row.Name].Connections
		c.Sessions, c.hosts, shown[row.Name] = map[string]int{}, map[string]bool{}, c
	}
	for _, b := range answer.Binds {
		c := shown[b.Account]
		if c == nil {
			continue
		}
		host, _, err := net.SplitHostPort(b.Address)
		if err != nil { // The session's node has not answered.
			c.Sessions[r.t("accounts.connected")]++
			continue
		}
		c.Sessions[protocolName(b.Protocol, b.Version)]++
		c.hosts[host] = true
	}
	for _, c := range shown {
		hosts, more := firstOf(slices.Sorted(maps.Keys(c.hosts)), maxShownHosts)
		if c.Hosts = strings.Join(hosts, ", "); more > 0 {
			c.Hosts += " " + r.t("template.more", more)
		}
	}
}

// protocolName returns a text such as "CMPP 3.0", from the fields of an accounts.Bind.
func protocolName(protocol, version string) string {
	return strings.ToUpper(cmp.Or(protocol, adminapi.ProtocolSMPP)) + " " + version
}
