package source

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/export"
)

func TestWideCommaNeedsAHeader(t *testing.T) {
	texts := []string{code, parcel}
	check(t, "手机号，短信内容\n13800138000，"+code+"\n13800138001，"+parcel, Options{}, texts, skips{})
	check(t, gbk("一月，二月记录\n内容，手机，状态\n"+code+"，13800138000，成功\n"+parcel+"，13800138001，失败"), Options{}, texts, skips{export.SkipTitle: 1})
	check(t, "姓名，通知，状态\n王伟，"+code+"，成功\n李娜，\""+parcel+"\"，\n合计，2条", Options{Options: export.Options{Column: "通知"}}, texts, skips{export.SkipTotal: 1})
	for _, lines := range [][]string{
		{"13800138000，" + code, "13800138001，" + parcel},
		{code, "您好，内容，谢谢", parcel},
		{"内容，已于1月5日更新。", parcel},
	} {
		check(t, strings.Join(lines, "\n"), Options{}, lines, skips{})
	}
}

func TestRowsOfTotalsAreSkipped(t *testing.T) {
	const table = "姓名,内容,手机\n王伟," + code + ",13800138000\n"
	for _, row := range []string{"合计,2,", "合计：,成功1条，失败1条,", ",共 2 条,", "Total,2 messages,", "总计金额,0.09元,", "合计金额"} {
		check(t, table+row, Options{}, []string{code}, skips{export.SkipTotal: 1})
	}
	for row, text := range map[string]string{"共青团,明天开会,": "明天开会", ",共享单车已到期,": "共享单车已到期", "Total,2 rows,13800138001": "2 rows"} {
		check(t, table+row, Options{}, []string{code, text}, skips{})
	}
}

func TestMarkupGetsAdvice(t *testing.T) {
	const page = "<html><table><tr><td>" + code
	for _, o := range []Options{{}, {Format: "csv"}} {
		if _, _, err := readAll(notepad(page), o); err == nil || !strings.Contains(err.Error(), ".xlsx or CSV") {
			t.Errorf("%+v: error = %v, want the advice to save the file", o, err)
		}
	}
	check(t, "<#> "+code+"\n<b>"+parcel, Options{}, []string{"<#> " + code, "<b>" + parcel}, skips{})
}
