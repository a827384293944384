// Package upload keeps the texts that an admin has brought from an account's old system.
//
// The texts never enter the Raft log or a backup. The registry has only a record with the account,
// the expiry and the hash of a file. Each node copies the files that have a valid record, and deletes
// all others. So a node that was down learns of a deletion from the log.
//
//	read.go    draws the texts from an export
//	upload.go  the records
//	files.go   the files, and their copies
//	edits.go   an admin's edits of the drafts, also of those for collected texts
package upload

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/state"
	"smppbridge/cluster"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	space        = "uploads"
	subjectTidy  = "uploads-changed"
	tidyEvery    = 2 * time.Second
	askWithin    = 3 * time.Second
	commitWithin = 10 * time.Second
	// settleWithin is how long a file waits for a record whose commit has an unknown outcome.
	settleWithin = time.Hour
)

// ErrNotStored means that the node could not write the file. The earlier upload stays.
var ErrNotStored = errors.New("the upload was not stored")

// Options configures a Service.
type Options struct {
	Dir     string // created on demand
	Node    string
	Cluster *cluster.Node
	Store   *store.Store
	Log     *slog.Logger
}

// A Service keeps one upload for each account.
type Service struct {
	Options
	tidying sync.Mutex // lets only one call of tidy run

	mu        sync.Mutex
	unsettled map[string]time.Time // guarded by mu; until when a file stays without a record, by id
	checked   map[string]uint64    // guarded by mu; the policy version up to which the account existed, by id
}

// A Record describes an upload. Its key is the id, so the late removal of an old record cannot hit
// the account's next upload.
type Record struct {
	Account string    `json:"account"`
	Policy  uint64    `json:"policy"` // the version in force at the upload
	Expires time.Time `json:"expires"`
	At      time.Time `json:"-"`
	id      string
}

// New returns a Service, which answers the other nodes at once.
func New(o Options) *Service {
	s := &Service{Options: o, unsettled: map[string]time.Time{}, checked: map[string]uint64{}}
	o.Cluster.Answer(subjectPiece, s.answer)
	o.Cluster.Answer(subjectTidy, func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
		if err := s.sync(ctx); err != nil {
			return nil, err
		}
		return nil, s.tidy(ctx)
	})
	return s
}

// Put replaces an account's upload.
func (s *Service) Put(ctx context.Context, account string, c Content) error {
	if err := s.sync(ctx); err != nil {
		return err
	}
	policy, now := s.Store.Policy(), s.Cluster.Now()
	if lacks(policy, account) {
		return bridge.ErrNoAccount
	}
	earlier, err := s.recordsOf(account)
	if err != nil {
		return err
	}
	value, err := json.Marshal(Record{Account: account, Policy: policy.Version, Expires: now.AddDate(0, 0, adminapi.UploadDays)})
	if err != nil {
		return err
	}
	file, err := encode(c)
	if err != nil {
		return err
	}
	id := idOf(file)
	s.mu.Lock()
	s.unsettled[id] = now.Add(settleWithin)
	s.mu.Unlock()
	// A crash from here to the commit leaves a file without a record. Run deletes it after the start.
	if err := s.write(id, file); err != nil {
		return fmt.Errorf("%w: %w", ErrNotStored, err)
	}
	defer s.tidyAll(ctx)
	err = s.commit(ctx, earlier, store.PutItem{Space: space, Key: id, Value: value})
	if err == nil || errors.Is(err, store.ErrNotProposed) {
		s.mu.Lock()
		delete(s.unsettled, id)
		s.mu.Unlock()
	}
	return err
}

// Find returns the record of an account's upload, or nil.
func (s *Service) Find(ctx context.Context, account string) (*Record, error) {
	_ = s.sync(ctx) // Without a majority, this node's state is the best answer.
	valid, _, err := s.sortRecords()
	if i := slices.IndexFunc(valid, func(r Record) bool { return r.Account == account }); i >= 0 {
		return &valid[i], nil
	}
	return nil, err
}

// Accounts returns the accounts that have an upload, as far as this node knows. It asks no other node.
func (s *Service) Accounts() ([]string, error) {
	valid, _, err := s.sortRecords()
	accounts := []string{}
	for _, r := range valid {
		accounts = append(accounts, r.Account)
	}
	return accounts, err
}

// Delete ends an account's upload, if it has one.
func (s *Service) Delete(ctx context.Context, account string) error {
	if err := s.sync(ctx); err != nil {
		return err
	}
	records, err := s.recordsOf(account)
	if len(records) == 0 {
		return err
	}
	defer s.tidyAll(ctx)
	return s.commit(ctx, records)
}

// Run makes the node's files agree with the records, until ctx ends.
func (s *Service) Run(ctx context.Context) {
	// An old state would lack the records of new files.
	if s.Cluster.Sync(ctx) != nil {
		return // The node is stopping.
	}
	failing := false
	_ = state.Every(ctx, tidyEvery, nil, func() { // It returns only the error of ctx.
		err := s.tidy(ctx)
		if err != nil && !failing && ctx.Err() == nil {
			s.Log.Warn("uploaded texts not copied or deleted", "err", err)
		}
		failing = err != nil
	})
}

// tidyAll lets the nodes copy and delete files at once. Run makes up for each failure.
func (s *Service) tidyAll(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	var asking sync.WaitGroup
	for _, node := range s.others() {
		asking.Go(func() { _, _ = s.Cluster.Ask(ctx, node, subjectTidy, nil) })
	}
	_ = s.tidy(ctx)
	asking.Wait()
}

func (s *Service) others() (nodes []string) {
	for _, m := range s.Cluster.Members() {
		if m.ID != s.Node {
			nodes = append(nodes, m.ID)
		}
	}
	return nodes
}

func (s *Service) tidy(ctx context.Context) error {
	s.tidying.Lock()
	defer s.tidying.Unlock()
	files, listErr := s.settledFiles() // first, so that the records are at least as new
	valid, ended, err := s.sortRecords()
	if err != nil {
		return err
	}
	err = errors.Join(listErr, s.deleteFiles(files, valid))
	if len(ended) > 0 {
		err = errors.Join(err, s.commit(ctx, ended))
	}
	err = errors.Join(err, s.deleteEdits(ctx), s.expireSampleEdits(ctx))
	for _, r := range valid {
		err = errors.Join(err, s.copyFile(ctx, r.id))
	}
	return err
}

func (s *Service) sync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	return s.Cluster.Sync(ctx)
}

// commit removes and sets records in one command, and waits until this node has applied it.
func (s *Service) commit(ctx context.Context, remove []Record, items ...store.PutItem) error {
	for _, r := range remove {
		items = append(items, store.PutItem{Space: space, Key: r.id})
	}
	ctx, cancel := context.WithTimeout(ctx, commitWithin)
	defer cancel()
	if _, err := s.Cluster.Propose(ctx, &store.Put{Items: items}); err != nil {
		return err
	}
	return s.Cluster.Sync(ctx)
}

// records returns all records, the newest first.
func (s *Service) records() ([]Record, error) {
	stored, err := s.Store.Records(space, "", math.MaxInt)
	slices.SortStableFunc(stored, func(a, b store.Record) int { return cmp.Compare(b.At, a.At) })
	records := make([]Record, len(stored))
	for i, r := range stored {
		records[i] = Record{id: r.Key, At: store.FromMillis(r.At)}
		if err := json.Unmarshal([]byte(r.Value), &records[i]); err != nil {
			return nil, fmt.Errorf("read the record of an upload: %w", err)
		}
	}
	return records, err
}

func (s *Service) recordsOf(account string) ([]Record, error) {
	records, err := s.records()
	return slices.DeleteFunc(records, func(r Record) bool { return r.Account != account }), err
}

// sortRecords separates the uploads that have expired, were replaced, or have lost their account.
func (s *Service) sortRecords() (valid, ended []Record, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	records, err := s.records()
	if len(records) == 0 {
		return nil, nil, err
	}
	latest, now := s.Store.Policy().Version, s.Cluster.Now()
	replaced, checked := map[string]bool{}, map[string]uint64{}
	for _, r := range records {
		if replaced[r.Account] || !now.Before(r.Expires) || s.lostAccount(r, latest) {
			ended = append(ended, r)
		} else {
			valid = append(valid, r)
			checked[r.id] = latest
		}
		replaced[r.Account] = true
	}
	s.checked = checked
	return valid, ended, nil
}

// lostAccount reports whether any policy since the upload lacks its account. The latest policy
// alone would give the texts to a new account with the same name.
func (s *Service) lostAccount(r Record, latest uint64) bool {
	for version := latest; version > max(r.Policy, s.checked[r.id]); version-- {
		if policy, err := s.Store.PolicyVersion(version); err == nil && lacks(policy, r.Account) {
			return true
		}
	}
	return false
}

func lacks(p store.Policy, account string) bool {
	return !slices.ContainsFunc(policytext.Parse(p.Doc).Accounts, func(a configs.Account) bool { return a.SystemID == account })
}
