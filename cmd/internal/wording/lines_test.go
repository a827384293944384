package wording

import "testing"

func TestLines(t *testing.T) {
	zh := wordingFor(t, "zh")
	for line, want := range map[string]string{
		"3 of 10":                    "3 / 10",
		"an unknown part of a line":  "an unknown part of a line",
		"paused is ready":            "paused 已就绪", // A name stays.
		"1 of 2 in use; b is paused": "2 个通道中 1 个可用；b 已暂停",

		"route main: the API accepts credentials.default": "通道 main：credentials.default 已通过 API 验证",
	} {
		if got := zh.Line(line); got != want {
			t.Errorf("Line(%q) = %q, want %q", line, got, want)
		}
	}
}
