package outcome

import (
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/state/statetest"
)

func TestAgeIsKnownOnlyForOwnStamps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := ownStamps{node: statetest.NewNode(t)}
		earlier := s.node.Clock().UnixMilli()
		s.begin()
		time.Sleep(time.Second)
		own := s.node.Clock().UnixMilli()
		time.Sleep(time.Minute)
		if age, known := s.maxAge(own); !known || age != time.Minute {
			t.Errorf("this leader's stamp: age = %v, known = %v; want a minute", age, known)
		}
		s.begin()
		if _, known := s.maxAge(own); known {
			t.Error("the age of a stamp from this node's earlier leadership counts as known")
		}
		if _, known := s.maxAge(earlier); known {
			t.Error("the age of an earlier leader's stamp counts as known")
		}
	})
}
