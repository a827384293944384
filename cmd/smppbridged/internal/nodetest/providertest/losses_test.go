package providertest

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/e2e/daemontest"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// endAs submits different texts to one phone, and gives each a report.
func endAs(s *System, c *Client, count int, ending store.Ending, code string) {
	var report store.Report
	for i := range count {
		n, err := store.ParseNumber(c.MustSubmit(Phone, fmt.Sprint("alarm ", i), func(m *smpp.SubmitSM) { m.RegisteredDelivery = 0 }))
		Want(s.T, "error of ParseNumber", err, nil)
		report.Reports = append(report.Reports, store.DeliveryReport{Number: n, Ending: ending, Err: code})
	}
	for i := range report.Reports {
		r := &report.Reports[i]
		s.Eventually("the message is sent", func() bool {
			_, status, err := s.Store.Lookup(r.Number)
			r.Attempt = status.Attempt
			return err == nil && status.State == store.StateSent
		})
	}
	_, err := s.Cluster.Propose(s.T.Context(), &report)
	Want(s.T, "error of the reports", err, nil)
	time.Sleep(time.Millisecond)
}

// lossesInARow returns the value that the alert MessagesFail reads.
func lossesInARow(s *System) (count float64) {
	families, err := s.Registry.Gather()
	Want(s.T, "error of Gather", err, nil)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == "smppbridge_bridge_recent_failures" && strings.HasSuffix(m.GetLabel()[1].GetValue(), "_row") {
				count += m.GetGauge().GetValue()
			}
		}
	}
	return count
}

func startWithoutLimits(t *testing.T) *System {
	sim, addr := NewSimulator(t, func(c *aliyunsim.Config) { c.Limits.Off = true })
	s := NewSystem(t, sim, addr, WithoutBatching)
	s.Start()
	s.EndWithTest()
	return s
}

func TestEveryEndingButADeliveryIsALoss(t *testing.T) {
	daemontest.SkipIfShort(t)
	manual, err := os.ReadFile("../../../../manual/en/support.md")
	Want(t, "error of ReadFile", err, nil)
	codes := []string{"000", "X99"}
	for _, match := range regexp.MustCompile(`id="err-(\d+)"`).FindAllStringSubmatch(string(manual), -1) {
		codes = append(codes, match[1])
	}
	Want(t, "the manual lists the errs", len(codes) > 50, true)
	ofThePhone := strings.Fields("033 038 039 040 043 101 102 103 104 105 106 107 117 119 120")
	InFakeTime(t, func(t *testing.T) {
		s := startWithoutLimits(t)
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportNone})
		c := s.Bind("test", smpp.Transmitter)
		for ending := store.EndExpired; ending <= store.EndRejected; ending++ {
			for _, code := range codes {
				want := 6.0
				if ending == store.EndUnknown || code == "031" || code == "032" {
					want = 0
				} else if slices.Contains(ofThePhone, code) {
					want = 5
				}
				endAs(s, c, 1, store.EndDelivered, "000")
				endAs(s, c, 6, ending, code)
				Want(t, fmt.Sprintf("losses after the ending %d with err %s", ending, code), lossesInARow(s), want)
			}
		}
		endAs(s, c, 10, store.EndRejected, "037")
		AwaitProblem(s, "MessagesFail", "test")
	})
}

// isOpenAfter lets minutes pass, and reports whether the cluster has a problem that is not pending.
func isOpenAfter(s *System, minutes time.Duration, alert string) bool {
	time.Sleep(minutes*time.Minute + 5*time.Second)
	return slices.ContainsFunc(Decoded[adminapi.Problems](s, "/v1/problems").Problems, func(p adminapi.Problem) bool {
		return p.Name == alerts.Of(alert).FullName() && !p.Pending
	})
}

func submitToPhones(s *System, c *Client, count int, suffix string) {
	for i := range count {
		c.Submit(fmt.Sprintf("139%06d%s", i, suffix), "hello")
	}
	time.Sleep(time.Second)
}

func TestOnlyALaterReportEndsNoReports(t *testing.T) {
	daemontest.SkipIfShort(t)
	InFakeTime(t, func(t *testing.T) {
		s := startWithoutLimits(t)
		c, delay := s.Bind("test", smpp.Transmitter), 23*60_000
		Want(t, "error of SetFaults", s.Sim.SetFaults(aliyunsim.Faults{
			{Kind: aliyunsim.FaultReportNone, Suffix: "01"},
			{Kind: aliyunsim.FaultReportLate, Suffix: "78", DelayMS: delay},
			{Kind: aliyunsim.FaultReportUnlisted, Suffix: "78", DelayMS: delay},
		}), nil)
		late := c.MustSubmit(Phone, "hello")
		time.Sleep(time.Second)
		submitToPhones(s, c, 10, "01")
		Want(t, "without reports", isOpenAfter(s, 22, "NoReports"), true)
		Want(t, "the warning beside it", isOpenAfter(s, 0, "ReportsMissing"), false)
		Want(t, "after the late report", isOpenAfter(s, 2, "NoReports"), true)
		Want(t, "state of the first message", s.State(late), store.StateFinal)
		submitToPhones(s, c, 1, "02")
		Want(t, "after a later message's report", isOpenAfter(s, 0, "NoReports"), false)
		Want(t, "the warning, while most reports lack", isOpenAfter(s, 0, "ReportsMissing"), true)
	})
}

func TestPauseAndWindowNeedTheirOwnAccount(t *testing.T) {
	daemontest.SkipIfShort(t)
	InFakeTime(t, func(t *testing.T) {
		s := startWithoutLimits(t)
		wantOpen := func(when string, minutes time.Duration, want bool) {
			t.Helper()
			Want(t, "MessagesWait "+when, isOpenAfter(s, minutes, "MessagesWait"), want)
			Want(t, "SubmitsRefused "+when, isOpenAfter(s, 0, "SubmitsRefused"), want)
		}
		RootOf(s).Expect(200, `POST /v1/brakes {"kind":"account","name":"narrow"}`)
		c := s.Bind("narrow", smpp.Transmitter)
		for range 3 {
			c.MustSubmit(Phone, "hello", func(m *smpp.SubmitSM) { m.ValidityPeriod = "000000000500000R" })
		}
		submitToPhones(s, c, 10, "01")
		wantOpen("after the expiry", 11, true)
		submitToPhones(s, s.Bind("test", smpp.Transmitter), 1, "02")
		wantOpen("after another account's message", 0, true)
		RootOf(s).Expect(200, `DELETE /v1/brakes/account/narrow`)
		submitToPhones(s, c, 1, "03")
		wantOpen("after its own message", 0, false)
	})
}

func TestLateLossesAcrossARestart(t *testing.T) {
	daemontest.SkipIfShort(t)
	for delivered, serious := range map[int]bool{0: true, 200: false} {
		InFakeTime(t, func(t *testing.T) {
			s := startWithoutLimits(t)
			Want(t, "error of SetFaults", s.Sim.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultReportNone, Suffix: "78"}}), nil)
			c := s.Bind("test", smpp.Transmitter)
			var late store.Report
			for i := range 10 {
				n, _ := store.ParseNumber(c.MustSubmit(fmt.Sprintf("139%06d78", i), "hello"))
				time.Sleep(100 * time.Millisecond)
				_, status, _ := s.Store.Lookup(n)
				late.Reports = append(late.Reports, store.DeliveryReport{Number: n, Attempt: status.Attempt, Ending: store.EndUndeliverable, Err: "119"})
			}
			submitToPhones(s, c, delivered, "01")
			time.Sleep(20 * time.Second)
			s.Restart()
			_, err := s.Cluster.Propose(t.Context(), &late)
			Want(t, "error of the reports", err, nil)
			Want(t, fmt.Sprint("MessagesFail beside ", delivered, " deliveries"), isOpenAfter(s, 3, "MessagesFail"), serious)
		})
	}
}
