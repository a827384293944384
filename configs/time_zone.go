package configs

import (
	"strings"
	"time"
	_ "time/tzdata" // containers often have no time zone database

	"smppbridge/configs/i18n"
)

// ChinaTime is the default time zone of the dates in receipts.
var ChinaTime = time.FixedZone("UTC+8", 8*60*60)

// Location returns the time zone that TimeZone names.
func (r Receipt) Location() (*time.Location, error) {
	if r.TimeZone == "" {
		return ChinaTime, nil
	}
	offset := strings.TrimPrefix(r.TimeZone, "UTC")
	if len(offset) == len("+8") {
		offset = offset[:1] + "0" + offset[1:]
	}
	for _, layout := range []string{"-07:00", "-0700", "-07"} {
		if t, err := time.Parse(layout, offset); err == nil {
			_, seconds := t.Zone()
			return time.FixedZone(r.TimeZone, seconds), nil
		}
	}
	zone, err := time.LoadLocation(r.TimeZone)
	if err != nil {
		return nil, i18n.Errorf("%.40q is not known; want an offset such as +08:00, a name such as Asia/Shanghai, or Local", r.TimeZone)
	}
	return zone, nil
}
