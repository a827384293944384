package aliyun

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A keyService issues a new AccessKey for each fetch. The IDs are i1, i2 and so on.
type keyService struct {
	mu      sync.Mutex
	fetches int           // guarded by mu, like the fields below
	life    time.Duration // lifetime of the keys
	down    bool
	hangs   bool // makes fetch block until its context is done
	last    time.Time
}

func (s *keyService) fetch(ctx context.Context) (session, error) {
	s.mu.Lock()
	s.fetches++
	s.last = time.Now()
	down, hangs := s.down, s.hangs
	keys, err := newKeys(fmt.Sprintf("i%d", s.fetches), testSecret, "t")
	expires := time.Now().Add(s.life)
	s.mu.Unlock()
	switch {
	case hangs:
		<-ctx.Done()
		return session{}, ctx.Err()
	case down:
		return session{}, errors.New("the service is down")
	}
	return session{keys, expires}, err
}

func (s *keyService) set(change func(*keyService)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(s)
}

func (s *keyService) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.fetches
}

// runKeys starts a Temporary that fetches keys from s until the test ends. The returned buffer
// receives the log output.
func runKeys(t *testing.T, s *keyService) (*Temporary, *bytes.Buffer) {
	t.Helper()
	logged := new(bytes.Buffer)
	c := newTemporary(s, slog.New(slog.NewTextHandler(logged, nil)))
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- c.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Run: %v", err)
		}
		checkNoSecret(t, logged.String())
	})
	return c, logged
}

// wantKeyID checks that c immediately returns the AccessKey with the given ID.
func wantKeyID(t *testing.T, c *Temporary, id string) {
	t.Helper()
	began := time.Now()
	keys, err := c.Keys()
	if err != nil {
		t.Errorf("want key %s, got error: %v", id, err)
		return
	}
	if got := keys.reveal().id; got != id || time.Since(began) > 0 {
		t.Errorf("Keys returned key %s after %v, want key %s immediately", got, time.Since(began), id)
	}
}

// Keys are renewed in the background after half of their lifetime.
func TestKeysAreRenewed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &keyService{life: time.Hour}
		c, logged := runKeys(t, s)
		wantKeyID(t, c, "i1") // waits for the first fetch
		time.Sleep(30*time.Minute - time.Second)
		wantKeyID(t, c, "i1")
		time.Sleep(2 * time.Second)
		wantKeyID(t, c, "i2")
		time.Sleep(24 * time.Hour)
		synctest.Wait()
		if n := s.count(); n < 48 || n > 51 {
			t.Errorf("%d fetches in a day, want one every 30 minutes", n)
		}
		if n := strings.Count(logged.String(), "keys fetched"); n != s.count() {
			t.Errorf("got %d fetches and %d log lines, want one line per fetch", s.count(), n)
		}
	})
}

// While the key service is down, the current key stays in use until its expiry. Temporary
// retries the fetch with a backoff. A new key must arrive within a minute after the service
// recovers.
func TestKeysOutliveTheirService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &keyService{life: time.Hour}
		c, logged := runKeys(t, s)
		wantKeyID(t, c, "i1")
		s.set(func(s *keyService) { s.down = true })
		time.Sleep(time.Hour - time.Second)
		wantKeyID(t, c, "i1")
		if n := s.count(); n < 30 || n > 75 {
			t.Errorf("got %d fetches in 30 minutes of retries, want 30 to 75", n)
		}
		time.Sleep(2 * lastRetry)
		began := time.Now()
		if _, err := c.Keys(); err == nil || err.Error() != "the service is down" || time.Since(began) > 0 {
			t.Errorf("expired key: error = %v after %v, want the service's error immediately", err, time.Since(began))
		}
		s.set(func(s *keyService) { s.down = false })
		time.Sleep(lastRetry)
		wantKeyID(t, c, fmt.Sprintf("i%d", s.count()))
		for _, want := range []string{`level=WARN msg="keys not renewed"`, `level=ERROR msg="no keys"`} {
			if !strings.Contains(logged.String(), want) {
				t.Errorf("not logged: %s", want)
			}
		}
	})
}

// The Keys method waits briefly for the first fetch. Once that fetch has failed, Keys returns
// an error immediately. Keys works again after a successful fetch.
func TestNoKeysYet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &keyService{life: time.Hour, hangs: true}
		c, _ := runKeys(t, s)
		for range 3 {
			began := time.Now()
			if _, err := c.Keys(); !errors.Is(err, errNoKeysYet) || time.Since(began) != maxKeysWait {
				t.Errorf("error = %v after %v, want %v after %v", err, time.Since(began), errNoKeysYet, maxKeysWait)
			}
		}
		time.Sleep(fetchTimeout)
		began := time.Now()
		if _, err := c.Keys(); err == nil || time.Since(began) > 0 {
			t.Errorf("error = %v after %v, want an error immediately", err, time.Since(began))
		}
		s.set(func(s *keyService) { s.hangs = false })
		time.Sleep(fetchTimeout + 2*firstRetry)
		wantKeyID(t, c, fmt.Sprintf("i%d", s.count()))
	})
}

// Several calls of Refresh cause only one fetch. The Keys method waits for that fetch.
func TestRefreshBringsNewKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &keyService{life: time.Hour}
		c, _ := runKeys(t, s)
		wantKeyID(t, c, "i1")
		// Refresh does nothing here, because the key is younger than refreshEvery.
		c.Refresh()
		wantKeyID(t, c, "i1")
		time.Sleep(refreshEvery)
		c.Refresh()
		c.Refresh()
		wantKeyID(t, c, "i2")
		// Simulate a late failure of an API call that used key i1. This Refresh must not
		// replace key i2.
		c.Refresh()
		wantKeyID(t, c, "i2")
		s.set(func(s *keyService) { s.down = true })
		time.Sleep(refreshEvery)
		c.Refresh()
		if _, err := c.Keys(); err == nil {
			t.Error("Keys returned the expired key after Refresh")
		}
		if n := s.count(); n != 3 {
			t.Errorf("%d fetches, want 3", n)
		}
	})
}

// A key may expire while the machine is suspended. The next call of Keys must then get a new
// key.
func TestKeysAfterSuspend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &keyService{life: time.Hour}
		c, _ := runKeys(t, s)
		wantKeyID(t, c, "i1")
		synctest.Wait()
		c.now = func() time.Time { return time.Now().Add(2 * time.Hour) } // the clock jumps, but no timer fires
		s.set(func(s *keyService) { s.life = 3 * time.Hour })
		wantKeyID(t, c, "i2")
	})
}

// Expired or very short-lived keys do not cause a busy loop.
func TestExpiredKeysCauseNoBusyLoop(t *testing.T) {
	for life, want := range map[time.Duration]string{time.Millisecond: "", -time.Minute: errKeysExpired.Error()} {
		synctest.Test(t, func(t *testing.T) {
			s := &keyService{life: life}
			c, logged := runKeys(t, s)
			time.Sleep(time.Minute)
			if n := s.count(); n > 61 {
				t.Errorf("lifetime %v: fetches in a minute = %d, want at most 61", life, n)
			}
			_, err := c.Keys()
			if want != "" && (err == nil || err.Error() != want || !strings.Contains(logged.String(), want)) {
				t.Errorf("lifetime %v: error = %v, want %s returned and logged", life, err, want)
			}
		})
	}
}

// The Keys method returns an error if Run stopped during the first fetch.
func TestKeysAfterRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &keyService{life: time.Hour, hangs: true}
		logged := new(bytes.Buffer)
		c := newTemporary(s, slog.New(slog.NewTextHandler(logged, nil)))
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- c.Run(ctx) }()
		synctest.Wait()
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
		if _, err := c.Keys(); err == nil {
			t.Error("Keys succeeded, want an error")
		}
		if logged.Len() > 0 {
			t.Errorf("a normal shutdown must log nothing, got: %s", logged)
		}
	})
}

func TestExpiredTokenRefreshes(t *testing.T) {
	for _, code := range []string{"InvalidSecurityToken.Expired", "MissingSecurityToken"} {
		source := &refreshing{Credentials: testKeys(t)}
		route := plainRoute(t, serve(t, respond(400, gateway(code, "x"))).URL)
		route.Credentials = source
		send(t, newClient(t, nil, route), testCall())
		if source.refreshed != 1 {
			t.Errorf("%s: refreshed %d times, want once", code, source.refreshed)
		}
	}
}

type refreshing struct {
	Credentials
	refreshed int
}

func (r *refreshing) Refresh() { r.refreshed++ }
