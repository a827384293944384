package failovertest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/feature/quality"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// withRefusingRoute adds the route "poor", which refuses every message. It also sets "quality:
// prefer" on the ESME account "test". That setting moves traffic to the route with the better
// delivery rate.
func withRefusingRoute(t *testing.T, updates <-chan time.Time) func(*node.Options) {
	sim, addr := NewSimulator(t)
	Want(t, "SetFaults error", sim.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL"}}), nil)
	route := fmt.Sprintf("routes:\n  - {name: poor, account: other, endpoint: %q, plain: true, timeout: 20s}\n", addr)
	return func(o *node.Options) {
		o.QualityUpdates = updates
		o.Policy = []byte(strings.NewReplacer("routes:\n", route, "binds: 5", "binds: 5, quality: prefer").Replace(string(o.Policy)))
	}
}

// sendToPrefix sends 80 messages to phone numbers with the given prefix. It returns the last
// message_id and the number of messages that used the route "poor".
func sendToPrefix(s *System, prefix string) (id string, poor int) {
	c := s.Bind("test", smpp.Transceiver)
	defer c.Close()
	var ids []string
	for i := range 80 {
		ids = append(ids, c.MustSubmit(fmt.Sprintf("%s%08d", prefix, i), "hello"))
	}
	for _, id = range ids {
		s.Eventually("the final state of "+id, func() bool { return Decoded[adminapi.Message](s, "/v1/messages/"+id).Ending != 0 })
		if Decoded[adminapi.Message](s, "/v1/messages/"+id).Route == "poor" {
			poor++
		}
	}
	return id, poor
}

func TestQualityMovesTrafficAcrossLeaders(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	InFakeTime(t, func(t *testing.T) {
		updates := make(chan time.Time)
		f := StartThree(t, WithoutBatching, withRefusingRoute(t, updates))
		leader, s := f.Leader()
		step := func(percent float64) {
			updates <- time.Now().Add(5 * time.Minute)
			s.Eventually(fmt.Sprint("a share of ", percent, "% for the route \"poor\""), func() bool {
				list, _ := quality.Decisions(s.Store)
				return len(list) == 1 && list[0].Shares[0].Percent == percent
			})
		}
		sendToPrefix(s, "139")
		step(40)
		early, _ := sendToPrefix(s, "138")
		leader.Stop()
		for _, percent := range []float64{30, 20, 10, 2} {
			step(percent)
		}
		_, mobile := sendToPrefix(s, "137")
		_, unicom := sendToPrefix(s, "186")
		if mobile > 10 || unicom < 20 {
			t.Errorf("the route \"poor\" got %d messages for China Mobile and %d for China Unicom, want about 2 and 40", mobile, unicom)
		}
		browser := UserAt(t, s.HTTPAddr.String())
		browser.Browse(200, "/routes").Shows("98.0%", "delivers less")

		PostPolicy(s, adminapi.PolicyRequest{Document: strings.Replace(string(s.Opts.Policy), ", quality: prefer", "", 1)}, http.StatusOK)
		s.Eventually("/v1/routes no longer lists traffic shares", func() bool { return len(Decoded[adminapi.Routes](s, "/v1/routes").Quality) == 0 })
		choices := Decoded[adminapi.Message](s, "/v1/messages/"+early+"?wait=true").Choices
		if len(choices) != 1 || choices[0].Why != quality.ByShare || choices[0].Decision.Shares[0].Percent != 40 {
			t.Errorf("the earlier message has the route choices %+v; want one choice, made while the route \"poor\" had a share of 40%%", choices)
		}
		browser.Browse(200, "/messages/"+early).Shows("was in the share of route", "40.0%", "!98.0%")
	})
}
