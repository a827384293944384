package console

import (
	"strings"
	"testing"
)

func TestRecentPostsAreLimited(t *testing.T) {
	var posts recentPosts
	defer posts.forget(func(*post) bool { return true })
	isKept := func(p *post) bool { return posts.find("li", p.token) != nil }
	first, last := &post{user: "li"}, &post{user: "li"}
	posts.add(first)
	for range maxPosts - 1 {
		posts.add(&post{})
	}
	posts.add(last)
	if isKept(first) || !isKept(last) {
		t.Errorf("after too many posts, the first is kept: %t, and the last: %t", isKept(first), isKept(last))
	}
	large := &post{user: "li", form: strings.Repeat("x", maxPostBytes/2+1)}
	posts.add(large)
	posts.add(&post{form: large.form})
	if isKept(large) || posts.bytes != len(large.form) {
		t.Errorf("after two large posts, the first is kept: %t, and %d bytes in all", isKept(large), posts.bytes)
	}
}
