package webhook

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"smppbridge/store"
)

func TestRepliesOfAPhoneArePostedInOrder(t *testing.T) {
	wasBusy := false
	status := func(p post) int {
		if strings.Contains(p.body, "reply-stuck") {
			return http.StatusInternalServerError
		}
		if strings.Contains(p.body, "reply-1") && !wasBusy {
			wasBusy = true
			return http.StatusInternalServerError
		}
		return http.StatusOK
	}
	inRig(t, status, func(r *rig) {
		write := func(phone string, texts ...string) {
			cmd := &store.Incoming{}
			for _, text := range texts {
				cmd.Items = append(cmd.Items, store.IncomingItem{Account: "web", Source: store.Address{Addr: phone}, Text: "reply-" + text})
			}
			r.apply(cmd)
		}
		postedWithin := func(d time.Duration) string {
			var texts []string
			for _, p := range r.after(d) {
				texts = append(texts, regexp.MustCompile(`reply-(\w+)`).FindStringSubmatch(p.body)[1])
			}
			return strings.Join(texts, " ")
		}
		write("13800138000", "1", "2", "3")
		r.want("posts after one failure", postedWithin(2*time.Second), "1 1 2 3")

		write("13800138000", "stuck", "4", "5")
		r.want("posts at first", postedWithin(time.Second/2), "stuck")
		write("13900139000", "other")
		r.want("posts within the turn", postedWithin(9*time.Second), "other stuck stuck stuck")
		r.want("posts after the turn", postedWithin(time.Second), "4 5")
	})
}
