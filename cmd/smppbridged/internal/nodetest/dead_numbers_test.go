package nodetest

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/deadnumbers"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
)

// failThirdTime makes the node treat a phone number as dead (unreachable). This takes three
// failed deliveries. The first two are written directly to the store. For the third,
// failThirdTime submits a message and posts the delivery report INVALID_NUMBER.
func (s *System) failThirdTime(c *client, to string) {
	s.T.Helper()
	record := deadnumbers.Removal("test", to)
	for _, days := range []int{-3, -2} {
		record.Value = binary.BigEndian.AppendUint64(record.Value, uint64(time.Now().AddDate(0, 0, days).UnixMilli()))
	}
	if _, err := s.Cluster.Propose(s.T.Context(), &store.Put{Items: []store.PutItem{record}}); err != nil {
		s.T.Fatal(err)
	}
	id := c.MustSubmit(to, "hello")
	s.Sync()
	s.Eventually("the message is sent", func() bool { return s.State(id) == store.StateSent })
	ledger := s.Sim.Ledger()
	sent := ledger[len(ledger)-1]
	s.push("/callback/"+callbackSecret+"/smsreport", fmt.Sprintf(`[{"phone_number":%q,"success":false,"err_code":"INVALID_NUMBER","biz_id":%q,"out_id":%q}]`, to, sent.BizID, sent.OutID))
	c.Receipt(id)
}

func TestDeadNumbersInACluster(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const other = "13900000001"
		f := StartThree(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, dead_numbers: refuse,"), 1)
		})
		_, s := f.Leader()
		s.Sim.SetReportURL("")
		c := s.Bind("test", smpp.Transceiver)
		s.failThirdTime(c, Phone)
		s.failThirdTime(c, other)
		f.handOver()
		var list adminapi.DeadNumbers
		s.Eventually("both numbers are listed", func() bool {
			return s.requestJSON("GET", "/v1/dead-numbers?account=test", "", &list) == 200 && len(list.Numbers) == 2
		})
		Want(t, "first listed number", list.Numbers[0].Phone, "139****0001")

		s.HangUp()
		s.restart()
		c = s.Bind("test", smpp.Transmitter)
		status, _ := c.submit(Phone, "hello")
		Want(t, "status of a submit to a dead number", status, smpp.StatusInvDstAdr)
		s.mustRequest("GET", "/v1/dead-numbers?account=nobody", "", 404, nil)
		s.mustRequest("POST", "/v1/dead-numbers", `{"account":"test","remove":["`+other+`","x"]}`, 400, nil)
		var answer adminapi.DeadNumbersRemoved
		s.mustRequest("POST", "/v1/dead-numbers", `{"account":"test","remove":["+86`+other+`","13900000002"]}`, 200, &answer)
		Want(t, "removed numbers", answer.Removed, 1)
		c.MustSubmit(other, "hello")
		s.mustRequest("POST", "/v1/messages/forget", `{"phone":"`+Phone+`"}`, 200, nil)
		c.MustSubmit(Phone, "hello")
	})
}
