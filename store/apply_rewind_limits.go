package store

import (
	"encoding/binary"

	"smppbridge/store/internal/multimap"
)

// redateLimits corrects the times in rate limits, daily counts and duplicate detection after
// the clock was set back. Entries that had expired can be valid again at the earlier time. The
// nodes may have dropped different expired entries from memory. So redateLimits reloads the
// entries from the state file, which has the same records on all nodes.
func (r rewinder) redateLimits() {
	r.flushMeters()
	r.each(bktMeters, "", r.redateMeter)
	r.flushDays()
	r.each(bktDays, "", r.redateDay)
	r.recent = multimap.New[recentMessage]()
	r.each(bktRecent, "", r.redateDigest)
	r.each(bktSends, "", r.redateSend)
	phones, err := loadCharges(r.bucket(bktSends))
	r.phones = phones
	r.fail(err)
}

func (r rewinder) redateMeter(k, _ []byte) {
	m := r.meter(string(k))
	for i := range m.rules {
		x := &m.rules[i]
		x.bucket.at = min(x.bucket.at, r.at)
		now := spent{at: r.at}
		if x.kind == RuleWindow {
			now.at = x.rule.window(r.at)
		}
		for n := len(x.counts); n > 0 && x.counts[n-1].at >= now.at; n-- {
			now.amount += x.counts[n-1].amount
			x.counts = x.counts[:n-1]
		}
		if now.amount > 0 {
			x.counts = append(x.counts, now)
		}
	}
	r.touch(m)
}

// redateDay handles the counts of a day that now lies in the future. It adds them to today's
// counts, because the Rewind command also moves that day's API calls to today.
func (r rewinder) redateDay(k, raw []byte) {
	later, err := decodeDay(k, raw)
	if r.fail(err); later.Day <= dayName(r.at) {
		return
	}
	today := r.day(&attemptRecord{begun: r.at, route: later.Route, template: later.Template})
	for i, n := range today.numbers() {
		*n += *later.numbers()[i]
	}
	key, err := later.key()
	r.fail(err)
	delete(r.days, key)
	r.del(bktDays, k)
}

// redateDigest corrects a record that detects duplicates of a message. If the message's
// acceptance time moves back, the record's expiry time moves back by the same amount. If two
// records have the same digest, the later record is kept.
func (r rewinder) redateDigest(k, raw []byte) {
	d := decoder{b: raw}
	dig, account := d.recent()
	r.fail(d.end())
	until, n := parsePlace(k[:16])
	suffix := cloneOctets(k[16:]) // see requestKey
	if s, ok := r.status(n); !ok || s.AcceptedAt > r.at {
		r.del(bktRecent, k)
		if !ok || until <= r.from {
			return
		}
		until -= s.AcceptedAt - r.at
		r.put(bktRecent, append(recentKey(until, n), suffix...), cloneOctets(raw))
	}
	if earlier := r.recent.Newest(digestKey(account, dig)); earlier != nil {
		r.del(bktRecent, append(recentKey(earlier.until, earlier.number), suffix...))
	}
	r.recent.Set(digestKey(account, dig), recentMessage{number: n, until: until})
}

// redateSend corrects the time of a charge, which counts one message against a phone number's
// limits. A charge that was three hours old before the clock change stays three hours old. If
// all charges got the current time instead, they could exhaust the hourly limit.
//
// A very recent charge is an exception, because its API call may still fail. The charge is then
// refunded, and the refund finds it by the call's start time. So it must get the call's new time.
func (r rewinder) redateSend(k, raw []byte) {
	at := int64(binary.BigEndian.Uint64(k))
	if at <= r.at {
		return
	}
	to := r.at
	if age := r.from - at; age > rewindGrace {
		to = max(to-age, 0)
	}
	r.del(bktSends, k)
	r.put(bktSends, sendKey(to, binary.BigEndian.Uint64(k[8:])), cloneOctets(raw))
}
