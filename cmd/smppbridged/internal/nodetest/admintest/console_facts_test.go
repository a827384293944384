package admintest

import (
	"bytes"
	"fmt"
	"net"
	"testing"

	"smppbridge/cmd/internal/buildinfo"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestConsoleShowsClientsNodesAndMoney(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.ReplaceAll(o.Policy, []byte("{validity:"), []byte("{cost: 0.045, validity:"))
			o.Policy = append(o.Policy, "currency: ¥\n"...)
		})
		c, client := UserAt(t, s.HTTPAddr.String()), s.Bind("test", smpp.Transceiver)
		s.Bind("test", smpp.Transmitter)
		client.Receipt(client.MustSubmit(Phone, "private"))
		s.ImportAll()
		const searchField = `type="search" name="name"`
		c.Browse(200, "/accounts").Shows("SMPP 3.4 × 2", ">127.0.0.1<", "no session", "A node started at", "!"+searchField)
		_, port, _ := net.SplitHostPort(s.SMPPAddr.String())
		c.Browse(200, "/accounts/otp").Shows(">"+port+"<", "【阿里云测试】", "SMS_100000001", "!SMS_100000003", "since a node started at")
		c.Browse(200, "/nodes").Shows(`class="id">`+buildinfo.Version(), " GB<", "!"+searchField)
		c.Browse(200, "/routes").Shows("!" + searchField)
		c.Browse(200, "/templates").Shows("!" + searchField)
		c.Browse(200, "/statistics").Shows("cost ¥0.05", "!0.045")
		c.Browse(200, "/statistics/export.csv").Shows(",0.045,", "!¥")
		preview := c.Browse(200, "/test", "account", "otp", "template", "SMS_100000001", "phone", Phone, "var.code", "1234")
		preview.Shows("¥0.045")
		c.Browse(200, preview.Submit(303, "Send to").Header.Get("Location")).Shows("!customer")
	})
}

func TestLongListHasASearchField(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			for i := range 16 {
				o.Policy = fmt.Appendf(o.Policy, "  - {system_id: more%d, password_hash: %q}\n", i, HashOf(t, Password))
			}
		})
		UserAt(t, s.HTTPAddr.String()).Browse(200, "/accounts").Shows(`type="search" name="name"`)
	})
}
