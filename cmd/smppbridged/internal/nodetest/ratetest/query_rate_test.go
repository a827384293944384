package ratetest

import (
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/e2e/daemontest"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestVolumeWithAHighQueryRate(t *testing.T) {
	daemontest.SkipIfShort(t)
	InFakeTime(t, func(t *testing.T) {
		s := VolumeSetup{QueryQPS: 1000}.Start(t)
		s.PlayList(20_000, 60*time.Second)
		WantWithin(t, "the slowest code's receipt", s.Codes.SlowestReceipt(), CodeReceiptWithin)
	})
}

// The default query_qps is above the provider's quota. A list must take about as long as with 20.
func TestVolumeWithALowQuota(t *testing.T) {
	daemontest.SkipIfShort(t)
	for _, tt := range []struct {
		quota, count int
		last         time.Duration
	}{
		{20, 300, 35 * time.Second},
		{20, 2000, 150 * time.Second},
		{100, 2000, 60 * time.Second},
	} {
		RunInFakeTime(t, fmt.Sprintf("%d messages at %d a second", tt.count, tt.quota), func(t *testing.T) {
			s := VolumeSetup{QueryQuota: tt.quota}.Start(t)
			s.PlayList(tt.count, tt.last)
			if got := s.Sim.Counters().Calls[QueryAction]["Throttling.User"]; got > 1500 {
				t.Errorf("the provider has throttled %d queries, want at most 1500", got)
			}
		})
	}
}

func TestVolumeWhileQueriesHang(t *testing.T) {
	daemontest.SkipIfShort(t)
	InFakeTime(t, func(t *testing.T) {
		s := VolumeSetup{Connections: 40, Faults: aliyunsim.Faults{{Kind: aliyunsim.FaultBlackHole, Action: QueryAction}}}.Start(t)
		stop := s.SendCodes(200 * time.Millisecond)
		s.SendList(1000)
		time.Sleep(time.Minute)
		stop()
		const slowestCall = 2200 * time.Millisecond
		time.Sleep(slowestCall)
		Want(t, "SMS sent", len(s.Sim.Ledger()), s.List.Waiting()+s.Codes.Waiting())
		WantWithin(t, "the slowest code's SMS", s.Codes.Slowest(s.SentAt()), slowestCall)
	})
}

// The codes alone could use twice the budget, and their regular polls are overdue.
func TestVolumeOfUnreportedCodes(t *testing.T) {
	daemontest.SkipIfShort(t)
	InFakeTime(t, func(t *testing.T) {
		s := VolumeSetup{QueryQPS: 20, Faults: aliyunsim.Faults{{Kind: aliyunsim.FaultReportNone, Suffix: CodeSuffix}}}.Start(t)
		s.SendCodes(100 * time.Millisecond)
		time.Sleep(130 * time.Second)
		s.SendList(300)
		s.Within(50*time.Second, "90% of the list's receipts", func() bool { return s.List.Waiting() <= 30 })
	})
}

// The polls of a list use the whole budget while further messages, on the other bind, need queries.
func TestVolumeDelaysNoResolver(t *testing.T) {
	daemontest.SkipIfShort(t)
	const list, further = 4000, 200
	duringList := func(t *testing.T, badValueAt int, faults ...aliyunsim.Fault) *VolumeSite {
		s := VolumeSetup{Faults: faults}.Start(t)
		s.SendList(list)
		time.Sleep(8 * time.Second)
		for i := range further {
			text := ListText(i)
			if i == badValueAt {
				text = ListText("bad")
			}
			s.Codes.Submit(fmt.Sprintf("137%07d7", i), text)
		}
		return s
	}
	RunInFakeTime(t, "one bad value", func(t *testing.T) {
		s := duringList(t, 50)
		s.Within(20*time.Second, "the other SMS", func() bool { return s.Sim.Counters().Executed == list+further-1 })
		s.AwaitReceipts(time.Minute)
	})
	RunInFakeTime(t, "lost responses", func(t *testing.T) {
		s := duringList(t, -1, aliyunsim.Fault{Kind: aliyunsim.FaultDrop, Executed: true, Suffix: "7"})
		s.Within(25*time.Second, "90% of their receipts", func() bool { return s.Codes.Waiting() <= further/10 })
		s.AwaitReceipts(time.Minute)
	})
}
