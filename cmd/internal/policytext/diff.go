package policytext

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"smppbridge/configs"
)

// passwordHash matches a password hash anywhere in a document, even in a comment.
var passwordHash = regexp.MustCompile(`\$argon2[A-Za-z0-9+/$=,]*`)

// DiffWithheld is shown instead of a diff that could reveal a password hash.
const DiffWithheld = "The difference is not shown, because a password_hash is written with escapes or on several lines.\n"

// Diff returns a unified diff of two policy documents. It replaces each distinct password hash
// with a placeholder such as "(hidden hash 1)". The diff therefore shows that a password has
// changed, but does not reveal the hash. Webhook URLs are hidden in the same way.
func Diff(oldText, nextText string, old, next *configs.Policy) string {
	if !hashesArePlain(oldText, old) || !hashesArePlain(nextText, next) {
		return DiffWithheld
	}
	if !webhooksArePlain(oldText, old) || !webhooksArePlain(nextText, next) {
		return strings.Replace(DiffWithheld, "password_hash", "webhook", 1)
	}
	urls := webhookHider(slices.Concat(old.Accounts, next.Accounts))
	numbers := make(map[string]int)
	hide := func(text string) string {
		return passwordHash.ReplaceAllStringFunc(urls.Replace(text), func(hash string) string {
			if numbers[hash] == 0 {
				numbers[hash] = len(numbers) + 1
			}
			return fmt.Sprintf("(hidden hash %d)", numbers[hash])
		})
	}
	return Patch(hide(oldText), hide(nextText))
}

// Patch is like Diff, but hides nothing.
func Patch(oldText, nextText string) string {
	unified := diff.Diff("old", []byte(oldText), "new", []byte(nextText))
	return strings.TrimPrefix(string(unified), "diff old new\n")
}

// webhookHider replaces each distinct webhook URL with a number, because a URL can contain a secret.
func webhookHider(accounts []configs.Account) *strings.Replacer {
	var urls, pairs []string
	for i := range accounts {
		if url := accounts[i].Webhook; url != "" {
			urls = append(urls, url)
		}
	}
	slices.Sort(urls)
	for i, url := range slices.Backward(slices.Compact(urls)) { // The reverse order puts each URL before its prefixes.
		pairs = append(pairs, url, fmt.Sprintf("(hidden URL %d)", i+1))
	}
	return strings.NewReplacer(pairs...)
}

// webhooksArePlain reports whether each account's webhook URL appears literally in the text.
// Diff can hide only such URLs.
func webhooksArePlain(text string, p *configs.Policy) bool {
	return !slices.ContainsFunc(p.Accounts, func(a configs.Account) bool { return !strings.Contains(text, a.Webhook) })
}

// hashesArePlain reports whether each account's password hashes appear literally in the text.
// Diff cannot find and hide a hash that is written with YAML escapes or line breaks.
func hashesArePlain(text string, p *configs.Policy) bool {
	found := map[string]bool{"": true}
	for _, hash := range passwordHash.FindAllString(text, -1) {
		found[hash] = true
	}
	return !slices.ContainsFunc(p.Accounts, func(a configs.Account) bool { return !found[a.PasswordHash] || !found[a.OldPasswordHash] })
}
