package unmatched

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/cluster/gather"
	"smppbridge/configs"
	"smppbridge/store"
)

type handler = func(context.Context, string, []byte) ([]byte, error)

// A link is an in-memory transport that lets one node call the handlers of all nodes.
type link struct {
	self     string
	handlers map[string]handler
}

func (l link) Answer(_ string, h handler) { l.handlers[l.self] = h }

func (l link) Ask(ctx context.Context, node, _ string, request []byte) ([]byte, error) {
	if l.handlers[node] == nil {
		return nil, errors.New("the node is down")
	}
	return l.handlers[node](ctx, l.self, request)
}

func policyWith(learn time.Duration, accounts ...string) *configs.Policy {
	p := &configs.Policy{}
	for _, name := range accounts {
		p.Accounts = append(p.Accounts, configs.Account{SystemID: name, Learn: configs.Duration(learn)})
	}
	return p
}

func newNode(dir string, l link) *Recorder {
	r := New(Options{Dir: dir, Log: slog.New(slog.DiscardHandler), Now: time.Now,
		Nodes: gather.Nodes{Transport: l, Self: l.self, Members: func() []string { return []string{"n1", "n2", "n3"} }}})
	r.UsePolicy(policyWith(time.Hour, "shop", "a/b"))
	return r
}

func start(t *testing.T, dir string) (r *Recorder, stop func()) {
	r = newNode(dir, link{"n1", map[string]handler{}})
	ctx, cancel := context.WithCancel(t.Context())
	go r.Run(ctx)
	synctest.Wait()
	return r, func() { cancel(); synctest.Wait() }
}

func wantTexts(t *testing.T, r *Recorder, account string, want ...string) {
	t.Helper()
	got, _, err := r.Collect(t.Context(), account)
	if slices.Sort(got); err != nil || !slices.Equal(got, want) {
		t.Errorf("texts of account %q = %q, error = %v; want %q", account, got, err, want)
	}
}

func wantStored(t *testing.T, dir string, want int) {
	t.Helper()
	synctest.Wait()
	got := 0
	paths, _ := filepath.Glob(dir + "/*")
	for _, path := range paths {
		content, _ := os.ReadFile(path)
		got += strings.Count(string(content), "\n")
		if info, err := os.Stat(path); err != nil || info.Mode() != 0o600 {
			t.Errorf("file %s does not have mode 0600", path)
		}
	}
	if got != want {
		t.Errorf("number of texts on disk = %d, want %d", got, want)
	}
}

func TestTextsSurviveRestartAndExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		r, stop := start(t, dir)
		r.Add("shop", "early\n文", 0)
		r.Add("other", "not sampled", 0)
		r.Add("shop", " ", 0)
		r.Add("shop", strings.Repeat("x", maxTextBytes+1), 0)
		time.Sleep(30 * time.Minute)
		wantStored(t, dir, 1)
		r.Add("shop", "late", 7)
		r.Add("a/b", "second account", 0)
		stop()
		r, _ = start(t, dir)
		r.Add("shop", "late", 7)
		wantTexts(t, r, "shop", "early\n文", "late")
		time.Sleep(31 * time.Minute)
		wantStored(t, dir, 2)
		wantTexts(t, r, "", "late", "second account")
		time.Sleep(30 * time.Minute)
		wantStored(t, dir, 0)
	})
}

func TestPolicyChangeDeletesTexts(t *testing.T) {
	for name, p := range map[string]*configs.Policy{
		"learn setting removed": policyWith(0, "shop"), "account removed": policyWith(time.Hour), "shorter retention": policyWith(time.Minute, "shop"),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir := t.TempDir()
				r, _ := start(t, dir)
				r.Add("shop", "text", 0)
				time.Sleep(2 * time.Minute)
				wantStored(t, dir, 1)
				r.UsePolicy(p)
				wantStored(t, dir, 0)
				r.UsePolicy(policyWith(time.Hour, "shop"))
				wantTexts(t, r, "shop")
			})
		})
	}
}

func TestFailedWriteAndDamagedFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		check := func(err error) {
			if t.Helper(); err != nil {
				t.Fatal(err)
			}
		}
		dir := filepath.Join(t.TempDir(), "unmatched")
		check(os.WriteFile(dir, nil, 0o600)) // This file prevents the directory from being created.
		r, stop := start(t, dir)
		r.Add("shop", "text", 0)
		time.Sleep(90 * time.Second)
		check(os.Remove(dir))
		stop()
		content, err := os.ReadFile(r.path("shop"))
		check(err)
		check(os.WriteFile(r.path("shop"), append([]byte("{\"rank\n"), content...), 0o600))
		r, _ = start(t, dir)
		wantTexts(t, r, "shop", "text")
	})
}

func TestSampleIsEvenOverTimeAndNodes(t *testing.T) {
	handlers := map[string]handler{}
	busy, idle := newNode(t.TempDir(), link{"n1", handlers}), newNode(t.TempDir(), link{"n2", handlers})
	for n := range store.Number(100_000) {
		if n < 90_000 {
			busy.Add("shop", fmt.Sprint(uint64(n/10_000)), n+1)
		}
		if n >= 80_000 { // Messages 80,000 to 89,999 are added on both nodes.
			idle.Add("shop", fmt.Sprint(uint64(n/10_000)), n+1)
		}
	}
	texts, unanswered, _ := idle.Collect(t.Context(), "shop")
	if kept := len(busy.samples()["shop"].entries); kept != maxTexts || len(texts) != maxTexts || len(unanswered) != 1 {
		t.Fatalf("texts on n1 = %d (want 20000), merged texts = %d (want 20000), nodes that did not answer = %v (want n3)", kept, len(texts), unanswered)
	}
	for tenth := range 10 {
		if got := strings.Count(strings.Join(texts, ""), fmt.Sprint(tenth)); got < 1800 || got > 2200 {
			t.Errorf("message group %d has %d texts in the sample, want about 2000", tenth, got)
		}
	}
}

func TestMemoryAndResponseAreBounded(t *testing.T) {
	r := newNode(t.TempDir(), link{"n1", map[string]handler{}})
	for range 5000 {
		r.Add("shop", strings.Repeat("<", maxTextBytes), 0)
	}
	texts, _, _ := r.Collect(t.Context(), "shop")
	if encoded, _ := json.Marshal(texts); len(encoded) > maxSampleBytes {
		t.Errorf("response size = %d, want at most %d", len(encoded), maxSampleBytes)
	}
	r.UsePolicy(policyWith(time.Hour, strings.Fields("shop a b c d e f g h i j k l m n o")...))
	if got := len(r.samples()["shop"].entries) * maxTextBytes; got == 0 || got > maxNodeBytes/16 {
		t.Errorf("with 16 accounts, one sample has %d bytes; want between 1 and %d", got, maxNodeBytes/16)
	}
}
