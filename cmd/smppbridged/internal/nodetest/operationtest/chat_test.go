package operationtest

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/cmd/smppbridged/internal/process/service"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestEmptyBalanceIsPostedOnceAndRecovers(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		var group ChatGroup
		f := StartThree(t, group.Connect(t), WithoutBatching)
		leader, other := f.Leader()
		c, balance := other.Bind("test", smpp.Transceiver), aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.AMOUNT_NOT_ENOUGH", Suffix: "0001"}
		severity := func() string {
			list := Decoded[adminapi.Problems](other, "/v1/problems").Problems
			if i := slices.IndexFunc(list, func(p adminapi.Problem) bool { return p.Kind == adminapi.KindRoute }); i >= 0 {
				return list[i].Severity
			}
			return ""
		}
		c.Receipt(c.MustSubmit(Phone, "hello"))
		other.Fault(balance)
		c.MustSubmit("13900000001", "hello")
		other.Eventually("one refused message is a warning", func() bool { return severity() == adminapi.SeverityWarning })
		Want(t, "posts for one refused message", group.Posts(""), 0)

		balance.Suffix = ""
		other.Fault(balance)
		c.MustSubmit("13900000002", "hello")
		other.Eventually("the group hears of the problem", func() bool { return group.Posts("下一步：请到服务商控制台充值") > 0 })
		user := UserAt(t, other.HTTPAddr.String())
		user.Browse(200, "/routes").Shows(`"verdict bad"`, "Top up the account", `href="/manual/configs/RUNBOOK.md#route-stopped"`, `!<a href="/routes">Alibaba`)

		other.Eventually("the post is recorded", func() bool { return other.Store.RecordCount("notified") > 0 })
		other.Eventually("the transfer", func() bool { return leader.Cluster.Transfer(t.Context(), other.Opts.NodeID) == nil })
		Want(t, "error of SetFaults", other.Sim.SetFaults(nil), nil)
		c.Receipt(c.MustSubmit(Phone, "hello again"))
		other.Eventually("the group hears of the recovery", func() bool { return group.Posts("恢复】") > 0 })
		Want(t, "posts", group.Posts(""), 2)
		Want(t, "severity after the recovery", severity(), "")
		leader.Eventually("the former leader's page has no problem", func() bool {
			return !strings.Contains(UserAt(t, leader.HTTPAddr.String()).Browse(200, "/routes").HTML, "Top up the account")
		})
	})
}

func TestDailyPostCountsYesterday(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		today := journal.DayOf(time.Now())
		var group ChatGroup
		s := StartSystem(t, group.Connect(t), func(o *node.Options) { o.Notify.DailyAt = "00:00" })
		s.Eventually("the first post", func() bool { return len(group.Reports(today-1)) > 0 })
		s.Restart()

		c := s.Bind("test", smpp.Transceiver)
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: 1})
		for _, text := range []string{"one", "two", "three"} {
			c.Receipt(c.MustSubmit(Phone, text))
		}
		s.Bind("otp", smpp.Transmitter).Submit(Phone, "no template")
		for _, reason := range []string{"rate", "window", "opted_out"} {
			s.Refused.Add(refusal.Submit{Account: "test", Reason: reason, At: s.Cluster.Now()})
		}
		RootOf(s).Expect(200, `POST /v1/brakes {"kind":"account","name":"otp"}`)
		AwaitProblem(s, "Braked", "otp")
		s.ImportAll()

		tomorrow := node.NewDailyPost(s.Node)
		tomorrow.Now = today.End
		defer service.Background(tomorrow.Run).Wait()
		s.Eventually("the next post", func() bool { return len(group.Reports(today)) > 0 })
		WantTexts(t, group.Reports(today)[0], "受理 3 条：送达 2，失败 1，其他 0", "拒绝 1 条", "费用 0.00", "没有单价", "不会补算", "【警告】账号 otp 已暂停", "!偏低")
		WantTexts(t, group.Reports(today)[0], "2 次需由客户端重试，1 次按规则拦截")
		Want(t, "posts across the restart", len(group.Reports(today-1)), 1)
	})
}

func TestDailyPostNamesSilentAccounts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		today := journal.DayOf(time.Now())
		daysAgo := map[string][]journal.Day{
			"died": {14, 7, 1}, Phone: {14, 7}, "alive": {14, 7, 0}, "new": {7}, "rare": {14}, "weekdays": {15, 8, 1}, "removed": {14, 7},
		}
		for i := range 200 {
			daysAgo[fmt.Sprint("more-accounts", i)] = []journal.Day{14, 7}
		}
		history, err := journal.Open(journal.Config{Dir: t.TempDir()})
		Want(t, "error of Open", err, nil)
		defer history.Close()
		policy, batch := &configs.Policy{}, store.StepBatch{Lineage: store.Lineage{1}, Previous: store.Lineage{1}, First: 1}
		for account, days := range daysAgo {
			if account != "removed" {
				policy.Accounts = append(policy.Accounts, configs.Account{SystemID: account})
			}
			for _, ago := range days {
				batch.Last++
				at := (today - ago).Start().UnixMilli()
				batch.Add(&store.Step{
					Kind: store.StepAccepted, State: store.StateAccepted, Index: batch.Last, Number: store.Number(batch.Last),
					At: at, AcceptedAt: at, Account: account, Phone: Phone,
				})
			}
		}
		Want(t, "error of Append", history.Append(&batch), nil)
		Want(t, "error of Sync", history.Sync(t.Context()), nil)

		var group ChatGroup
		s := StartSystem(t, group.Connect(t), func(o *node.Options) { o.Notify.DailyAt = "00:00" })
		s.Eventually("the first post", func() bool { return len(group.Reports(today-1)) > 0 })
		WantTexts(t, group.Reports(today - 1)[0], "!账号")
		RootOf(s).Expect(200, `POST /v1/brakes {"kind":"account","name":"otp"}`)
		AwaitProblem(s, "Braked", "otp")

		tomorrow := node.NewDailyPost(s.Node)
		tomorrow.Now, tomorrow.Messages.Journal = today.End, history
		tomorrow.Policy = func() *configs.Policy { return policy }
		defer service.Background(tomorrow.Run).Wait()
		s.Eventually("the next post", func() bool { return len(group.Reports(today)) > 0 })
		post := group.Reports(today)[0]
		WantTexts(t, post, "客户端："+Phone[:3]+"****"+Phone[7:]+", died, more-accounts0, ", "账号 otp 已暂停")
		named := strings.Count(post, "more-accounts")
		WantTexts(t, post, fmt.Sprintf("另有 %d 个", 200-named))
		if len(post) > 2048 || named < 50 {
			t.Errorf("a post of %d bytes names %d accounts; want it to use the room, up to 2048 bytes", len(post), named)
		}
	})
}

func TestDailyPostTellsOfAStoppedNode(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		today := journal.DayOf(time.Now())
		var group ChatGroup
		s := StartSystem(t, group.Connect(t), func(o *node.Options) { o.Notify.DailyAt = "00:00" })
		s.Eventually("the uptime is stored", func() bool { return s.Store.RecordCount("uptime") > 0 })
		s.Stop()
		time.Sleep(24 * time.Hour)
		s.Start()
		s.Eventually("the next post", func() bool { return len(group.Reports(today)) > 0 })
		WantTexts(t, group.Reports(today)[0], "网关约有 24 小时未运行")
	})
}

func TestStartWithoutDataIsPostedOnce(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const restore = "/manual/recovery.md#my-only-server-has-died"
		var group ChatGroup
		s := StartSystem(t, group.Connect(t), func(o *node.Options) { o.HTTP.Listen = FreeAddr(t) })
		wantPosts := func(what string, count int) {
			t.Helper()
			time.Sleep(30 * s.Opts.NotifyEvery)
			Want(t, "posts after "+what, len(group.With("http://"+s.Opts.HTTP.Listen+restore)), count)
		}
		s.Restart()
		wantPosts("a first start that ended before its post", 1)
		s.Restart()
		wantPosts("a restart", 1)
		s.Stop()
		s.Opts.DataDir = t.TempDir()
		s.Start()
		wantPosts("a loss of the data", 2)
		Want(t, "posts about a new cluster", len(group.With("【新建集群】")), 2)
		s.Stop()

		s.Opts.DataDir = t.TempDir()
		s.Opts.Cluster.Bootstrap = false
		robot, _ := os.ReadFile(s.Opts.Notify.URLFile)
		Write(t, s.Opts.Notify.URLFile, string(robot)+"x")
		defer service.Background(func(ctx context.Context) { _, _ = node.Start(ctx, s.Opts) }).Wait()
		wantPosts("refusals by the robot", 2)
		Write(t, s.Opts.Notify.URLFile, string(robot))
		wantPosts("a start that waits", 3)
		WantTexts(t, group.With(restore)[2], "smppctl status --ready", "!cluster join")
		_, reason := s.Ask(http.MethodGet, "/readyz", "")
		WantTexts(t, reason, restore, "bootstrap: true", "!cluster join")
	})
}

func TestMissedScheduledBackupsAreAWarning(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		var group ChatGroup
		s := StartSystem(t, group.Connect(t), func(o *node.Options) { o.Notify.DailyAt = "00:00" })
		report := func(body string) { RootOf(s).Expect(200, "POST /v1/cluster/backups "+body) }
		wantWarning := func(what string, after time.Duration, want bool) {
			t.Helper()
			s.Stop()
			time.Sleep(after)
			s.Start()
			Want(t, "BackupOld "+what, ListsProblem(Decoded[adminapi.Problems](s, "/v1/problems"), "BackupOld", ""), want)
		}
		s.Eventually("a daily post says that no backup is known", func() bool { return len(group.With("尚无备份记录")) > 0 })
		RootOf(s).Expect(400, `POST /v1/cluster/backups {"schedule":"daily"}`)
		report(`{"saved":true}`)
		wantWarning("without a schedule", 48*time.Hour, false)
		report(`{"saved":true,"schedule":"on"}`)
		saved := time.Now().In(configs.ChinaTime).Format("2006-01-02 15:04")
		wantWarning("after 35 hours", 35*time.Hour, false)
		wantWarning("after 36 hours", time.Hour+time.Minute, true)
		wantWarning("on the next day", 24*time.Hour, true)
		s.Eventually("a daily post has the warning", func() bool { return len(group.With("【警告】已设置定时备份，但已有 60 小时")) > 0 })
		WantTexts(t, group.With("已有 60 小时")[0], "最近一次备份："+saved)
		report(`{"saved":true}`)
		wantWarning("after a manual backup", 0, false)
		wantWarning("37 hours after a manual backup", 37*time.Hour, true)
		report(`{"schedule":"off"}`)
		wantWarning("after the schedule's end", 0, false)
	})
}
