package volumetest

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/daemontest"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// codeReceiptWithin is the time in which a one-time code gets its receipt, whatever else is sent.
const codeReceiptWithin = 15 * time.Second

// playList sends a list, and a code every two seconds for as long as the list may take.
func (s *volumeSite) playList(count int, limit time.Duration) {
	s.T.Helper()
	end := time.After(limit)
	stop := s.sendCodes(2 * time.Second)
	s.sendList(count)
	<-end
	stop()
	s.awaitReceipts(time.Minute)
	wantWithin(s.T, "the list's last receipt", s.list.span(), limit)
}

func TestVolumeOfReceipts(t *testing.T) {
	for _, tt := range []struct {
		name  string
		setup volumeSetup
		count int
		last  time.Duration
	}{
		{"a small list", volumeSetup{}, 1500, 25 * time.Second},
		{"polling", volumeSetup{}, 20_000, 150 * time.Second},
		{"query_qps 1000", volumeSetup{queryQPS: 1000}, 20_000, 60 * time.Second},
		{"queue", volumeSetup{reports: byQueue}, 20_000, 25 * time.Second},
		{"push", volumeSetup{reports: byPush}, 20_000, 25 * time.Second},
	} {
		if testing.Short() && tt.count > 1500 {
			continue
		}
		RunInFakeTime(t, tt.name, func(t *testing.T) {
			s := tt.setup.start(t)
			s.playList(tt.count, tt.last)
			wantWithin(t, "the slowest code's receipt", s.codes.slowest(s.codes.received), codeReceiptWithin)
		})
	}
}

// Timed runs vary too much to show a slow creep. The count includes the simulator and the client.
func TestVolumeAllocations(t *testing.T) {
	if daemontest.HasRaceDetector() {
		t.Skip("the race detector changes the allocations")
	}
	daemontest.SkipIfShort(t)
	const count, margin = 4000, 1.05
	for _, tt := range []struct {
		name     string
		setup    volumeSetup
		measured float64
	}{
		{"SDK, push", volumeSetup{reports: byPush}, 148},
		{"SDK, polling", volumeSetup{reports: byPolling}, 1134},
		{"built-in, push", volumeSetup{reports: byPush, withoutSDK: true}, 142},
		{"built-in, polling", volumeSetup{reports: byPolling, withoutSDK: true}, 802},
	} {
		RunInFakeTime(t, tt.name, func(t *testing.T) {
			s := tt.setup.start(t)
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			s.sendList(count)
			s.awaitReceipts(5 * time.Minute)
			runtime.ReadMemStats(&after)
			got := float64(after.Mallocs-before.Mallocs) / count
			t.Logf("%.1f allocations per message", got)
			if got > tt.measured*margin {
				t.Errorf("%.1f allocations per message, want at most 5%% above %v", got, tt.measured)
			}
		})
	}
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
			s := volumeSetup{queryQuota: tt.quota}.start(t)
			s.playList(tt.count, tt.last)
			if got := s.Sim.Counters().Calls[queryAction]["Throttling.User"]; got > 1500 {
				t.Errorf("the provider has throttled %d queries, want at most 1500", got)
			}
		})
	}
}

func TestVolumeWhileQueriesHang(t *testing.T) {
	daemontest.SkipIfShort(t)
	InFakeTime(t, func(t *testing.T) {
		s := volumeSetup{connections: 40, faults: aliyunsim.Faults{{Kind: aliyunsim.FaultBlackHole, Action: queryAction}}}.start(t)
		stop := s.sendCodes(200 * time.Millisecond)
		s.sendList(1000)
		time.Sleep(time.Minute)
		stop()
		const slowestCall = 2200 * time.Millisecond
		time.Sleep(slowestCall)
		Want(t, "SMS sent", len(s.Sim.Ledger()), s.list.waiting()+s.codes.waiting())
		wantWithin(t, "the slowest code's SMS", s.codes.slowest(s.sentAt()), slowestCall)
	})
}

// The codes alone could use twice the budget, and their regular polls are overdue.
func TestVolumeOfUnreportedCodes(t *testing.T) {
	daemontest.SkipIfShort(t)
	InFakeTime(t, func(t *testing.T) {
		s := volumeSetup{queryQPS: 20, faults: aliyunsim.Faults{{Kind: aliyunsim.FaultReportNone, Suffix: codeSuffix}}}.start(t)
		s.sendCodes(100 * time.Millisecond)
		time.Sleep(130 * time.Second)
		s.sendList(300)
		s.within(50*time.Second, "90% of the list's receipts", func() bool { return s.list.waiting() <= 30 })
	})
}

// The polls of a list use the whole budget while further messages, on the other bind, need queries.
func TestVolumeDelaysNoResolver(t *testing.T) {
	daemontest.SkipIfShort(t)
	const list, further = 4000, 200
	duringList := func(t *testing.T, badValueAt int, faults ...aliyunsim.Fault) *volumeSite {
		s := volumeSetup{faults: faults}.start(t)
		s.sendList(list)
		time.Sleep(8 * time.Second)
		for i := range further {
			text := shipped(i)
			if i == badValueAt {
				text = shipped("bad")
			}
			s.codes.submit(fmt.Sprintf("137%07d7", i), text)
		}
		return s
	}
	RunInFakeTime(t, "one bad value", func(t *testing.T) {
		s := duringList(t, 50)
		s.within(20*time.Second, "the other SMS", func() bool { return s.Sim.Counters().Executed == list+further-1 })
		s.awaitReceipts(time.Minute)
	})
	RunInFakeTime(t, "lost responses", func(t *testing.T) {
		s := duringList(t, -1, aliyunsim.Fault{Kind: aliyunsim.FaultDrop, Executed: true, Suffix: "7"})
		s.within(25*time.Second, "90% of their receipts", func() bool { return s.codes.waiting() <= further/10 })
		s.awaitReceipts(time.Minute)
	})
}

func TestVolumeAcrossALeaderChange(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := volumeSetup{threeNodes: true}.start(t)
		stop := s.sendCodes(time.Second)
		s.sendList(3000)
		s.within(20*time.Second, "a third of the receipts", func() bool { return s.list.waiting() <= 2000 })
		s.MoveLeadershipTo(s.Opts.NodeID)
		time.Sleep(5 * time.Second)
		stop()
		s.awaitReceipts(time.Minute)
		wantWithin(t, "the list's last receipt", s.list.span(), 35*time.Second)
		wantWithin(t, "the slowest code's receipt", s.codes.slowest(s.codes.received), codeReceiptWithin+2*time.Second)
	})
}
