package admintest

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

var pausable = []struct{ kind, name, path string }{
	{"account", "test", "/accounts/test"}, {"template", "SMS_100000003", "/templates/SMS_100000003"}, {"route", "sim", "/routes"},
}

func pauseLine(kind, name, by, reason string) string {
	return fmt.Sprintf(`POST /v1/brakes {"kind":%q,"name":%q,"by":%q,"reason":%q}`, kind, name, by, reason)
}

func onlyPause(s *System) policy.Pause {
	s.T.Helper()
	var list adminapi.Pauses
	Want(s.T, "error", json.Unmarshal([]byte(RootOf(s).Expect(200, "GET /v1/brakes").Body), &list), nil)
	if len(list.Pauses) != 1 {
		s.T.Fatalf("pauses = %+v, want one", list.Pauses)
	}
	return list.Pauses[0]
}

func TestOutdatedPauseFormShowsTheExistingPause(t *testing.T) {
	for _, object := range pausable {
		RunInFakeTime(t, object.kind, func(t *testing.T) {
			s := StartSystem(t)
			_, first := s.AddStaff()
			second := first.As(RootOf(s).Add("second", "operate", true))
			pause := func(user UserClient, status int, reason string) BrowsedPage {
				return user.Browse(status, "/pause", "kind", object.kind, "name", object.name, "reason", reason)
			}
			pause(first, 303, "<u>wrong texts")
			pause(first, 303, "<u>wrong texts") // a double click
			pause(second, 409, "drill").Shows("already paused", "Paused by o at", "&lt;u&gt;wrong texts", `href="`+object.path+`"`, "!Submit again")
			pause(second, 409, "test").Shows("again by second at", "Reason: drill") // Colleagues can share a login.
			first.Browse(200, object.path).Shows("Paused by o at", "again by second at", "Reason: test; second: drill; o: &lt;u&gt;wrong texts")
		})
	}
}

func TestLimitedUserSeesNoAuthorOfATemplatesPause(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		_, operator := s.AddStaff()
		root := RootOf(s)
		limited := operator.As(root.Expect(200, `POST /v1/users {"name":"li","role":"operate","token":true,"accounts":["test"]}`).Field("secret"))
		operator.As(root.Add("wang", "operate", true)).Expect(200, pauseLine("template", "SMS_100000003", "", "unpaid"))
		operator.Expect(200, pauseLine("template", "SMS_100000003", "", "drill"))
		WantTexts(t, limited.Expect(200, "GET /v1/brakes").Body, "SMS_100000003", "!wang", "!unpaid", "!drill")
	})
}

func TestOnlyACommandChangesTheModeOfAPause(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		root := RootOf(s)
		root.Expect(200, `POST /v1/brakes {"kind":"account","name":"test","mode":"refuse"}`)
		root.Browse(409, "/pause", "kind", "account", "name", "test", "mode", "hold", "reason", "drill")
		Want(t, "mode after an outdated form", onlyPause(s).Mode, policy.PauseRefuse)
		root.Expect(200, pauseLine("account", "test", "", ""))
		Want(t, "mode after a command", onlyPause(s).Mode, policy.PauseHold)
	})
}

func TestPauseFormCoversThatOfALimitedUser(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		_, operator := s.AddStaff()
		limited := operator.As(RootOf(s).Expect(200, `POST /v1/users {"name":"li","role":"operate","token":true,"accounts":["test"]}`).Field("secret"))
		limited.Browse(303, "/pause", "kind", "account", "name", "test", "reason", "own")
		outdated := limited.Browse(200, "/accounts/test")
		time.Sleep(time.Second)
		limited.Browse(409, "/pause", "kind", "account", "name", "test", "reason", "again")
		outdated.Submit(409, "Resume test").Shows("Reason: again; li: own")
		limited.Browse(200, "/accounts/test").Submit(303, "Resume test")

		limited.Browse(303, "/pause", "kind", "account", "name", "test", "reason", "own")
		outdated = operator.Browse(200, "/accounts/test")
		time.Sleep(time.Second)
		operator.Browse(303, "/pause", "kind", "account", "name", "test", "reason", "central")
		outdated.Submit(409, "Resume test")
		limited.Browse(403, "/pause", "kind", "account", "name", "test", "reason", "later")
		page := operator.Browse(200, "/accounts/test")
		page.Shows("Reason: central", "Reason: own", "!later")
		page.Submit(303, "Resume test")
		WantTexts(t, operator.Expect(200, "GET /v1/brakes").Body, "!test")
	})
}

func TestResumeFormEndsOnlyThePauseThatItShowed(t *testing.T) {
	for _, object := range pausable {
		for _, isResumedBetween := range []bool{false, true} {
			RunInFakeTime(t, fmt.Sprint(object.kind, "/", isResumedBetween), func(t *testing.T) {
				s := StartSystem(t)
				root := RootOf(s)
				button := "Resume " + object.name
				root.Expect(200, pauseLine(object.kind, object.name, "wang", "drill"))
				time.Sleep(time.Minute)
				s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "hello")
				outdated := root.Browse(200, object.path)
				if isResumedBetween {
					root.Expect(200, "DELETE /v1/brakes/"+object.kind+"/"+object.name, pauseLine(object.kind, object.name, "li", "wrong amounts"))
				} else {
					root.Expect(200, pauseLine(object.kind, object.name, "li", "wrong amounts"))
				}
				outdated.Submit(409, button).Shows("stays paused", "by li at", "wrong amounts")
				root.Browse(409, "/resume", "kind", object.kind, "name", object.name) // a form without a time
				time.Sleep(time.Minute)
				Want(t, "author", onlyPause(s).By, "li")

				current := root.Browse(200, object.path)
				current.Submit(303, button)
				current.Submit(303, button) // a double click
				WantSMS(s, 1)
			})
		}
	}
}

func TestPausesFromThreeNodesKeepEachReason(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		nodes := StartThree(t).Nodes
		var both sync.WaitGroup
		for i, s := range nodes[:2] {
			both.Go(func() {
				RootOf(s).Expect(200, pauseLine("route", "sim", fmt.Sprint("user", i), fmt.Sprint("reason", i)))
			})
		}
		both.Wait()
		time.Sleep(time.Minute)
		outdated := RootOf(nodes[0]).Browse(200, "/routes")
		RootOf(nodes[2]).Expect(200, pauseLine("route", "sim", "user2", "reason2"))
		outdated.Submit(409, "Resume sim")

		pause := onlyPause(nodes[1])
		Want(t, "author", pause.By, "user2")
		WantTexts(t, pause.Reason, "reason2; ", "user0: reason0", "user1: reason1")
	})
}

func TestConcurrentPausesOnOneNodeKeepEachReason(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		var all sync.WaitGroup
		for i := range 20 {
			all.Go(func() { RootOf(s).Expect(200, pauseLine("account", "test", "cron", fmt.Sprint("reason", i))) })
		}
		all.Wait()
		Want(t, "reasons", strings.Count(onlyPause(s).Reason, "reason"), 20)
	})
}
