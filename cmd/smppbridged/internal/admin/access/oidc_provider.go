package access

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/configs"
)

var errInvalidToken = errors.New("invalid ID token")

// oauthClient returns the OAuth settings for a request. On first use, it fetches the identity
// provider's metadata and caches it in h.provider.
func (h *OIDCLogin) oauthClient(r *http.Request) (_ *oauth2.Config, err error) {
	cfg, provider := h.config.OIDC, h.provider.Load()
	if provider == nil {
		if provider, err = oidc.NewProvider(r.Context(), cfg.Issuer); err != nil {
			return nil, fmt.Errorf("query http.oidc.issuer: %w", err)
		}
		h.provider.Store(provider)
	}
	scheme := "http://"
	if CallerOf(r.Context()).Encrypted {
		scheme = "https://"
	}
	client := &oauth2.Config{ClientID: cfg.ClientID, Endpoint: provider.Endpoint(), RedirectURL: scheme + r.Host + oidcPath, Scopes: scopes(provider, cfg.Claim)}
	client.ClientSecret, err = nodefiles.OIDCSecret(cfg)
	return client, err
}

// scopes returns the OAuth scopes to request. The second argument names the ID token claim with
// the user's groups. Some identity providers send that claim only if a scope of the same name
// is requested. Other providers refuse unknown scopes. So a scope is requested only if the
// provider lists it as supported.
func scopes(provider *oidc.Provider, claim string) []string {
	metadata := struct {
		Scopes []string `json:"scopes_supported"`
	}{[]string{"profile", "email"}}
	_ = provider.Claims(&metadata) // A list from the provider replaces the defaults above.
	wanted := slices.DeleteFunc(metadata.Scopes, func(s string) bool { return s != "profile" && s != "email" && s != claim })
	return append([]string{oidc.ScopeOpenID}, wanted...)
}

// redeem exchanges the authorization code in r for an ID token, and verifies that token.
func (h *OIDCLogin) redeem(r *http.Request, nonce, verifier string) (claims, error) {
	client, err := h.oauthClient(r)
	if err != nil {
		return nil, err
	}
	token, err := client.Exchange(r.Context(), r.URL.Query().Get("code"), oauth2.VerifierOption(verifier))
	if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); ok { // omit the response body, which might contain the client secret
		return nil, fmt.Errorf("redeem the code: status %d, error %q", refusal.Response.StatusCode, refusal.ErrorCode)
	}
	if err != nil {
		return nil, fmt.Errorf("redeem the code: %w", err)
	}
	raw, _ := token.Extra("id_token").(string)
	id, err := h.provider.Load().Verifier(&oidc.Config{ClientID: client.ClientID}).Verify(r.Context(), raw)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errInvalidToken, err)
	}
	if id.Nonce != nonce || id.Subject == "" {
		return nil, fmt.Errorf("%w: the nonce is wrong or the subject is missing", errInvalidToken)
	}
	var c claims
	if err := id.Claims(&c); err != nil {
		return nil, err
	}
	h.addUserInfo(r, token, c)
	return c, nil
}

// addUserInfo completes the claims if the ID token lacks the groups or a name. A provider may give
// them only at its UserInfo endpoint (OpenID Connect Core 1.0, 5.4). If that fails, the login goes
// on with the ID token alone.
func (h *OIDCLogin) addUserInfo(r *http.Request, token *oauth2.Token, c claims) {
	provider, groups := h.provider.Load(), h.config.OIDC.Claim
	named := c.name() != claims{"sub": c["sub"]}.name()
	hasGroups := c[groups] != nil && !c.isUnverified(groups)
	if named && hasGroups || provider.UserInfoEndpoint() == "" {
		return
	}
	var more claims
	info, err := provider.UserInfo(r.Context(), oauth2.StaticTokenSource(token))
	if err != nil || info.Claims(&more) != nil || c["sub"] != info.Subject {
		// The error can quote the response, which might contain the access token.
		h.log.Warn("OpenID Connect UserInfo ignored: the request failed, or the answer is about another user")
		return
	}
	for key, value := range more { // A refusal logs the names of the other claims.
		affectsName := key == "preferred_username" || key == "email" || key == "email_verified"
		if c[key] == nil && (key == groups || !affectsName) {
			c[key] = value
		}
	}
	// A verification counts only for the address that came with it.
	if groups == "email" && reflect.DeepEqual(c["email"], more["email"]) {
		c["email_verified"] = more["email_verified"]
	}
	if !named {
		c["preferred_username"], c["email"], c["email_verified"] = more["preferred_username"], more["email"], more["email_verified"]
	}
}

// claims is the content of a verified ID token.
type claims map[string]any

// name returns the user's name for the audit log. The prefix "oidc:" prevents confusion with a
// local user.
func (c claims) name() string {
	username, _ := c["preferred_username"].(string)
	email, _ := c["email"].(string)
	subject, _ := c["sub"].(string)
	if c["email_verified"] == false {
		email = ""
	}
	return "oidc:" + cmp.Or(username, email, subject)
}

// role returns the highest role among the user's groups. The ID token can give the groups as a
// list or as a single string.
func (c claims) role(cfg configs.OIDC) (highest adminapi.Role) {
	for _, group := range c.groups(cfg) {
		role, _ := adminapi.ParseRole(cfg.RoleOf(group)) // A group without a configured role gives adminapi.None.
		highest = max(highest, role)
	}
	return highest
}

// accounts returns the accounts of the user's groups that give the role. It returns nil if one of
// these groups is not limited.
func (c claims) accounts(cfg configs.OIDC, role adminapi.Role) (list []string) {
	for _, group := range c.groups(cfg) {
		if cfg.RoleOf(group) != role.String() {
			continue
		}
		accounts := cfg.AccountsOf(group)
		if accounts == nil {
			return nil
		}
		list = append(list, accounts...)
	}
	return sortedSet(list)
}

func (c claims) groups(cfg configs.OIDC) (names []string) {
	if c.isUnverified(cfg.Claim) {
		return nil
	}
	for _, group := range c.values(cfg.Claim) {
		if name, ok := group.(string); ok {
			names = append(names, name)
		}
	}
	return names
}

// isUnverified reports whether a claim is an address that the user may simply have entered. Some
// providers send email_verified as a string.
func (c claims) isUnverified(claim string) bool {
	return claim == "email" && fmt.Sprint(c["email_verified"]) != "true"
}

// values returns a claim as a list.
func (c claims) values(claim string) []any {
	if list, ok := c[claim].([]any); ok {
		return list
	}
	return []any{c[claim]}
}

// keys returns the names of the claims that have a value.
func (c claims) keys() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c)), func(key string) bool { return c[key] == nil })
}
