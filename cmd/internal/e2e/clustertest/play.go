//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"sync/atomic"
)

// errFound means that a check has failed. The printed result table has the details.
var errFound = errors.New("guarantees were violated; see the table")

// A player runs scenes in sequence. A scene is one kind of fault, and a round is one run of a
// scene. The player reuses a cluster until a round fails.
type player struct {
	options options
	lab     *lab
	random  *rand.Rand
	numbers atomic.Int64
	report  report

	clusters int
	cluster  *cluster
	book     *book
	mark     int64 // position of this cluster's first SMS in the simulated API's log
}

// playAll runs all selected scenes and keeps their files in dir.
func playAll(ctx context.Context, o options, dir string) error {
	list, err := chosen(o)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	l, err := newLab(ctx, o, dir)
	if err != nil {
		cancel()
		return err
	}
	defer l.wait()
	defer cancel()
	p := &player{options: o, lab: l, random: rand.New(rand.NewPCG(o.seed, 4))}
	p.report.begin(o)
	for _, s := range list {
		if err = p.scene(ctx, s); err != nil {
			break
		}
	}
	p.drop(ctx)
	return errors.Join(err, p.report.end())
}

// If --rounds is less than fewRounds, only the core scenes run by default.
const fewRounds = 5

// chosen returns the scenes that match the flags and the cluster size.
func chosen(o options) ([]scene, error) {
	only, err := regexp.Compile(o.only)
	if err != nil {
		return nil, err
	}
	skip, err := regexp.Compile(o.skip)
	if err != nil {
		return nil, err
	}
	var list []scene
	for _, s := range scenes() {
		if s.nodes <= o.nodes && (o.long || !s.long) && (s.core || o.rounds >= fewRounds || o.only != "") && only.MatchString(s.name) &&
			(o.skip == "" || !skip.MatchString(s.name)) && (!s.upgrade || o.released != "") {
			list = append(list, s)
		}
	}
	if len(list) == 0 {
		return nil, errors.New("no scene matches the flags")
	}
	return list, nil
}

// scene runs all rounds of a scene. An error aborts the whole run.
func (p *player) scene(ctx context.Context, s scene) error {
	row := p.report.row(s)
	rounds := p.options.rounds
	if s.mixed || s.moves || s.hostile {
		rounds = 1
	}
	for i := range rounds {
		if err := p.need(ctx, s); err != nil {
			return err
		}
		r := &round{cluster: p.cluster, book: p.book, random: p.random, options: p.options}
		t, err := r.play(ctx, s, p.options.load)
		if err == nil && (i == rounds-1 || s.upgrade) {
			err = p.checkJournals(ctx)
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if errors.Is(err, errUnsupportedHost) {
			return err
		}
		row.enter(i+1, r, t, err)
		if err != nil || t.bad(r.quiet(s)) > 0 {
			p.drop(ctx) // the next round gets a fresh cluster
		}
	}
	row.close(p.late())
	if s.moves || s.hostile {
		p.drop(ctx)
	}
	return nil
}

// The method "late" rechecks all messages, because an SMS may be sent after its round has
// ended. It returns the number of SMS that were sent twice or sent despite a refused submit.
func (p *player) late() int {
	if p.cluster == nil {
		return 0
	}
	t := p.book.judge(0, byKey(p.lab.api.entries(p.mark)), nil)
	return t.doubled + t.ghosts
}

// need creates a cluster for a round of s, unless the previous cluster can be reused.
func (p *player) need(ctx context.Context, s scene) error {
	bin := p.options.programs
	policy := p.lab.api.policy(policyText)
	if s.upgrade {
		p.drop(ctx)
		bin.daemon = p.options.released
	}
	if s.hostile {
		p.drop(ctx)
		policy = p.lab.api.policy(hostilePolicy)
	}
	if p.cluster != nil {
		return nil
	}
	if err := os.WriteFile(filepath.Join(p.lab.dir, "policy.yaml"), []byte(policy), 0o600); err != nil {
		return err
	}
	p.clusters++
	c, err := p.lab.newCluster(ctx, bin, fmt.Sprintf("cluster%d", p.clusters), p.options.nodes)
	if err != nil {
		return fmt.Errorf("make a cluster: %w", err)
	}
	p.cluster, p.book, p.mark = c, newBook(&p.numbers), p.lab.api.mark()
	return nil
}

// drop closes the current cluster, if there is one.
func (p *player) drop(ctx context.Context) {
	if p.cluster != nil {
		p.cluster.close(ctx)
		p.cluster = nil
	}
}

// findTools checks for mkfs.ext4, mount and strace, and optionally installs them.
func findTools(ctx context.Context, install bool) error {
	missing := false
	for _, name := range []string{"mkfs.ext4", "mount", "strace"} {
		if _, err := os.Stat(filepath.Join("/usr/sbin", name)); err == nil {
			continue
		}
		if _, err := os.Stat(filepath.Join("/usr/bin", name)); err != nil {
			missing = true
		}
	}
	if !missing {
		return nil
	}
	if !install {
		return errors.New("mkfs.ext4, mount and strace are needed (Debian's e2fsprogs, mount and strace); --install installs them")
	}
	if err := tool(ctx, "apt-get", "update", "-q"); err != nil {
		return err
	}
	return tool(ctx, "apt-get", "install", "-qy", "--no-install-recommends", "e2fsprogs", "mount", "strace")
}
