package console

import (
	"maps"
	"slices"
)

// portSetup has the section of the manual for each port that an account can need.
var portSetup = map[string]string{
	"api":  "/manual/http.md#setup-for-operators",
	"cmpp": "/manual/cmpp.md#from-an-account-to-the-first-report",
}

// closedPorts returns the result of Config.ClosedPorts, for the accounts that the user may see.
func (r *request) closedPorts() map[string]string {
	if r.console.cfg.ClosedPorts == nil {
		return nil
	}
	ports := r.console.cfg.ClosedPorts()
	if r.caller.IsLimited() {
		maps.DeleteFunc(ports, func(account, _ string) bool { return !r.caller.Accounts.Has(account) })
	}
	return ports
}

// firstClosedPortVerdict is about the first account of ports, which must have one.
func (r *request) firstClosedPortVerdict(ports map[string]string) verdict {
	account := slices.Min(slices.Collect(maps.Keys(ports)))
	return r.closedPortVerdict(account, ports[account])
}

// closedPortVerdict is for an account whose client cannot connect to this node. No problem covers
// that, because the node never sees the client's attempts.
func (r *request) closedPortVerdict(account, port string) verdict {
	v := verdict{State: stateNeedsYou, Sentence: r.t("closed_port."+port, account)}
	if !r.caller.IsLimited() {
		v.Detail = r.forThisNode(r.t("closed_port.how", port))
	}
	r.leadTo(&v, link{r.t("closed_port.open"), portSetup[port], !r.caller.IsLimited()})
	return v
}
