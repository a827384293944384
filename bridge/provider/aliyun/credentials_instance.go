package aliyun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"regexp"
	"strings"
	"time"

	"smppbridge/configs/i18n"
)

const (
	metadataEndpoint = "http://100.100.100.200"
	metadataRoles    = "/latest/meta-data/ram/security-credentials/"
	// metadataTokenLife is the lifetime, in seconds, of the token that authorizes requests to
	// the metadata service. Each fetch of credentials gets a new token.
	metadataTokenLife = "60"
	// metadataTokenTimeout is the timeout of the token request. The response has a low IP hop
	// limit, so it may never reach a container. A short timeout leaves time to fetch the
	// credentials without a token.
	metadataTokenTimeout = time.Second

	envMetadataOff  = "ALIBABA_CLOUD_ECS_METADATA_DISABLED"
	envMetadataV1No = "ALIBABA_CLOUD_IMDSV1_DISABLED"
	envInstanceRole = "ALIBABA_CLOUD_ECS_METADATA"
)

// An InstanceRole is the role that is attached to an Alibaba Cloud virtual machine (ECS
// instance).
type InstanceRole struct {
	Name     string // default: the name that the metadata service reports
	Endpoint string // overrides the metadata service's URL in tests
}

// roleShape matches a role name of Alibaba Cloud's Resource Access Management (RAM).
var roleShape = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)

// FromInstance returns credentials for the instance's role. They are fetched from the metadata
// service after Temporary.Run is called.
//
// Each fetch first requests a token ("security hardening mode"). If that request fails, the
// fetch continues without a token. ALIBABA_CLOUD_IMDSV1_DISABLED=true disables this fallback.
func FromInstance(role InstanceRole, log *slog.Logger) (*Temporary, error) {
	if role.Name != "" && !roleShape.MatchString(role.Name) {
		return nil, i18n.Errorf("instance: invalid RAM role name")
	}
	if isTrue(os.Getenv(envMetadataOff)) {
		return nil, i18n.Errorf("instance: the environment variable %s disables the metadata service", envMetadataOff)
	}
	if role.Endpoint == "" {
		role.Endpoint = metadataEndpoint
	}
	// The metadata service is local to the host, so never use a proxy.
	i := &instance{
		role: role, tokenOnly: isTrue(os.Getenv(envMetadataV1No)), tokenTimeout: metadataTokenTimeout, client: newServiceClient(nil, nil),
	}
	return newTemporary(i, log), nil
}

func isTrue(s string) bool { return strings.EqualFold(s, "true") }

// instance fetches the credentials of an instance's role.
type instance struct {
	role         InstanceRole
	tokenOnly    bool
	tokenTimeout time.Duration
	client       *http.Client
}

// fetch implements fetcher. HTTP 404 means that the instance does not have the role.
func (i *instance) fetch(ctx context.Context) (session, error) {
	token, tokenErr := i.token(ctx)
	if tokenErr != nil && i.tokenOnly {
		return session{}, fmt.Errorf("metadata token: %w", tokenErr)
	}
	got, err := i.keys(ctx, token)
	if refused := new(refusal); errors.As(err, &refused) && refused.status == http.StatusNotFound {
		err = errors.New("the instance has no such role")
	}
	switch {
	case err != nil && tokenErr != nil:
		return session{}, fmt.Errorf("instance role: %w (and no token: %w)", err, tokenErr)
	case err != nil:
		return session{}, fmt.Errorf("instance role: %w", err)
	}
	return got, nil
}

// token requests a session token from the metadata service.
func (i *instance) token(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, i.tokenTimeout)
	defer cancel()
	token, err := i.request(ctx, http.MethodPut, "/latest/api/token", "X-aliyun-ecs-metadata-token-ttl-seconds", metadataTokenLife)
	if err == nil && (token == "" || !printable(token)) {
		return "", errors.New("the answer is not a valid token")
	}
	return token, err
}

// keys fetches the role's credentials. If no role name is configured, it looks up the name
// first. The token may be empty.
func (i *instance) keys(ctx context.Context, token string) (session, error) {
	get := func(role string) (string, error) {
		return i.request(ctx, http.MethodGet, metadataRoles+role, "X-aliyun-ecs-metadata-token", token)
	}
	name := i.role.Name
	if name == "" {
		names, err := get("")
		if err != nil {
			return session{}, err
		}
		name, _, _ = strings.Cut(names, "\n")
		if !roleShape.MatchString(name) {
			return session{}, errors.New("the instance has no role")
		}
	}
	text, err := get(name)
	if err != nil {
		return session{}, err
	}
	var answer struct {
		keysAnswer
		Code string
	}
	if json.Unmarshal([]byte(text), &answer) != nil || answer.Code != "Success" {
		return session{}, errNoSession
	}
	return answer.session()
}

// request sends a request to the metadata service and returns the response body. A header with
// an empty value is not sent.
func (i *instance) request(ctx context.Context, method, path, header, value string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, method, i.role.Endpoint+path, nil)
	if err != nil {
		return "", errors.New("the endpoint is not a valid URL")
	}
	if value != "" {
		request.Header.Set(header, value)
	}
	body, err := exchange(i.client, request)
	return strings.TrimSpace(string(body)), err
}
