package lookup

import (
	"sort"
	"time"

	"smppbridge/bridge/state/policycache"
	"smppbridge/cmd/smppbridged/internal/admin/audit"
	"smppbridge/configs"
	"smppbridge/store"
)

// maxCachedPolicies is the maximum number of policy versions in a Cache.
const maxCachedPolicies = 64

// A Cache keeps the audit entries and policy settings that [Messages.Explain] has read from one
// store. It is safe for concurrent use.
type Cache struct {
	store    *store.Store
	audit    audit.History
	policies *policycache.Cache[policyExcerpt]
}

// A policyExcerpt has the settings that explain a delay.
type policyExcerpt struct {
	hours           map[string]configs.Hours // by class
	formerTemplates []configs.FormerTemplate
}

// NewCache returns an empty Cache for a store.
func NewCache(s *store.Store) *Cache {
	return &Cache{store: s, policies: policycache.New(s, maxCachedPolicies, extractExcerpt)}
}

// hoursAt returns the daily sending hours of a traffic class. It uses the policy that was in
// force at the given time. If that policy is not available, the result is the whole day.
func (c *Cache) hoursAt(class string, at time.Time) configs.Hours {
	excerpt, _ := c.policies.Get(versionAt(c.store, at))
	return excerpt.hours[class]
}

// sameTemplate reports whether two codes are equal, or linked by the current former_templates.
func (c *Cache) sameTemplate(a, b string) bool {
	excerpt, _ := c.policies.Get(c.store.Policy().Version) // After an error, no codes are linked.
	p := configs.Policy{FormerTemplates: excerpt.formerTemplates}
	return p.CurrentTemplate(a) == p.CurrentTemplate(b)
}

// versionAt returns the policy version that was in force at the given time. It may be deleted, or 0.
func versionAt(s *store.Store, at time.Time) uint64 {
	current := s.Policy()
	if current.At <= at.UnixMilli() {
		return current.Version
	}
	version := sort.Search(int(current.Version), func(v int) bool {
		next, err := s.PolicyVersion(uint64(v) + 1)
		return err == nil && next.At > at.UnixMilli()
	})
	return uint64(version)
}

func extractExcerpt(_ uint64, doc *configs.Policy) policyExcerpt {
	hours := map[string]configs.Hours{}
	for name, class := range doc.Classes {
		hours[name], _ = configs.ParseHours(class.Hours) // The parser has checked the value.
	}
	return policyExcerpt{hours: hours, formerTemplates: doc.FormerTemplates}
}
