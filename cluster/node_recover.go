package cluster

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/raftlog"
	"smppbridge/store"
)

// ErrNothingToRecover means that the node has no data, or that the node can start without a
// recovery. Recover and PlanRecovery wrap this error.
var ErrNothingToRecover = phrasef("nothing to recover")

// A RecoverReport says what Recover has found and done.
type RecoverReport struct {
	NodeID string // the only member of the recovered cluster

	Backup    bool     // there is a state file but no Raft log
	ClusterID string   // empty for a cluster that never got an id
	Members   []string // members of the old cluster
	Applied   uint64   // last index in the state file
	LogLast   uint64   // last index in the log, or 0 for an empty log
	// LastTerm is the term of the last entry. To find the node with the newest data, compare
	// terms before indexes.
	LastTerm uint64
	Replayed int   // number of log entries that were missing from the state file
	Clock    int64 // time of the last entry applied, Unix ms

	Index, Term uint64        // log position at which the recovered cluster begins
	Epoch       uint64        // counter that each recovery increments
	Lineage     store.Lineage // random id of this recovery (not set by PlanRecovery)
	// Leap says how many message numbers are skipped. The lost nodes may have used these
	// numbers.
	Leap      uint64
	Uncertain uint64 // number of messages that may or may not have been sent
}

// PlanRecovery reports what Recover would do. It normally changes no data. However, like Start,
// it repairs a Raft log that a crash has damaged.
func PlanRecovery(cfg Config, st *store.Store) (RecoverReport, error) {
	return newRecovery(cfg, st).run(func(*recovery) error { return nil })
}

// Recover turns the data of one node into a new single-node cluster. Use it when the majority
// is permanently lost, or to restore a backup (a state file and an empty Dir). The node must be
// stopped. The store st stays open.
//
// The new cluster gets a new identity (see RecoverReport.Epoch and Lineage). So it refuses all
// other nodes of the old cluster, even if they were recovered too. Delete their data and join
// them again.
//
// Recover applies all entries of the node's log, because the lost majority may have committed
// any of them. The lost nodes may also have sent some of the stored messages. So Recover marks
// these messages as uncertain, and they are checked before they are sent again.
//
// After a crash, call Recover again. If the first call had finished, Recover returns
// ErrNothingToRecover, and the node can be started.
func Recover(cfg Config, st *store.Store) (RecoverReport, error) {
	return newRecovery(cfg, st).run((*recovery).carryOut)
}

// A recovery is a Recover in progress.
type recovery struct {
	cfg Config
	nodeData
	report RecoverReport
}

func newRecovery(cfg Config, st *store.Store) *recovery {
	return &recovery{cfg: cfg.withDefaults(), nodeData: nodeData{store: st}}
}

// run locks the directory, opens the log, examines the data, and then calls the given function.
func (r *recovery) run(do func(*recovery) error) (rep RecoverReport, err error) {
	if err := r.cfg.validate(r.store); err != nil {
		return rep, fmt.Errorf("cluster configuration: %w", err)
	}
	lock, err := lockDir(r.cfg.Dir)
	if err != nil {
		return rep, fmt.Errorf("recover: %w", err)
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if r.wal, err = raftlog.Open(r.cfg.logOptions(raftlog.NewFault(nil))); err != nil {
		return rep, fmt.Errorf("recover: %w", err)
	}
	defer func() { err = errors.Join(err, r.wal.Close()) }()
	for _, f := range []func() error{r.look, r.check, func() error { return do(r) }} {
		if err := f(); err != nil {
			return r.report, fmt.Errorf("recover: %w", err)
		}
	}
	return r.report, nil
}

// look examines the log and the state file, and fills in the report.
func (r *recovery) look() (err error) {
	if r.state, err = readState(r.wal, r.store.Applied); err != nil {
		return err
	}
	s := &r.state
	r.report.Backup = s.term == 0 && s.last == 0
	if s.applied == 0 && s.last == 0 {
		return phrasef("%w: the state file and the log are both empty; to restore a backup, add --backup and --replace", ErrNothingToRecover)
	}
	if !r.report.Backup {
		if *s, err = checkState(r.wal, r.store.Applied, r.cfg.Log); err != nil {
			return err
		}
	}
	rep := &r.report
	rep.ClusterID, rep.Applied, rep.LogLast = r.store.ClusterID(), s.applied, s.last
	rep.Index = max(s.applied, s.last) + 1
	rep.Term = max(s.term, s.appliedTerm) + 1 // a new term distinguishes new entries from the old cluster's entries
	rep.Epoch = r.store.Epoch() + 1
	rep.LastTerm = s.appliedTerm
	if err := r.eachEntry(func(e *raft.Log) error { rep.Replayed++; rep.LastTerm = e.Term; return nil }); err != nil {
		return err
	}
	rep.Clock = r.store.Clock()
	rep.Leap = leap(r.cfg.Now().Sub(store.FromMillis(rep.Clock)))
	if r.cfg.PreferStoredID && !rep.Backup {
		if r.cfg.NodeID, err = r.nodeID(r.cfg); err != nil {
			return err
		}
	}
	_, servers, err := r.lastConfiguration()
	rep.NodeID, rep.Members = r.cfg.NodeID, serverIDs(servers)
	return err
}

// decodeConfiguration is like raft.DecodeConfiguration, but returns an error instead of
// panicking.
func decodeConfiguration(encoded []byte) (conf raft.Configuration, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("raft's configuration: %v", p)
		}
	}()
	return raft.DecodeConfiguration(encoded), nil
}

// check returns an error if this node is not a member of the stored cluster. It also returns an
// error if this node is the only member, because such a node can simply be started. A sole
// member may be recovered only if Config.Restored marks its data as an old copy.
func (r *recovery) check() error {
	if r.report.Backup {
		return nil
	}
	member := false
	for _, id := range r.report.Members {
		member = member || id == r.cfg.NodeID
	}
	switch {
	case !member:
		return phrasef("the data belong to a cluster with the members %q, and %s is not among them: is node_id right?",
			r.report.Members, r.cfg.NodeID)
	case len(r.report.Members) == 1 && !r.cfg.Restored:
		return phrasef("%w: the cluster has no other node than %s, in epoch %d: start it, or use --restored if the data are an old copy",
			ErrNothingToRecover, r.cfg.NodeID, r.store.Epoch())
	}
	return nil
}

// carryOut performs the recovery. The switch to the new cluster is a single transaction in
// beginEpoch. A crash before that transaction leaves the node in the old cluster, possibly with
// a higher term. A crash after the transaction can leave the old log, which the next start
// empties.
func (r *recovery) carryOut() error {
	if err := r.replay(); err != nil {
		return err
	}
	r.cfg.step(stepReplayed)
	if err := r.wal.SetUint64([]byte(currentTermKey), r.report.Term); err != nil {
		return err
	}
	// Set only Owner. The other fields of the stored guardRecord describe the old cluster and
	// must be dropped.
	record, err := json.Marshal(guardRecord{Owner: r.cfg.NodeID})
	if err != nil {
		return err
	}
	if err := r.wal.Set([]byte(guardKey), record); err != nil {
		return err
	}
	r.cfg.step(stepTerm)
	if err := r.beginEpoch(); err != nil {
		return err
	}
	r.cfg.step(stepEpoch)
	if err := r.wal.Empty(); err != nil {
		return fmt.Errorf("empty raft log: %w", err)
	}
	r.cfg.step(stepEmptied)
	return nil
}

// replay applies the log entries that are missing from the state file.
func (r *recovery) replay() error {
	var batch []store.Entry
	apply := func() error {
		_, err := r.store.Apply(batch)
		if errors.Is(err, store.ErrDiverged) {
			err = phrasef("%w; recover another surviving node or a backup; if there is neither, "+
				"use a copy of this node's state file, without its log, as the backup", err)
		}
		batch = batch[:0]
		return err
	}
	err := r.eachEntry(func(l *raft.Log) error {
		e := store.Entry{Index: l.Index, Term: l.Term}
		switch l.Type {
		case raft.LogCommand:
			e.Command = l.Data
			// A Verify command fails if this node's state has diverged. Apply the earlier
			// entries first, so that such a failure does not undo them.
			if _, cmd, _ := store.Decode(l.Data); isVerify(cmd) {
				if err := apply(); err != nil {
					return err
				}
			}
		case raft.LogConfiguration:
			e.Configuration = l.Data
		case raft.LogNoop, raft.LogBarrier:
			return nil
		default:
			return fmt.Errorf("raft log entry %d: unknown type %d", l.Index, l.Type)
		}
		if batch = append(batch, e); len(batch) < maxAppendEntries {
			return nil
		}
		return apply()
	})
	if err == nil && len(batch) > 0 {
		err = apply()
	}
	return err
}

func isVerify(cmd store.Command) bool {
	_, is := cmd.(*store.Verify)
	return is
}

// beginEpoch applies the store.Recover command. The same transaction makes this node the only
// member. The command is not written to the Raft log, so joining nodes get its effects from a
// snapshot.
func (r *recovery) beginEpoch() error {
	now := r.cfg.Now()
	rep := &r.report
	at := max(now.UnixMilli(), r.store.Clock())
	cmd := &store.Recover{Leap: rep.Leap, DueAt: at + r.cfg.ResolveDelay.Milliseconds(), Lineage: newLineage()}
	var entries []store.Entry
	// The command needs a higher cluster version. Raising the version is safe, because no other
	// member remains.
	if need := max(store.Since(cmd), store.MinVersion); need > r.store.ClusterVersion() {
		raise := store.Encode(r.store.Clock(), &store.Raise{Version: need})
		entries = append(entries, store.Entry{Index: rep.Index, Term: rep.Term, Command: raise})
		rep.Index++
	}
	if r.cfg.OnRecover != nil {
		entries = append(entries, store.Entry{Index: rep.Index, Term: rep.Term, Command: store.Encode(r.store.Clock(), r.cfg.OnRecover)})
		rep.Index++
	}
	conf := raft.Configuration{Servers: []raft.Server{{
		Suffrage: raft.Voter, ID: raft.ServerID(r.cfg.NodeID), Address: raft.ServerAddress(r.cfg.Addr),
	}}}
	entries = append(entries, store.Entry{
		Index: rep.Index, Term: rep.Term, Command: store.Encode(at, cmd), Configuration: raft.EncodeConfiguration(conf),
	})
	if _, err := r.store.Apply(entries); err != nil {
		return err
	}
	f := r.store.Figures()
	rep.Epoch, rep.Uncertain, rep.Clock = r.store.Epoch(), f.Messages[store.StateUncertain], f.Clock
	rep.Lineage = r.store.Lineage()
	return nil
}

// newLineage returns a random value that distinguishes a new or recovered cluster from all
// other clusters.
func newLineage() (l store.Lineage) {
	_, _ = rand.Read(l[:]) // rand.Read never returns an error
	return l
}

// A recovery skips message numbers that the lost nodes may have used. It skips leapPerMilli
// numbers for each millisecond since the state file's last entry. That is far more than a
// cluster can use.
//
// At most maxLeap numbers are skipped, which is a day's traffic at 3,000 messages a second. Some
// clients keep a message_id in a signed 32-bit integer, which has room for seven such leaps.
const (
	leapPerMilli = 100
	minLeap      = 1 << 24
	maxLeap      = 1 << 28
)

func leap(age time.Duration) uint64 {
	return uint64(min(max(age.Milliseconds()*leapPerMilli, minLeap), maxLeap))
}
