package aliyun_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
)

// incomingSink receives the incoming messages that the simulator pushes by HTTP. It returns an
// error for the first push, and passes later pushes to a channel.
type incomingSink struct {
	got    chan []provider.IncomingMessage
	missed chan struct{} // holds one value, which makes the first push fail
}

func (u incomingSink) Report(context.Context, []provider.IncomingReport) error {
	return errors.New("unexpected delivery report")
}

func (u incomingSink) Incoming(ctx context.Context, list []provider.IncomingMessage) error {
	select {
	case <-u.missed:
		return errors.New("no leader")
	default:
	}
	select {
	case u.got <- list:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// PushHandler must decode an incoming message from the simulator. The first push fails, so the
// message arrives with the simulator's retry.
func TestSimulatorIncoming(t *testing.T) {
	const secret = "correct-horse-battery-staple"
	sink := incomingSink{got: make(chan []provider.IncomingMessage, 4), missed: make(chan struct{}, 1)}
	sink.missed <- struct{}{}
	hook := httptest.NewServer(http.HandlerFunc(aliyun.PushHandler(sink, secret, nil, nil).ServeHTTP))
	t.Cleanup(hook.Close)
	sim, _ := startSim(t, func(c *aliyunsim.Config) {
		c.IncomingURL = hook.URL + "/callback/" + secret + "/smsup"
		c.Incoming.Retries = []time.Duration{time.Millisecond}
	})
	given, err := sim.Receive(aliyunsim.SmsUp{Phone: "13800001111", Content: "退订", DestCode: "10690000", SignName: "速通银行"})
	if err != nil {
		t.Fatal(err)
	}
	select {
	case list := <-sink.got:
		want := provider.IncomingMessage{Phone: "13800001111", DestCode: "10690000", SignName: "速通银行", Text: "退订", ID: "1"}
		at := list[0].SentAt
		list[0].SentAt = time.Time{}
		if len(list) != 1 || list[0] != want || given[0].SequenceID != 1 {
			t.Errorf("got %+v, want %+v", list, want)
		}
		if age := time.Since(at); age < -time.Second || age > time.Minute {
			t.Errorf("SentAt is %v ago, want less than a minute; check that it is parsed as UTC+8", age)
		}
	case <-time.After(20 * time.Second):
		t.Fatal("no incoming message within 20 s")
	}
	if len(sink.missed) != 0 {
		t.Error("the first push was not refused")
	}
}
