package console

import (
	"strings"
	"testing"
	"unsafe"
)

func TestRecentPostsAreLimited(t *testing.T) {
	var posts recentPosts
	defer posts.forget(func(*post) bool { return true })
	isKept := func(p *post) bool { return posts.find(p.owner, postPrefix+p.token) != nil }
	first, last := &post{}, &post{}
	posts.add(first)
	for range maxPosts - 1 {
		posts.add(&post{})
	}
	posts.add(last)
	if isKept(first) || !isKept(last) {
		t.Errorf("after too many posts, the first is kept: %t, and the last: %t", isKept(first), isKept(last))
	}
	large := &post{form: strings.Repeat("x", maxPostBytes/2+1)}
	posts.add(large)
	posts.add(&post{form: large.form})
	if isKept(large) || posts.bytes != len(large.form) {
		t.Errorf("after two large posts, the first is kept: %t, and %d bytes in all", isKept(large), posts.bytes)
	}
}

func TestPostHoldsNoMoreThanItCounts(t *testing.T) {
	var posts recentPosts
	defer posts.forget(func(*post) bool { return true })
	request := strings.Repeat("x", 1000)
	refusal := &statusError{Text: "no", Body: []byte(request)}
	p := &post{target: request[:1], from: request[:1], form: request[:1], result: changeResult{err: refusal}}
	posts.add(p)
	for _, field := range []string{p.target, p.from, p.form} {
		if unsafe.StringData(field) == unsafe.StringData(request) {
			t.Error("a field of the post keeps its whole request in memory")
		}
	}
	if posts.bytes != 1005 {
		t.Errorf("size = %d, want 1005, which includes the refusal", posts.bytes)
	}
}
