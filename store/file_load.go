package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"

	bolt "go.etcd.io/bbolt"

	"smppbridge/store/internal/sharedlock"
)

// A loadedState holds an open database file and the in-memory state that was rebuilt from the
// file.
type loadedState struct {
	file    *file
	machine *machine
	view    view
}

// load opens a state file that has passed inspect, and rebuilds the in-memory state from it.
//
// When bbolt opens a file for writing, it checks every page. That takes seconds for a large
// file. So load builds the in-memory state at the same time, from a second, read-only handle.
func (s *Store) load(path string) (*loadedState, error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	reader, err := guardOpen(func() (*bolt.DB, error) { return sharedlock.OpenReader(f, s.boltOptions()) })
	if err != nil {
		return nil, err
	}
	l := newLoadedState()
	var stateErr, attemptsErr error
	var tasks sync.WaitGroup
	// rebuild and loadAttempts fill different fields of l.
	tasks.Go(func() { stateErr = guard(func() error { return reader.View(l.rebuild) }) })
	tasks.Go(func() { attemptsErr = guard(func() error { return reader.View(l.loadAttempts) }) })
	db, err := guardOpen(func() (*bolt.DB, error) { return sharedlock.OpenWriter(f, s.boltOptions()) })
	tasks.Wait()
	readErr := errors.Join(stateErr, attemptsErr, reader.Close())
	if err != nil {
		return nil, err
	}
	if readErr != nil {
		return nil, errors.Join(readErr, db.Close())
	}
	pages, err := os.Open(path)
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	l.file = &file{db: db, pages: pages, pageSize: db.Info().PageSize}
	return l, nil
}

func newLoadedState() *loadedState {
	return &loadedState{
		machine: &machine{
			meters: map[string]*meter{}, nodes: map[string]uint64{},
			binds: map[string][]Bind{}, sessions: map[sessionKey]string{},
			heard: map[digest]heardMessage{}, days: map[dayKey]*dayCount{},
		},
		view: view{
			nodes: map[string]uint64{}, binds: map[string][]Bind{}, outbox: map[string]int{}, incoming: map[string]int{},
			orphans: map[string][]uint64{}, registry: registry{},
		},
	}
}

func (l *loadedState) rebuild(tx *bolt.Tx) error {
	h, err := readHeader(tx)
	if err != nil {
		return err
	}
	l.machine.cluster, l.machine.meta = h.cluster, h.meta
	l.view.cluster, l.view.meta, l.view.configuration = h.cluster, h.meta, h.configuration
	steps := []struct {
		bucket bucketID
		each   func(tx *bolt.Tx, k, v []byte) error
	}{
		{bktMeters, l.loadMeter},
		{bktNodes, l.loadNode},
		{bktBinds, l.loadBind},
		{bktOrphans, l.loadOrphan},
		{bktHeard, l.loadHeard},
		{bktRegistry, l.loadRecord},
		{bktDays, l.loadDay},
	}
	for _, step := range steps {
		if err := scan(step.bucket.find(tx), step.bucket, func(k, v []byte) error { return step.each(tx, k, v) }); err != nil {
			return err
		}
	}
	if l.machine.phones, err = loadCharges(bktSends.find(tx)); err != nil {
		return err
	}
	if l.machine.recent, err = loadDigests(bktRecent.find(tx)); err != nil {
		return err
	}
	if err := errors.Join(l.loadDue(tx), l.loadOutboxes(tx)); err != nil {
		return err
	}
	for account, binds := range l.machine.binds {
		l.view.setBinds(account, binds)
	}
	if l.view.meta.policy > 0 {
		v := l.view.meta.policy
		l.view.policy, err = decodePolicy(v, bktPolicy.find(tx).Get(key8(v)))
	}
	return err
}

func (l *loadedState) loadMeter(_ *bolt.Tx, k, v []byte) error {
	m, err := decodeMeter(string(k), v)
	if err == nil {
		l.machine.meters[m.key] = m
	}
	return err
}

func (l *loadedState) loadNode(_ *bolt.Tx, k, v []byte) error {
	d := decode(k)
	node := d.string(maxString)
	if err := d.end(); err != nil || len(v) != 8 {
		return fmt.Errorf("node: %w", errCodec)
	}
	incarnation := binary.BigEndian.Uint64(v)
	l.machine.nodes[node], l.view.nodes[node] = incarnation, incarnation
	return nil
}

func (l *loadedState) loadBind(_ *bolt.Tx, _, v []byte) error {
	bind, err := decodeBind(v)
	if err == nil {
		l.machine.addBind(bind)
	}
	return err
}

func (l *loadedState) loadOutboxes(tx *bolt.Tx) error {
	var account string // reused for consecutive entries, to save allocations
	return scan(bktOutbox.find(tx), bktOutbox, func(k, v []byte) error {
		d := decoder{b: k}
		if name := d.octets(maxString); string(name) != account {
			account = string(name)
		}
		d.take(8)
		l.view.outbox[account]++
		if incomingEntry(v) {
			l.view.incoming[account]++
		}
		return d.end()
	})
}

func (l *loadedState) loadHeard(_ *bolt.Tx, k, v []byte) error {
	var dig digest
	if len(k) != 16 || len(v) != len(dig) {
		return fmt.Errorf("entry: %w", errCodec)
	}
	copy(dig[:], v)
	l.machine.heard[dig] = heardMessage{until: int64(binary.BigEndian.Uint64(k)), seq: binary.BigEndian.Uint64(k[8:])}
	return nil
}

func (l *loadedState) loadRecord(_ *bolt.Tx, k, v []byte) error {
	r, err := decodeRecord(k, v)
	if err == nil {
		l.view.registry.change(&r)
	}
	return err
}

func (l *loadedState) loadOrphan(_ *bolt.Tx, k, v []byte) error {
	r, _, err := decodeOrphan(v)
	if err == nil {
		l.view.changeOrphan(orphanChange{bizID: strings.Clone(r.BizID), id: binary.BigEndian.Uint64(k)})
	}
	return err
}
