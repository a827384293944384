package nodetest

import (
	"bytes"
	"fmt"
	"net"
	"testing"

	"smppbridge/cmd/internal/buildinfo"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
)

func TestConsoleShowsClientsNodesAndMoney(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.ReplaceAll(o.Policy, []byte("{validity:"), []byte("{cost: 0.045, validity:"))
			o.Policy = append(o.Policy, "currency: ¥\n"...)
		})
		c, client := userAt(t, s.HTTPAddr.String()), s.Bind("test", smpp.Transceiver)
		s.Bind("test", smpp.Transmitter)
		client.Receipt(client.MustSubmit(Phone, "private"))
		s.importAll()
		const searchField = `type="search" name="name"`
		c.browse(200, "/accounts").shows("SMPP 3.4 × 2", ">127.0.0.1<", "no session", "A node started at", "!"+searchField)
		_, port, _ := net.SplitHostPort(s.SMPPAddr.String())
		c.browse(200, "/accounts/otp").shows(">"+port+"<", "【阿里云测试】", "SMS_100000001", "!SMS_100000003", "since a node started at")
		c.browse(200, "/nodes").shows(`class="id">`+buildinfo.Version(), " GB<", "!"+searchField)
		c.browse(200, "/routes").shows("!" + searchField)
		c.browse(200, "/templates").shows("!" + searchField)
		c.browse(200, "/statistics").shows("cost ¥0.05", "!0.045")
		c.browse(200, "/statistics/export.csv").shows(",0.045,", "!¥")
		preview := c.browse(200, "/test", "account", "otp", "template", "SMS_100000001", "phone", Phone, "var.code", "1234")
		preview.shows("¥0.045")
		c.browse(200, preview.submit(303, "Send to").Header.Get("Location")).shows("!customer")
	})
}

func TestLongListHasASearchField(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			for i := range 16 {
				o.Policy = fmt.Appendf(o.Policy, "  - {system_id: more%d, password_hash: %q}\n", i, hashOf(t, password))
			}
		})
		userAt(t, s.HTTPAddr.String()).browse(200, "/accounts").shows(`type="search" name="name"`)
	})
}
