package httpcall

import (
	"math"
	"net/http"
	"strconv"
	"time"
)

// RetryAfter returns the delay in the header Retry-After, up to limit, or 0. The header holds seconds or a
// date (RFC 9110, 10.2.3). A date is compared with the server's own clock, if the answer shows it.
func RetryAfter(h http.Header, limit time.Duration) time.Duration {
	text := h.Get("Retry-After")
	seconds, err := strconv.ParseFloat(text, 64)
	if at, dateErr := http.ParseTime(text); dateErr == nil {
		now, unknown := http.ParseTime(h.Get("Date"))
		if unknown != nil {
			now = time.Now()
		}
		seconds, err = at.Sub(now).Seconds(), nil
	}
	if err != nil || math.IsNaN(seconds) {
		return 0
	}
	return time.Duration(min(max(seconds, 0), limit.Seconds()) * float64(time.Second))
}
