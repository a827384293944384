package aliyun

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"
)

// An AssumeRole request is signed with base credentials, which can themselves be temporary. If
// the Security Token Service (STS) rejects the base credentials as expired, they must be
// refreshed.
func TestAssumeRoleWithTemporaryKeys(t *testing.T) {
	clearEnv(t)
	expires := inAnHour()
	srv := serve(t, respond(400, `{"Code":"InvalidSecurityToken.Expired"}`))
	base := &refreshing{Credentials: testKeys(t)}
	c, err := AssumeRole(base, Role{ARN: testRoleARN, Endpoint: srv.URL}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := fetchOnce(t, c); err == nil || base.refreshed != 1 {
		t.Errorf("error = %v, refreshes = %d; want an error and 1 refresh", err, base.refreshed)
	}
	for _, keyless := range []Credentials{noKeys{}, static{}} {
		c, err := AssumeRole(keyless, Role{ARN: testRoleARN, Endpoint: srv.URL}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := fetchOnce(t, c); err == nil || !strings.Contains(err.Error(), "base credentials") {
			t.Errorf("base of type %T: error = %v, want an error about the base credentials", keyless, err)
		}
	}
	// Use the temporary credentials of an ECS instance to assume a second role.
	meta := &metadata{role: "ecs", expires: expires}
	first, err := FromInstance(InstanceRole{Endpoint: serve(t, meta.serve).URL}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var used string
	sts := serve(t, func(w http.ResponseWriter, r *http.Request) {
		used = r.Header.Get("X-Acs-Accesskey-Id")
		respond(200, stsResponse("STS.second", expires))(w, r)
	})
	second, err := AssumeRole(first, Role{ARN: testRoleARN, Endpoint: sts.URL}, nil)
	if err != nil {
		t.Fatal(err)
	}
	runAll(t, first, second)
	wantKeys(t, eventualKeys(t, second), "STS.second", testSecret, testToken)
	if used != "STS.ecs" {
		t.Error("the role was not assumed with the instance's keys")
	}
}

// runAll refreshes the given credentials in the background until the test ends.
func runAll(t *testing.T, all ...*Temporary) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	var group sync.WaitGroup
	for _, c := range all {
		group.Go(func() {
			if err := c.Run(ctx); err != nil {
				t.Errorf("Run: %v", err)
			}
		})
	}
	t.Cleanup(func() { cancel(); group.Wait() })
}

// eventualKeys waits until c has an AccessKey, and returns c.
func eventualKeys(t *testing.T, c *Temporary) *Temporary {
	t.Helper()
	eventually(t, "keys", func() bool { _, err := c.Keys(); return err == nil })
	return c
}

// eventually waits until ok returns true, and fails the test on timeout.
func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(testTimeout); !ok(); wait(t, 5*time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out after %v waiting for: %s", testTimeout, what)
		}
	}
}

// wait sleeps for d, or until the test ends.
func wait(t *testing.T, d time.Duration) {
	t.Helper()
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-t.Context().Done():
	}
}

// Temporary.Keys fails while STS is down. After STS recovers, the AccessKey is fetched and then
// renewed repeatedly.
func TestKeysOverTheWire(t *testing.T) {
	if testing.Short() {
		t.Skip("depends on real time; runs with LONG=1")
	}
	var mu sync.Mutex
	given, down := 0, true
	srv := serve(t, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if down {
			respond(503, `{"Code":"`+testKeyID+` `+testSecret+`"}`)(w, r)
			return
		}
		given++
		// The expiry time is truncated to whole seconds, so the AccessKey is valid for 2 to 3
		// seconds.
		respond(200, stsResponse(fmt.Sprintf("STS.%d", given), time.Now().Add(3*time.Second)))(w, r)
	})
	var logged bytes.Buffer
	c, err := AssumeRole(testKeys(t), Role{ARN: testRoleARN, Endpoint: srv.URL}, slog.New(slog.NewTextHandler(&logged, nil)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		checkNoSecret(t, logged.String())
		if strings.Contains(logged.String(), testToken) || !strings.Contains(logged.String(), "HTTP 503") {
			t.Errorf("the log must contain the HTTP status, but not the security token: %s", &logged)
		}
	})
	runAll(t, c)
	eventually(t, "an HTTP 503 error", func() bool {
		_, err := c.Keys()
		return err != nil && strings.Contains(err.Error(), "HTTP 503")
	})
	mu.Lock()
	down = false
	mu.Unlock()
	eventually(t, "the third AccessKey", func() bool {
		keys, err := c.Keys()
		return err == nil && keys.reveal().id != "STS.1" && keys.reveal().id != "STS.2"
	})
}
