package notify

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/cmd/smppbridged/internal/problems/sitetest"
)

// A topic recognises an alert's posts by their words, as the group does. It knows nothing of extents.
type topic struct{ anyPost, totalOutage *regexp.Regexp }

func newTopic(anyPost, totalOutage string) *topic {
	return &topic{regexp.MustCompile(anyPost), regexp.MustCompile(totalOutage)}
}

var (
	messagesFail   = newTopic(`otp: .*(messages in a row|phones)`, `messages in a row|nearly all`)
	accountRefused = newTopic(`otp: .*submits`, `in a row`)
	loginsFail     = newTopic(`cannot log in`, ``)
	routeStopped   = newTopic(`refused the account`, ``)
	keptBacklog    = newTopic(`kept messages wait`, ``)
)

type incident struct {
	name    string
	topic   *topic
	isTotal bool
	isQuick bool // The short test plays it too.
	play    func(*pairSite)
}

var incidents = []incident{
	{name: "six phones blocked", topic: messagesFail, isQuick: true, play: repeated(6, sitetest.CarrierBlocks)},
	{name: "one carrier blocks", topic: messagesFail, play: repeated(12, sitetest.CarrierBlocks, sitetest.OtherCarrier)},
	{name: "half expire", topic: messagesFail, play: repeated(12, sitetest.ExpiredInQueue, sitetest.Delivered)},
	{name: "all blocked", topic: messagesFail, isTotal: true, isQuick: true, play: repeated(30, sitetest.CarrierBlocks)},
	{name: "all phones off", topic: messagesFail, isTotal: true, play: repeated(30, sitetest.PhoneOff)},
	{name: "all expire", topic: messagesFail, isTotal: true, play: repeated(30, sitetest.ExpiredInQueue)},
	{name: "half refused", topic: accountRefused, play: repeated(12, sitetest.BadText, sitetest.Delivered)},
	{name: "all refused", topic: accountRefused, isTotal: true, play: repeated(30, sitetest.BadText)},
	{name: "wrong password", topic: loginsFail, isTotal: true, play: repeated(30, sitetest.WrongPassword)},
	{name: "empty balance", topic: routeStopped, isTotal: true, play: repeated(30, sitetest.NoBalance)},
	{name: "eight kept", topic: keptBacklog, isTotal: true, play: kept(8, 0, 0)},
	{name: "kept and resent", topic: keptBacklog, isTotal: true, play: kept(20, 20, 0)},
	{name: "kept and resent but one", topic: keptBacklog, isTotal: true, isQuick: true, play: kept(20, 19, 0)},
	{name: "kept and one lost", topic: keptBacklog, isTotal: true, play: kept(20, 18, 1)},
	{name: "kept and lost", topic: keptBacklog, isTotal: true, play: kept(20, 0, 20)},
}

func repeated(times int, events ...sitetest.Event) func(*pairSite) {
	return func(s *pairSite) {
		for _, e := range slices.Repeat(events, times) {
			s.node.Play(e)
		}
		s.awaitPosts()
	}
}

// kept keeps messages until their post is due. Then some are resent, and some expire.
func kept(count, resent, lost int) func(*pairSite) {
	return func(s *pairSite) {
		s.setKept(s.kept + count)
		if lost > 0 {
			s.node.LoseKept(lost)
			s.hasLostKept = true
		}
		s.setKept(s.kept - resent - lost)
	}
}

// TestPairsOfIncidents checks that no incident hides a later outage, or withholds an all-clear.
func TestPairsOfIncidents(t *testing.T) {
	played := slices.DeleteFunc(slices.Clone(incidents), func(i incident) bool { return testing.Short() && !i.isQuick })
	for _, first := range played {
		for _, second := range played {
			for _, deliveries := range []int{0, 20, 100} {
				t.Run(fmt.Sprintf("%s,%d,%s", first.name, deliveries, second.name), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) { playPair(t, first, deliveries, second) })
				})
			}
		}
	}
}

func playPair(t *testing.T, first incident, deliveries int, second incident) {
	s := &pairSite{judgedSite: newJudgedSite(t, 0, 0)}
	s.suffer(first)
	s.deliver(deliveries)
	s.suffer(second)
	s.deliver(100)
	s.setKept(0)
	t.Logf("posts:\n%s", strings.Join(s.postsSince(0), "\n"))
}

// A pairSite checks the group's posts after each step.
type pairSite struct {
	*judgedSite
	kept        int // messages that wait
	hasLostKept bool
}

func (s *pairSite) suffer(i incident) {
	before := len(s.postsSince(0))
	last := s.lastPost(i.topic)
	i.play(s)
	reportsIt := func(post string) bool {
		isLargeEnough := !i.isTotal || i.topic.totalOutage.MatchString(post)
		return isAlarm(post) && i.topic.anyPost.MatchString(post) && isLargeEnough
	}
	if !reportsIt(last) && !slices.ContainsFunc(s.postsSince(before), reportsIt) {
		s.t.Errorf("%q is not posted; the alert's previous post is %q", i.name, last)
	}
}

func (s *pairSite) deliver(count int) {
	repeated(count, sitetest.Login, sitetest.Delivered)(s)
	if last := s.lastPost(messagesFail); count >= 100 && isAlarm(last) {
		s.t.Errorf("no all-clear after %d deliveries for %q", count, last)
	}
}

func (s *pairSite) setKept(count int) {
	if count == s.kept {
		return
	}
	s.kept = count
	s.node.SetKept(count)
	s.awaitPosts()
	last := s.lastPost(keptBacklog)
	isRescued := count == 0 && !s.hasLostKept
	if isAlarm(last) == isRescued {
		s.t.Errorf("%d kept messages wait (some lost: %t), and the last post is %q", count, s.hasLostKept, last)
	}
}

// awaitPosts lets the time pass in which a problem is noticed, is pending, and is posted.
func (s *pairSite) awaitPosts() {
	for range 4 {
		s.node.Retry()
		time.Sleep(time.Minute)
		synctest.Wait()
	}
}

func (s *pairSite) lastPost(about *topic) string {
	for _, post := range slices.Backward(s.postsSince(0)) {
		if about.anyPost.MatchString(post) {
			return post
		}
	}
	return ""
}

func isAlarm(post string) bool { return strings.HasPrefix(post, "[Serious") }
