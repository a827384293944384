package lookup

import (
	"sort"
	"sync"
	"time"

	"smppbridge/cmd/smppbridged/internal/audit"
	"smppbridge/configs"
	"smppbridge/store"
)

// maxCachedPolicies is the maximum number of policy versions in a Cache.
const maxCachedPolicies = 64

// A Cache keeps the audit entries and policy settings that [Messages.Explain] has read from one
// store. The zero value is ready for use. It is safe for concurrent use.
type Cache struct {
	audit audit.History

	mu       sync.Mutex
	policies map[uint64]*policyExcerpt // by version (guarded by mu)
}

// A policyExcerpt has the settings that explain a delay.
type policyExcerpt struct {
	hours           map[string]configs.Hours // by class
	formerTemplates []configs.FormerTemplate
}

// hoursAt returns the daily sending hours of a traffic class. It uses the policy that was in
// force at the given time. If that policy is not available, the result is the whole day.
func (c *Cache) hoursAt(s *store.Store, class string, at time.Time) configs.Hours {
	return c.excerptOf(policyAt(s, at)).hours[class]
}

// sameTemplate reports whether two codes are equal, or linked by the current former_templates.
func (c *Cache) sameTemplate(s *store.Store, a, b string) bool {
	p := configs.Policy{FormerTemplates: c.excerptOf(s.Policy()).formerTemplates}
	return p.CurrentTemplate(a) == p.CurrentTemplate(b)
}

func (c *Cache) excerptOf(stored store.Policy) *policyExcerpt {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.policies[stored.Version] == nil {
		if c.policies == nil || len(c.policies) >= maxCachedPolicies {
			c.policies = map[uint64]*policyExcerpt{}
		}
		c.policies[stored.Version] = newPolicyExcerpt(stored.Doc)
	}
	return c.policies[stored.Version]
}

// policyAt returns the policy that was in force at the given time. It returns the zero Policy
// if that version is not stored.
func policyAt(s *store.Store, at time.Time) store.Policy {
	current := s.Policy()
	if current.At <= at.UnixMilli() {
		return current
	}
	version := sort.Search(int(current.Version), func(v int) bool {
		next, err := s.PolicyVersion(uint64(v) + 1)
		return err == nil && next.At > at.UnixMilli()
	})
	p, _ := s.PolicyVersion(uint64(version))
	return p
}

func newPolicyExcerpt(doc []byte) *policyExcerpt {
	p, err := configs.ParseStoredPolicy("policy", doc)
	if err != nil {
		return &policyExcerpt{}
	}
	hours := map[string]configs.Hours{}
	for name, class := range p.Classes {
		hours[name], _ = configs.ParseHours(class.Hours) // ParseStoredPolicy has checked the value.
	}
	return &policyExcerpt{hours: hours, formerTemplates: p.FormerTemplates}
}
