package node

import (
	"net"
	"slices"

	"smppbridge/bridge"
	"smppbridge/cmd/internal/cmpp"
	"smppbridge/cmd/smppbridged/internal/listen/cmppadapter"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// listenCMPP opens the CMPP listener, which the SMPP server serves through a layer.
func (n *Node) listenCMPP(proxy smpp.Proxies) (net.Listener, error) {
	l, err := n.listenStored(n.opts.CMPP.Listen)
	if err != nil {
		return nil, err
	}
	n.CMPPAddr = l.Addr()
	l = smpp.NewListener(l, smpp.Transport{Proxy: proxy})
	return cmppadapter.NewListener(n.watchPort(l, "cmpp.listen", nil), n.cmppAccount), nil
}

func (n *Node) cmppAccount(systemID string) cmppadapter.Account {
	settings := cmppadapter.Account{BindType: smpp.Transceiver, Zone: configs.ChinaTime}
	a := bridge.CMPPAccount(n.Bridge, systemID)
	if a == nil { // The bridge refuses the login.
		return settings
	}
	settings.Zone, settings.Window = a.ReceiptZone, a.Session.DeliverWindow
	settings.Version = cmpp.Version(a.CMPPVersion << 4)
	if len(a.Bind.Types) > 0 && !slices.Contains(a.Bind.Types, smpp.Transceiver.String()) {
		settings.BindType = smpp.Transmitter
	}
	return settings
}
