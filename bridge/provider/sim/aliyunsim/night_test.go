package aliyunsim

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestPromotionsAtNight(t *testing.T) {
	const night = "isv.INVALID_PARAMETERS"
	for _, tt := range []struct {
		kind  TemplateType
		after time.Duration // time since the fake clock's start, 8:00 in UTC+8
		want  string
	}{
		{TypePromotion, 0, "OK"}, {TypePromotion, 12*time.Hour - time.Second, "OK"}, {TypePromotion, 12 * time.Hour, night},
		{TypePromotion, 24*time.Hour - time.Second, night}, {TypeNotice, 12 * time.Hour, "OK"},
	} {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(tt.after)
			s := newServer(t, func(c *Config) { c.NightCode, c.Accounts[0].Templates[2].Type = night, tt.kind })
			if got := do(t, s, sendSms(freeText("13900000001", "hello")).v3()).Code; got != tt.want {
				t.Errorf("template type %v, %v after 8:00: code = %s, want %s", tt.kind, tt.after, got, tt.want)
			}
		})
	}
}
