package configs

import (
	"reflect"
	"runtime"
	"testing"
	"time"
	"weak"
)

// Programs build, convert and compare faults.
func TestFaultsArePlainValues(t *testing.T) {
	_, err := ParsePolicy("policy.yaml", []byte("accounts: 5"))
	want := Fault(struct {
		File     string
		Line     int
		Key, Msg string
	}{"policy.yaml", 1, "accounts", "a single value; want a list"})
	if faults, _ := err.(Faults); len(faults) == 0 || faults[0] != want {
		t.Errorf("error = %#v, want the first fault %#v", err, want)
	}
	if _, again := ParsePolicy("policy.yaml", []byte("accounts: 5")); !reflect.DeepEqual(err, again) {
		t.Errorf("the second error is %#v, want %#v", again, err)
	}
	if got := (Faults{want}).Cause(0).Error(); got != want.Msg {
		t.Errorf("cause of a program's own fault = %q, want %q", got, want.Msg)
	}
}

func TestCausesEndWithTheirList(t *testing.T) {
	_, err := ParsePolicy("policy.yaml", []byte("accounts: 5"))
	faults := err.(Faults)
	key := weak.Make(&faults[0])
	runtime.GC()
	if _, isFixed := faults.Cause(0).(term); isFixed {
		t.Fatal("a living list has lost its causes")
	}
	for deadline, kept := time.Now().Add(time.Minute), true; kept; _, kept = causesByList.Load(key) {
		if time.Now().After(deadline) {
			t.Fatal("the causes of a freed list are still kept")
		}
		runtime.GC()
	}
}
