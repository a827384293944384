package admin

import (
	"maps"
	"slices"

	"smppbridge/bridge"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// accountNamed returns an account of the policy in use, or nil.
func (s *Server) accountNamed(id string) *configs.Account {
	list := s.Policy().Accounts
	if i := slices.IndexFunc(list, func(a configs.Account) bool { return a.SystemID == id }); i >= 0 {
		return &list[i]
	}
	return nil
}

// clientSetup returns what the team of an account's client needs to know, except the password.
func (s *Server) clientSetup(r request, _ empty) (out adminapi.ClientSetup, err error) {
	a := s.accountNamed(r.PathValue("id"))
	if a == nil {
		return out, bridge.ErrNoAccount
	}
	usable := usedBy(s.Policy(), []configs.Account{*a})
	out = adminapi.ClientSetup{
		Protocols: protocolsOf(a), Addresses: map[string]string{}, DryRun: a.DryRun,
		SignName: a.SignName, Signatures: usable.Signatures, Templates: adminapi.TemplatesOf(usable).Templates,
	}
	for _, protocol := range out.Protocols {
		maps.Copy(out.Addresses, s.addresses(protocol))
	}
	return out, nil
}

func protocolsOf(a *configs.Account) (list []string) {
	anyType := len(a.Bind.Types) == 0
	mayBind := anyType || slices.ContainsFunc(a.Bind.Types, func(t string) bool { return t != configs.BindHTTP })
	switch {
	case mayBind && a.Protocol == configs.ProtocolCMPP:
		list = append(list, configs.ProtocolCMPP)
	case mayBind:
		list = append(list, adminapi.ProtocolSMPP)
	}
	if a.PasswordHash != "" && anyType || slices.Contains(a.Bind.Types, configs.BindHTTP) {
		list = append(list, adminapi.ProtocolHTTP)
	}
	return list
}
