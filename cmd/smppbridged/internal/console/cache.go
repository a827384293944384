package console

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

const (
	maxCachedQueries = 512
	maxCachedBytes   = 32 << 20
)

type queryKey struct {
	role       adminapi.Role
	accounts   string // of a limited user
	language   string
	path, body string
	maxAge     time.Duration
}

// cacheKey returns the key under which users with the same rights and language share a result.
func (r *request) cacheKey(path, body string, maxAge time.Duration) queryKey {
	return queryKey{r.caller.Role, fmt.Sprintf("%q", r.caller.Accounts), r.words.Code, path, body, maxAge}
}

type cachedQuery struct {
	at time.Time
	// result runs the query only once. Concurrent callers wait for the same result.
	result func() (any, error)
	size   int // bytes in the query and its result (guarded by queryCache.mu)
}

// A queryCache holds results of admin API queries. Console users with the same role and the same
// accounts share the results. Errors are not cached.
type queryCache struct {
	slowAt atomic.Int64 // when a count last took longer than slowCount, in Unix ns

	mu      sync.Mutex
	queries map[queryKey]*cachedQuery // guarded by mu
}

func (c *queryCache) get(key queryKey, now time.Time, load func() ([]byte, error)) ([]byte, error) {
	return cached(c, key, now, load, func(result []byte) int { return len(result) })
}

// cached is like get, for a result of any type. Callers share the result, and must not modify it.
func cached[T any](c *queryCache, key queryKey, now time.Time, load func() (T, error), size func(T) int) (result T, err error) {
	c.mu.Lock()
	q := c.queries[key]
	if q == nil || now.Sub(q.at).Abs() >= key.maxAge {
		c.makeRoom(now)
		q = &cachedQuery{at: now, result: sync.OnceValues(func() (any, error) { return load() })}
		c.queries[key] = q
	}
	c.mu.Unlock()

	failed := true // remains true if the query panics
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		q.size = len(key.path) + len(key.body) + size(result)
		if failed && c.queries[key] == q {
			delete(c.queries, key)
		}
	}()
	loaded, err := q.result()
	failed = err != nil
	return loaded.(T), err
}

// makeRoom removes expired results. If the cache is still full, it removes all results.
func (c *queryCache) makeRoom(now time.Time) {
	size := 0
	for key, q := range c.queries {
		if now.Sub(q.at) >= key.maxAge {
			delete(c.queries, key)
		} else {
			size += q.size
		}
	}
	if c.queries == nil || len(c.queries) >= maxCachedQueries || size >= maxCachedBytes {
		c.queries = map[queryKey]*cachedQuery{}
	}
}

func (c *queryCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.queries = nil
}
