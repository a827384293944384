// Package notify tells a chat group when a serious problem starts, grows and ends. It posts to a group
// robot of DingTalk, WeCom or Feishu.
//
// Only the leader posts. The replicated state records which problems the group knows, so a new
// leader goes on where the old one stopped. A post can be repeated if its answer is lost.
//
//	notify.go      decides what to post
//	backlog.go     decides what to post when a backlog ends
//	empty_start.go posts that a node has started without data
//	daily.go       makes the daily post, from any member
//	daily_text.go  collects its figures
//	daily_silent.go finds the accounts that have stopped sending
//	robot.go       sends a text to a robot
package notify

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/alerts"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	// A round makes at most one post. The robots allow 20 posts a minute.
	defaultEvery = 10 * time.Second
	// These constants count rounds.
	retryAfter     = 6   // after a failed post
	recoveredAfter = 2   // a recovered problem has ended
	absentAfter    = 6   // a problem that is no longer listed has ended
	settledAfter   = 18  // a new leader has had the time to see the problems again
	shrunkAfter    = 360 // a problem is smaller than its last post said, so that new growth is posted

	maxText     = 2048 // WeCom's limit, in bytes
	maxSentence = 800  // in bytes
	maxChanges  = 200  // in one post
	maxKnown    = 100_000

	// In this space of the registry, each problem that the group knows has its sentence.
	space = "notified"
	// Backlogs are stored in this space instead.
	backlogSpace = "notified-backlogs"
	// In this one, each problem has its extent, unless that is 0.
	extentSpace = "notified-extent"
	// This record exists while the last post of any member has failed. A new leader then goes on
	// warning, and tries the robot until it works.
	failureSpace, failureKey = "notify-failure", "robot"
)

// Cluster commits commands. *cluster.Node implements it.
type Cluster interface {
	Propose(context.Context, store.Command) (store.Result, error)
}

// Options configures a Notifier.
type Options struct {
	Config   configs.Notify
	Robot    func() (nodefiles.Robot, error) // called for each post, so a new URL needs no restart
	Node     string
	Cluster  Cluster
	Store    *store.Store
	Problems func(context.Context) (adminapi.Problems, error)
	Log      *slog.Logger
	Metrics  prometheus.Registerer
	Every    time.Duration // length of a round (default: 10 s)
	Dial     Dial
	// Now is the corrected clock that signs the posts (default: time.Now). DingTalk and Feishu
	// refuse a timestamp that is off by over an hour.
	Now func() time.Time
}

// A Notifier posts the changes of the serious problems.
type Notifier struct {
	opts    Options
	words   *wording.Language
	failing prometheus.Gauge
	post    func(ctx context.Context, text string) error
}

// New returns a Notifier.
func New(o Options) *Notifier {
	return &Notifier{
		opts: o, words: languageOf(o.Config),
		post: func(ctx context.Context, text string) error { return post(ctx, o, text) },
		failing: promauto.With(o.Metrics).NewGauge(prometheus.GaugeOpts{
			Name: "smppbridge_notify_failing", Help: "1 if the last post to the chat group failed."}),
	}
}

func languageOf(cfg configs.Notify) *wording.Language {
	return wording.Languages()[cmp.Or(cfg.Language, "zh")]
}

// heading begins each post. Its first word can serve as the robot's keyword.
func heading(words *wording.Language, node string) string {
	return "smppbridge · " + words.Text("frame.node", node)
}

// Test posts a test from any node. It uses only o.Config, o.Robot, o.Node, o.Dial and o.Now.
func Test(ctx context.Context, o Options) error {
	words := languageOf(o.Config)
	return post(ctx, o, heading(words, o.Node)+"\n\n"+words.Text("notify.test"))
}

// A term holds what one leader knows about the group.
type term struct {
	*Notifier
	known   map[string]*told // the problems whose start was posted
	unsaved map[string]bool  // the keys whose entry in known has changed since the last save
	rounds  int

	failed        bool // whether the last post failed
	failedUnsaved bool // whether the registry says otherwise
	retryAt       int  // no post is made before this round

	creationPosted bool // whether this term has posted that the cluster is new
}

func (n *Notifier) newTerm() term {
	t := term{Notifier: n, unsaved: map[string]bool{}, failed: n.failureIsStored()}
	if t.failed {
		n.failing.Set(1)
	}
	return t
}

func (n *Notifier) failureIsStored() bool {
	_, stored := n.opts.Store.Record(failureSpace, failureKey)
	return stored
}

// failureItem stores whether the last post has failed.
func failureItem(failed bool) store.PutItem {
	item := store.PutItem{Space: failureSpace, Key: failureKey}
	if failed {
		item.Value = []byte(notPosted)
	}
	return item
}

// A told value holds what the group has read about a problem, and what has happened since.
type told struct {
	sentence string
	extent   int

	absent, smaller int       // for how many rounds the problem has not been listed, or has had a lower extent
	recovered       time.Time // zero without a proof
}

// Lead posts until ctx ends. Only the leader calls it.
func (n *Notifier) Lead(ctx context.Context) error {
	if n.opts.Config.URLFile == "" {
		<-ctx.Done()
		return nil
	}
	defer n.failing.Set(0)
	t := n.newTerm()
	for {
		if !state.Sleep(ctx, cmp.Or(n.opts.Every, defaultEvery)) {
			return nil
		}
		if err := cmp.Or(t.round(ctx), t.save(ctx)); err != nil && ctx.Err() == nil {
			n.opts.Log.WarnContext(ctx, "cannot notify the chat group", "err", err)
		}
	}
}

func (t *term) round(ctx context.Context) error {
	if t.known == nil {
		known, err := t.load()
		if err != nil {
			return err
		}
		t.known = known
	}
	list, err := t.opts.Problems(ctx)
	if err != nil {
		return err
	}
	t.rounds++
	changes := append(t.started(list), t.ended(list)...)
	changes = changes[:min(len(changes), maxChanges)]
	creation := t.creation()
	hasNoNews := !t.failed && len(changes) == 0 && creation == ""
	if hasNoNews || t.rounds < t.retryAt {
		return nil
	}
	err = t.post(ctx, t.text(creation, changes))
	t.failed = err != nil
	t.failedUnsaved = t.failed != t.failureIsStored()
	if t.failed {
		t.retryAt = t.rounds + retryAfter
		t.failing.Set(1)
		return err
	}
	t.failing.Set(0)
	t.creationPosted = t.creationPosted || creation != ""
	for _, c := range changes {
		t.note(c)
	}
	return nil
}

// load returns the problems that earlier leaders have posted.
func (t *term) load() (map[string]*told, error) {
	known := map[string]*told{}
	for _, name := range []string{space, backlogSpace} {
		records, err := t.opts.Store.Records(name, "", maxKnown)
		if err != nil {
			return nil, err
		}
		for _, r := range records {
			stored, _ := t.opts.Store.Record(extentSpace, r.Key)
			extent, _ := strconv.Atoi(string(stored.Value))
			known[r.Key] = &told{sentence: string(r.Value), extent: extent}
		}
	}
	return known, nil
}

// note records a change that needs no further post.
func (t *term) note(c change) {
	t.known[c.key], t.unsaved[c.key] = c.told, true
	if c.told == nil {
		delete(t.known, c.key)
	}
}

// A change is the start, the growth or the end of a problem.
type change struct {
	key  string
	told *told  // nil for an end
	text string // for the group
}

// keyOf returns a problem's key in the registry: its kind, its object, the alert's name, and any variant.
func keyOf(p adminapi.Problem) string {
	return strings.TrimSuffix(p.Kind+"/"+p.Object+"/"+p.Name+variantMark+p.Variant, variantMark)
}

const variantMark = "#"

// objectOf returns the part of a key before the alert's name.
func objectOf(key string) string { return key[:strings.LastIndexByte(key, '/')+1] }

// alertOf returns the alert and the variant of a key.
func alertOf(key string) (_ *alerts.Alert, variant string) {
	name, variant, _ := strings.Cut(strings.TrimPrefix(key, objectOf(key)), variantMark)
	return alerts.Of(name), variant
}

// spaceOf returns the space that has the sentence of a key.
func spaceOf(key string) string {
	if alert, _ := alertOf(key); alert.Remainder != "" {
		return backlogSpace
	}
	return space
}

// started returns the problems that are new, or larger than the group knows.
func (t *term) started(list adminapi.Problems) (changes []change) {
	for _, p := range list.Problems {
		if p.Severity != adminapi.SeveritySerious || p.Pending {
			continue
		}
		key := keyOf(p)
		words := "notify.started"
		if known := t.known[key]; known != nil && known.extent != belowLimit {
			if p.Extent <= known.extent {
				t.watchShrinking(key, p.Extent)
				continue
			}
			words = "notify.grown"
		}
		sentence, next := p.In(t.words.Code)
		if provider.IsMainlandMobile(p.Object) { // an account can be named after a phone number
			sentence = provider.MaskNumbersIn(sentence)
			next = provider.MaskNumbersIn(next)
		}
		sentence = strings.ToValidUTF8(sentence[:min(len(sentence), maxSentence)], "")
		text := t.words.Text(words, sentence, wording.MinuteOnDay(p.Since, list.At), next)
		changes = append(changes, change{key, &told{sentence: sentence, extent: p.Extent}, text})
	}
	return changes
}

// watchShrinking lowers the known extent of a problem that has stayed below it. The delay keeps a
// problem that wavers from being posted again and again.
func (t *term) watchShrinking(key string, extent int) {
	known := t.known[key]
	if known.smaller++; extent == known.extent {
		known.smaller = 0
	}
	if known.smaller >= shrunkAfter {
		t.note(change{key: key, told: &told{sentence: known.sentence, extent: extent}})
	}
}

// ended returns the all-clears. It forgets a problem that has only lapsed, so that a recurrence is
// posted.
func (t *term) ended(list adminapi.Problems) (changes []change) {
	// A problem can be missing from the list because its node is silent, or because a worse
	// problem of the same object hides it.
	listed, symptoms := map[string]bool{}, map[string]bool{}
	for _, node := range list.Unanswered {
		listed[keyOf(adminapi.Problem{Kind: adminapi.KindNode, Object: node})] = true
	}
	for _, p := range list.Problems {
		if p.Severity != adminapi.SeveritySerious {
			continue
		}
		key := keyOf(p)
		listed[key] = true
		if mayHideOthers(p) {
			listed[objectOf(key)] = true
		}
		symptoms[alerts.Of(p.Name).Symptom] = true
	}
	for _, p := range list.Recovered {
		if known := t.known[keyOf(p)]; known != nil {
			known.recovered = p.RecoveredAt
		}
	}
	for _, key := range slices.Sorted(maps.Keys(t.known)) {
		known := t.known[key]
		alert, variant := alertOf(key)
		if listed[key] {
			known.recovered = time.Time{}
		}
		proven := !known.recovered.IsZero()
		mayBeHidden := symptoms[alert.Name] || listed[objectOf(key)] && !proven
		if listed[key] || mayBeHidden {
			known.absent = 0
			continue
		}
		known.absent++
		isBacklog := alert.Remainder != "" && variant == ""
		ended := change{key: key, text: t.words.Text("notify.ended", known.sentence)}
		switch {
		case isBacklog:
			if t.endBacklog(key, alert, list) {
				changes = append(changes, ended)
			}
		case proven && known.absent >= recoveredAfter:
			changes = append(changes, change{key: key, text: t.words.Text("notify.recovered", known.sentence, wording.MinuteOnDay(known.recovered, list.At))})
		case known.absent < absentAfter || t.rounds < settledAfter:
		case alert.Lasts():
			t.note(change{key: key})
		default:
			changes = append(changes, ended)
		}
	}
	return changes
}

// mayHideOthers reports whether a serious problem can keep other problems of its object off the list.
// Most problems of a node cannot, and some of them last for months.
func mayHideOthers(p adminapi.Problem) bool {
	stopsNode := p.Kind == adminapi.KindNode && alerts.Of(p.Name).Prometheus.Cause != ""
	return stopsNode || p.Kind == adminapi.KindRoute
}

// text returns the post for the changes.
func (t *term) text(creation string, changes []change) string {
	text := heading(t.words, t.opts.Node)
	if t.failed {
		text += "\n\n" + t.words.Text("notify.again")
	}
	if creation != "" {
		text += "\n\n" + creation
	}
	for i, c := range changes {
		more := "\n\n" + t.words.Text("notify.more", len(changes)-i)
		if len(text)+len("\n\n")+len(c.text)+len(more) > maxText {
			return text + more
		}
		text += "\n\n" + c.text
	}
	return text
}

func (t *term) save(ctx context.Context) error {
	put := &store.Put{}
	_, creationIsPending := t.opts.Store.Record(createdSpace, createdKey)
	creationUnsaved := t.creationPosted && creationIsPending
	isSaved := len(t.unsaved) == 0 && !t.failedUnsaved && !creationUnsaved
	if isSaved {
		return nil
	}
	if t.failedUnsaved {
		put.Items = append(put.Items, failureItem(t.failed))
	}
	if creationUnsaved {
		put.Items = append(put.Items, store.PutItem{Space: createdSpace, Key: createdKey})
	}
	for key := range t.unsaved {
		sentence := store.PutItem{Space: spaceOf(key), Key: key}
		extent := store.PutItem{Space: extentSpace, Key: key}
		if known := t.known[key]; known != nil {
			sentence.Value = []byte(known.sentence)
			if known.extent != 0 {
				extent.Value = []byte(strconv.Itoa(known.extent))
			}
		}
		put.Items = append(put.Items, sentence, extent)
	}
	ctx, cancel := context.WithTimeout(ctx, defaultEvery)
	defer cancel()
	if _, err := t.opts.Cluster.Propose(ctx, put); err != nil {
		return fmt.Errorf("record the posted problems: %w", err)
	}
	clear(t.unsaved)
	t.failedUnsaved = false
	return nil
}
