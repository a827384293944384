package configs

import (
	"fmt"
	"slices"

	"smppbridge/configs/i18n"
)

// ProtocolCMPP is the value of the account key "protocol" for clients of China Mobile's CMPP.
const ProtocolCMPP = "cmpp"

const (
	cmppAccountMax = 6   // width of Source_Addr in CMPP_CONNECT
	cmppGroupMax   = 100 // most numbers in a CMPP_SUBMIT
	cmppWindow     = 16  // the standard's window, W (CMPP 3.0, 7.1)
)

// CMPP configures the listener for CMPP 2.0 and 3.0.
type CMPP struct {
	Listen string `yaml:"listen"` // address for CMPP 2.0 and 3.0, usually with port 7890; the limits and the proxy of "smpp" apply; empty = no listener
}

// defaultDeliverWindow returns the default of session.deliver_window. With a webhook, that key
// limits the POSTs instead.
func (a *Account) defaultDeliverWindow() int {
	if a.Protocol == ProtocolCMPP && a.Webhook == "" {
		return cmppWindow
	}
	return 100
}

// completeWindows corrects the default that an account got before its protocol was decoded.
func (c *checker) completeWindows(p *Policy) {
	for i := range p.Accounts {
		if _, written := c.lines[fmt.Sprintf("accounts[%d].session.deliver_window", i)]; !written {
			p.Accounts[i].Session.DeliverWindow = p.Accounts[i].defaultDeliverWindow()
		}
	}
}

// checkProtocol refuses the settings that CMPP cannot honour.
func (c *policyCheck) checkProtocol(key string, a *Account) {
	c.optional(key+".protocol", a.Protocol, "smpp", ProtocolCMPP)
	if a.Protocol != ProtocolCMPP {
		if a.CMPPVersion != 0 {
			c.addf(key+".cmpp_version", "needs protocol: cmpp")
		}
		return
	}
	if !slices.Contains([]int{0, 2, 3}, a.CMPPVersion) {
		c.addf(key+".cmpp_version", "%d is no version of CMPP; allowed: 2 or 3", a.CMPPVersion)
	}
	if len(a.SystemID) > cmppAccountMax {
		c.addf(key+".system_id", "%s has %d octets; CMPP allows %d", quote(a.SystemID), len(a.SystemID), cmppAccountMax)
	}
	for _, k := range []struct {
		name string
		set  bool
	}{
		{"message_id", a.MessageID != "hex10"},
		{"error_body", a.ErrorBody != "usual"},
		{"vendor_tlvs", a.VendorTLVs},
		{"receipt.text", a.Receipt.Text != nil && !*a.Receipt.Text},
		{"receipt.tlvs", a.Receipt.TLVs != nil && !*a.Receipt.TLVs},
		{"receipt.id", a.Receipt.ID == ReceiptDecimal},
		{"incoming.long", a.Incoming.Long == "payload"},
	} {
		if k.set {
			c.addf(key+"."+k.name, "has no meaning with protocol: cmpp; remove it")
		}
	}
	types := a.Bind.Types
	if slices.Contains(types, "receiver") && !slices.Contains(types, "transceiver") {
		c.addf(key+".bind.types", "CMPP has no receiver; use transceiver for a client that reads reports")
	}
	if a.Bind.TLS != "any" && !slices.Equal(types, []string{BindHTTP}) {
		c.addf(key+".bind.tls", "CMPP has no TLS; remove it, and limit the addresses with bind.from")
	}
}

func cmppWarnings(p *Policy) (w []error) {
	for i := range p.Accounts {
		a := &p.Accounts[i]
		if a.Protocol != ProtocolCMPP {
			continue
		}
		if len(a.Bind.From) == 0 {
			w = append(w, i18n.Errorf("accounts[%d].bind.from: a recorded CMPP login can be replayed; list the addresses of the clients", i))
		}
		const small = "accounts[%d].%s: a CMPP submit can have %d numbers, but one with more than %d is refused"
		if a.Rate > 0 && a.Burst < cmppGroupMax {
			w = append(w, i18n.Errorf(small, i, "burst", cmppGroupMax, a.Burst))
		}
		if a.Window > 0 && a.Window < cmppGroupMax {
			w = append(w, i18n.Errorf(small, i, "window", cmppGroupMax, a.Window))
		}
	}
	return w
}
