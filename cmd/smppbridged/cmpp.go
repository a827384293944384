package main

import (
	"context"
	"fmt"
	"net"
	"slices"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/accountkey"
	"smppbridge/cmd/internal/cmpp"
	"smppbridge/cmd/smppbridged/internal/cmpplayer"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// listenCMPP opens the CMPP listener, which the SMPP server serves through a layer.
func (n *node) listenCMPP(proxy smpp.Proxies) (net.Listener, error) {
	l, err := n.listenStored(n.opts.CMPP.Listen)
	if err != nil {
		return nil, err
	}
	n.cmppAddr = l.Addr()
	return cmpplayer.NewListener(smpp.NewListener(l, smpp.Transport{Proxy: proxy}), n.cmppAccount), nil
}

func (n *node) cmppAccount(systemID string) cmpplayer.Account {
	settings := cmpplayer.Account{BindType: smpp.Transceiver, Zone: configs.ChinaTime}
	a := bridge.CMPPAccount(n.bridge, systemID)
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

// The flag --cmpp of the dev command adds this account to the end of the built-in policy.
const (
	devCMPPAccount = "901234"
	devCMPPEntry   = `{system_id: "` + devCMPPAccount + `", protocol: cmpp, binds: 100, sign_name: 阿里云测试, templates: [SMS_100000003]}`
)

// devCMPPHelp gives the dev command's CMPP account its secret, unless it has one. It returns the
// text that the command prints.
func devCMPPHelp(ctx context.Context, n *node) string {
	if n.cmppAddr == nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, announceWithin)
	defer cancel()
	_ = n.cluster.Sync(ctx) // SetCMPPSecret below reports an unavailable cluster.
	if len(accountkey.CMPPSecrets(n.store, devCMPPAccount, time.Now())) == 0 {
		if err := bridge.SetCMPPSecret(ctx, n.bridge, devCMPPAccount, "secret", false); err != nil {
			return fmt.Sprintf("CMPP      %s   (no secret is set: %v)\n", localAddr(n.cmppAddr), err)
		}
	}
	return fmt.Sprintf("CMPP      %s   (2.0 and 3.0; account %s, secret secret)\n", localAddr(n.cmppAddr), devCMPPAccount)
}
