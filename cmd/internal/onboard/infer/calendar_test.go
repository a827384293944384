package infer

import (
	"fmt"
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
)

const calendarForm = "您的账单##已生成，%s，请及时查看。"

func TestDraftsTakeLaterCalendarWords(t *testing.T) {
	for now, later := range map[string]string{
		"2026年度": "2027年度", "2026年": "2027年", "二〇二六年": "二〇二七年", "２０２６年度": "２０２７年度", "26年度": "27年度", "2026财年": "2027财年",
		"第4季度": "第1季度", "第四季度": "第一季度", "四季度": "一季度", "2026年第4季度": "2027年第1季度", "26年4季度": "27年1季度",
		"第17周": "第1周", "第十七周": "第二十一周", "第17-18周": "第1-2周", "第 17 周": "第 1 周", "第17教学周": "第1教学周",
		"十二月份": "一月份", "十二月账单": "一月账单", "12月份": "1月份", "10-12月": "1-3月", "十二月三十一日": "一月一日", "腊月初八": "正月十五",
		"12月下旬": "1月上旬", "2026年下半年": "2027年上半年", "本月25号前": "本月3号前", "线上十二月": "线上一月",
		"2026-2027学年第一学期": "2027-2028学年第二学期", "2026年秋季学期": "2027年春季学期", "2026年下学期": "2027年上学期",
		"Q4": "Q1", "2026Q4": "2027Q1", "FY26": "FY27", "December 2026": "January 2027", "for May": "for June", "week 52": "week 1",
		"the fourth quarter": "the first quarter", "2026.12": "2027.01", "第17周周三": "第1周周四",
		"请于15号前": "请于3号前", "二十五日之前": "三日之前", "第三个星期": "第一个星期", "2026年第四季": "2027年第一季", "十二月内": "一月内", "四季度内": "一季度内",
		"for DEC": "for JAN", "for Sept": "for Oct", "2026-W52": "2027-W01",
		// The texts show only a part of the change.
		"十<一|二>月份": "一月份", "第十<五|六|七|八>周": "第二周", "2026年第<3|4>季度": "2027年第1季度", "第1#周": "第1周", "请假从周一至周<二|三|四|五>": "请假从周二至周三",
		"<张|王|李|赵|刘><伟|芳|三|明|丽>五月": "欧阳明十二月",
	} {
		list := inferForms(t, fmt.Sprintf(calendarForm, now)).Drafts
		if len(list) != 1 {
			t.Errorf("%s: got %d drafts, want 1", now, len(list))
			continue
		}
		d, text := list[0], strings.ReplaceAll(fmt.Sprintf(calendarForm, later), "#", "1")
		if found := check.Draft(d); len(check.Matching(d, []string{text})) != 1 || found.HasError() {
			t.Errorf("%s: draft %q with findings %v; want it to take %s", now, d.Text, found, later)
		}
	}
}

func TestWordsThatStayTheSameStayFixed(t *testing.T) {
	for _, words := range []string{
		"营业时间8:00-17:00", "有效期3个月", "保修1年", "两周后复查", "孕17周", "三月内有效", "一季度一次", "每一季度", "每年三月", "上一季度", "本月", "下学期",
		"有效期三月", "术后三月", "一月后复查", "赠送一季度", "每月上旬", "每月25号前", "每季度第一周", "3号楼", "2号前台", "三日前", "初三", "MARKET",
		"统一月结", "第十周年", "第二周期", "七日内", "半年", "12000年", "May we help", "Market", "Q45", "满2026元", "共2026.12元", "见 example.com/Q4",
	} {
		d := onlyDraft(t, fmt.Sprintf(calendarForm, words))
		if !strings.Contains(d.Text, words) || strings.Contains(fmt.Sprint(check.Draft(d)), "as fixed text") {
			t.Errorf("draft = %q with findings %v, want %s as fixed text", d.Text, check.Draft(d), words)
		}
	}
	if d := onlyDraft(t, fmt.Sprintf(calendarForm, "<张|王|李|赵|刘><伟|芳|三|明|丽>月度报告")); d.Former != nil {
		t.Errorf("draft = %q, want no month in a name", d.Text)
	}
}

func TestCalendarWordAddsNoQuestionToTheReview(t *testing.T) {
	d := onlyDraft(t, "您周三的2026年第4季度账单##已生成，请及时查看。")
	example, _ := check.ForAuditor(d)
	if found := check.Draft(d); len(found) > 0 || check.NeedsReview(d, found) || !strings.Contains(example, "2026年第4季度") {
		t.Errorf("draft %q has the findings %v and the example %q; want no question, and a real quarter", d.Text, found, example)
	}
	var former []string
	for _, f := range d.Former {
		former = append(former, f.Text)
	}
	if want := "[您${time}的2026年第4季度账单${number}已生成，请及时查看。 您周三的2026年第4季度账单${number}已生成，请及时查看。]"; fmt.Sprint(former) != want {
		t.Errorf("former drafts = %s, want %s", former, want)
	}
}

func TestCalendarWordBesideACode(t *testing.T) {
	for _, tt := range []struct {
		form, clientText string
		warns            bool
	}{
		{"您正在登录十月妈咪，验证码######。", "", false},
		{"您正在报名2026年度考试，验证码######。", "您正在报名${date}考试，验证码${code}。", false},
		{"您的验证码###### 十二月份有效", "", true},
	} {
		d := onlyDraft(t, tt.form)
		warns := strings.Contains(fmt.Sprint(check.Draft(d)), "another day")
		if d.Class != drafts.OTP || d.ClientText != tt.clientText || warns != tt.warns {
			t.Errorf("%+v: got the class %s, the clients' text %q, and a warning: %v", tt, d.Class, d.ClientText, warns)
		}
	}
}
