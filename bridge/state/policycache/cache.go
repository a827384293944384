// Package policycache keeps excerpts of the policy versions in the store, because parsing a
// document is slow. Each user of a [Cache] chooses what to keep of a version.
package policycache

import (
	"fmt"
	"maps"
	"math"
	"sync"

	"smppbridge/configs"
	"smppbridge/store"
)

// NoLimit is the limit of a Cache whose user bounds it with [Cache.ForgetBefore].
const NoLimit = math.MaxInt

// A Cache holds an excerpt of type T for each version. It is safe for concurrent use, but must not
// be used inside a read of its store.
type Cache[T any] struct {
	store   *store.Store
	limit   int
	extract func(version uint64, doc *configs.Policy) T

	loadMu  sync.Mutex // held while a version is read and parsed, which does not delay a hit
	mu      sync.RWMutex
	entries map[uint64]entry[T] // by version; guarded by mu
}

type entry[T any] struct {
	excerpt T
	err     error // of the parser, which would fail again
}

// New returns a Cache that holds at most limit versions. When it is full, it starts again empty.
func New[T any](s *store.Store, limit int, extract func(version uint64, doc *configs.Policy) T) *Cache[T] {
	return &Cache[T]{store: s, limit: limit, extract: extract, entries: map[uint64]entry[T]{}}
}

// Get returns the excerpt of a version, or the zero T and an error. The error wraps store.ErrNotFound
// if the version is deleted or not yet applied. An error of the store is never cached.
func (c *Cache[T]) Get(version uint64) (T, error) {
	e, ok := c.find(version)
	if !ok {
		e = c.load(version)
	}
	return e.excerpt, e.err
}

func (c *Cache[T]) find(version uint64) (entry[T], bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	e, ok := c.entries[version]
	return e, ok
}

func (c *Cache[T]) load(version uint64) entry[T] {
	c.loadMu.Lock()
	defer c.loadMu.Unlock()
	if e, ok := c.find(version); ok { // Another caller has loaded it meanwhile.
		return e
	}
	stored, err := c.store.PolicyVersion(version)
	if err != nil {
		return entry[T]{err: err}
	}
	doc, err := configs.ParseStoredPolicy(fmt.Sprintf("policy version %d", version), stored.Doc)
	e := entry[T]{err: err}
	if err == nil {
		e.excerpt = c.extract(version, doc)
	}
	c.keep(version, e)
	return e
}

// Add keeps the excerpt of a version that the caller has already parsed.
func (c *Cache[T]) Add(version uint64, doc *configs.Policy) {
	c.keep(version, entry[T]{excerpt: c.extract(version, doc)})
}

func (c *Cache[T]) keep(version uint64, e entry[T]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.entries) >= c.limit {
		clear(c.entries)
	}
	c.entries[version] = e
}

// ForgetBefore drops the versions below first. Get reads them again if they are needed.
func (c *Cache[T]) ForgetBefore(first uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.entries, func(version uint64, _ entry[T]) bool { return version < first })
}
