package clienttest

import (
	"bytes"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestDeadNumbersInACluster(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const other = "13900000001"
		f := StartThree(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, dead_numbers: refuse,"), 1)
		})
		_, s := f.Leader()
		s.Sim.SetReportURL("")
		c := s.Bind("test", smpp.Transceiver)
		s.FailThirdTime(c, Phone)
		s.FailThirdTime(c, other)
		f.HandOver()
		var list adminapi.DeadNumbers
		s.Eventually("both numbers are listed", func() bool {
			return s.RequestJSON("GET", "/v1/dead-numbers?account=test", "", &list) == 200 && len(list.Numbers) == 2
		})
		Want(t, "first listed number", list.Numbers[0].Phone, "139****0001")

		s.HangUp()
		s.Restart()
		c = s.Bind("test", smpp.Transmitter)
		status, _ := c.Submit(Phone, "hello")
		Want(t, "status of a submit to a dead number", status, smpp.StatusInvDstAdr)
		s.MustRequest("GET", "/v1/dead-numbers?account=nobody", "", 404, nil)
		s.MustRequest("POST", "/v1/dead-numbers", `{"account":"test","remove":["`+other+`","x"]}`, 400, nil)
		var answer adminapi.DeadNumbersRemoved
		s.MustRequest("POST", "/v1/dead-numbers", `{"account":"test","remove":["+86`+other+`","13900000002"]}`, 200, &answer)
		Want(t, "removed numbers", answer.Removed, 1)
		c.MustSubmit(other, "hello")
		s.MustRequest("POST", "/v1/messages/forget", `{"phone":"`+Phone+`"}`, 200, nil)
		c.MustSubmit(Phone, "hello")
	})
}
