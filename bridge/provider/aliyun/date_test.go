package aliyun

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

func TestDateIsReadWithAWrongClock(t *testing.T) {
	year := func(y int) time.Time { return time.Date(y, 1, 1, 0, 0, 0, 0, time.UTC) }
	date := func(y int) string { return year(y).Format(http.TimeFormat) }
	for name, test := range map[string]struct { // the certificate of httptest is valid from 1970 to 2084
		clock       int
		date        string
		trusted, ok bool
	}{
		"right clock":             {2027, date(2027), true, true},
		"clock far ahead":         {2100, date(2027), true, true},
		"clock far behind":        {1960, date(2027), true, true},
		"certificate has expired": {2100, date(2100), true, false},
		"unknown issuer":          {2100, date(2027), false, false},
		"no date":                 {2027, "soon", true, false},
	} {
		api := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Date", test.date)
			w.WriteHeader(http.StatusBadRequest)
		}))
		api.Config.ErrorLog = log.New(io.Discard, "", 0)
		api.StartTLS()
		conf := &tls.Config{RootCAs: x509.NewCertPool(), Time: func() time.Time { return year(test.clock) }}
		if test.trusted {
			conf.RootCAs.AddCert(api.Certificate())
		}
		r := &route{Route: Route{Endpoint: api.Listener.Addr().String(), Timeout: time.Minute}}
		if got, err := r.date(t.Context(), conf); (err == nil) != test.ok || test.ok && got.Year() != 2027 {
			t.Errorf("%s: unexpected time %v or error %v", name, got, err)
		}
		api.Close()
	}
}

// If the endpoint accepts the connection but never responds, Client.Time must return
// errors.ErrUnsupported. A failed connection must give a different error. The node retries only
// after a failed connection, because the machine's network may still be starting.
func TestDateOfASilentEndpoint(t *testing.T) {
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		giveUp()
		<-r.Context().Done()
	}))
	defer silent.Close()
	for _, url := range []string{"http://" + closedAddress(t), silent.URL} {
		c, err := New(Config{Routes: []Route{plainRoute(t, url)}})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.Time(ctx); err == nil || errors.Is(err, errors.ErrUnsupported) != (url == silent.URL) {
			t.Errorf("endpoint reachable = %t: unexpected error %v", url == silent.URL, err)
		}
	}
}
