package source

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/export"
)

func TestMarkedPartsAreJoinedOrCounted(t *testing.T) {
	t.Parallel()
	const minPartLength, partRows = 50, 30
	long := strings.Repeat("长", minPartLength)
	for _, tt := range []struct {
		rows, want string
		missing    int
	}{
		{"@7[2/2]乙|@8[1/2]丙|整条|@7[1/2]甲|@8[2/2]丁|@9[2/3]戊|@9[3/3]己", "整条|甲乙|丙丁", 2},
		{"@7[2/2]乙|" + strings.Repeat("整条|", partRows) + "@7[1/2]甲", strings.Repeat("整条|", partRows-1) + "整条", 2},
		{"【青禾】(1/2)丙|【青禾】(1/2)甲|【青禾】（2/2）乙", "【青禾】甲乙", 1},
		{long + "(1/2)|乙(2/2)【青禾】|进度(1/3)|评分(5/5)|(3/2)交货", long + "乙【青禾】|进度(1/3)|评分(5/5)|(3/2)交货", 0},
		{"手机,内容|13800000001,[1/2]to be |13800000002,[1/2]丙|13800000001,[2/2]joined|13800000002,[2/2]丁", "to be joined|丙丁", 0},
	} {
		got, s, err := readAll(strings.ReplaceAll(tt.rows, "|", "\n"), Options{})
		if strings.Join(got, "|") != tt.want || s.Skipped[export.SkipPartRows] != tt.missing || err != nil {
			t.Errorf("%s: texts = %q, %v, %v; want %s, and %d skipped parts", tt.rows, got, s, err, tt.want, tt.missing)
		}
	}
}

func TestUnquotedCommasWithoutAHeader(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ row, column, want, remark string }{
		{"SMS,2027-01-05,13800000001,Dear customer, your plan ends in # days, top up.", "", "Dear customer, your plan ends in # days, top up.", "joined"},
		{"13800000001,张三,您好,您的订单#已经发货,请查收,成功,2027-01-05", "", "您好,您的订单#已经发货,请查收", "joined"},
		{"13800000001,青禾书店有限公司,【青禾】订单#已经发货,预计明天送到。,DELIVRD", "", "【青禾】订单#已经发货,预计明天送到。", "not read"},
		{"13800000001,您的订单#已经发货了,预计明天送到", "", "您的订单#已经发货了", "not read"},
		{"13800000001,您的订单#已经发货,请查收", "2", "您的订单#已经发货", "not read"},
		{`13800000001,"您的订单#已经发货,请查收",请勿重发`, "", "您的订单#已经发货,请查收", ""},
		{"13800000001,张三,您的订单#已经发货。,发送成功", "", "您的订单#已经发货。", ""},
	} {
		fill := func(s, n string) string { return strings.ReplaceAll(s, "#", n) }
		got, s, err := readAll(fill(tt.row, "1")+"\n"+fill(tt.row, "2")+"\n"+fill(tt.row, "3"), Options{Options: export.Options{Column: tt.column}})
		_, remark, _ := strings.Cut(s.String(), "\n")
		if err != nil || len(got) != 3 || got[0] != fill(tt.want, "1") || !strings.Contains(remark, tt.remark) || tt.remark == "" && remark != "" {
			t.Errorf("%s: texts = %q, %v, %v; want %s, and a remark with %q", tt.row, got, s, err, tt.want, tt.remark)
		}
	}
}
