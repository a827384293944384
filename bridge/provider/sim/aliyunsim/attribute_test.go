package aliyunsim

import (
	"strings"
	"testing"
)

func TestValuesMustFitTheirAttribute(t *testing.T) {
	long := func(n int) string { return strings.Repeat("长", n) }
	// Only the first value of each attribute is valid.
	for attribute, values := range map[string][]string{
		"numberCaptcha":        {"1234", "123a", "12345678"},
		"characterWithNumber2": {"123a", "12-a"},
		"verifyTime":           {"10", "100", "五"},
		"other_number2":        {"A1", "A-1"},
		"tracking_number":      {"AB123456", "123456AB", "1234567"},
		"link_param":           {"aB3dE5", "a/b", "aB3dE5aB3"},
		"phone_number2":        {"010-12345678", "1-2-3", "12345678901234"},
		"money":                {"1234.50", "1,234.50", "-1", "1.2.3"},
		"time":                 {"3月1日（周一） 9:30", "Monday"},
		"name":                 {"张三", "Tom", "张", long(6)},
		"user_nick":            {long(20), long(21)},
		"unit_name":            {"青禾（北京）", "青禾1店", long(21)},
		"address":              {long(30), long(31)},
		"license_plate_number": {"京A12345", long(11)},
		"pick_up_code":         {"1-2-3456", "A-123", "11-2-3456"},
		"email_address":        {"li@example.com", "not given"},
		"others":               {long(35), long(36)},
		"":                     {long(35), long(36)},
	} {
		compiled, err := newTemplate(&Template{Content: "${v}", Variables: map[string]Variable{"v": {Attribute: attribute}}})
		if err != nil {
			t.Fatal(err)
		}
		for i, value := range values {
			if _, bad := compiled.checkParams("青禾", []param{{"v", value}}); (bad == nil) != (i == 0) {
				t.Errorf("%s, %q: error = %v, want valid = %v", attribute, value, bad, i == 0)
			}
		}
	}
}
