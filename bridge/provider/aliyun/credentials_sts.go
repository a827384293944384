package aliyun

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"smppbridge/bridge/provider/httpcall"
	"smppbridge/configs/credfile"
	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
)

const (
	stsVersion = "2015-04-01"
	// DefaultSTS is the global endpoint of the Security Token Service (STS). There are also
	// regional endpoints (sts.cn-hangzhou.aliyuncs.com) and VPC endpoints
	// (sts-vpc.cn-hangzhou.aliyuncs.com).
	DefaultSTS = "sts.aliyuncs.com"
	// DefaultRoleSession is the default session name. Alibaba Cloud's audit log (ActionTrail)
	// lists the role's calls under this name.
	DefaultRoleSession = "smppbridge"

	defaultRoleFor = time.Hour

	envRoleARN     = "ALIBABA_CLOUD_ROLE_ARN"
	envRoleSession = "ALIBABA_CLOUD_ROLE_SESSION_NAME"
	envOIDC        = "ALIBABA_CLOUD_OIDC_PROVIDER_ARN"
	envOIDCToken   = "ALIBABA_CLOUD_OIDC_TOKEN_FILE"
)

// A Role is a role in Alibaba Cloud's access management (RAM). STS issues temporary credentials
// for the role.
type Role struct {
	ARN         string // acs:ram::ACCOUNT:role/NAME
	SessionName string // defaults to DefaultRoleSession
	// Duration is the lifetime of the credentials, in whole seconds. It must not exceed the
	// role's limit. The default is one hour.
	Duration   time.Duration
	ExternalID string // required for AssumeRole by some trust policies
	Endpoint   string // host[:port] or a loopback http:// URL (default DefaultSTS)
}

// An OIDCRole is a Role that trusts the tokens of an OpenID Connect identity provider. ARN,
// Provider and TokenFile default to the environment variables ALIBABA_CLOUD_ROLE_ARN,
// ALIBABA_CLOUD_OIDC_PROVIDER_ARN and ALIBABA_CLOUD_OIDC_TOKEN_FILE. Alibaba Cloud's Kubernetes
// service (ACK) sets these variables if its RRSA feature is enabled.
type OIDCRole struct {
	Role
	Provider string // the provider's ARN: acs:ram::ACCOUNT:oidc-provider/NAME
	// TokenFile holds the OIDC token. Tokens expire, so the file is read before each STS
	// request.
	TokenFile string
}

// AssumeRole uses the base credentials to get temporary credentials for a role. Nothing is
// fetched until Temporary.Run is called. If base is itself a *Temporary, the caller must call
// Run on base as well.
func AssumeRole(base Credentials, role Role, log *slog.Logger) (*Temporary, error) {
	if base == nil {
		return nil, i18n.Errorf("assume role: no base credentials")
	}
	s, err := newSTS(role)
	if err != nil {
		return nil, i18n.Errorf("assume role: %w", err)
	}
	t := newTemporary(&assumeRole{s, base}, log)
	s.now = t.serviceTime
	return t, nil
}

// AssumeRoleWithOIDC exchanges an identity provider's token for a role's credentials. It needs
// no AccessKey. Nothing is fetched until Temporary.Run is called.
func AssumeRoleWithOIDC(role OIDCRole, log *slog.Logger) (*Temporary, error) {
	role.ARN = cmp.Or(role.ARN, os.Getenv(envRoleARN))
	role.SessionName = cmp.Or(role.SessionName, os.Getenv(envRoleSession))
	role.Provider = cmp.Or(role.Provider, os.Getenv(envOIDC))
	role.TokenFile = cmp.Or(role.TokenFile, os.Getenv(envOIDCToken))
	s, err := newSTS(role.Role)
	switch {
	case err != nil:
		return nil, fmt.Errorf("oidc: %w", err)
	case !arnShape.MatchString(role.Provider):
		return nil, i18n.Errorf("oidc: the provider must be an ARN like acs:ram::1234567890123456:oidc-provider/name")
	case role.TokenFile == "":
		return nil, i18n.Errorf("oidc: no token file")
	}
	t := newTemporary(&oidc{s, role.Provider, role.TokenFile}, log)
	s.now = t.serviceTime
	return t, nil
}

// oidcInEnv reports whether all environment variables for AssumeRoleWithOIDC are set.
func oidcInEnv() bool {
	return os.Getenv(envRoleARN) != "" && os.Getenv(envOIDC) != "" && os.Getenv(envOIDCToken) != ""
}

var (
	arnShape     = regexp.MustCompile(`^acs:ram::[0-9]{1,32}:[A-Za-z0-9._/@-]{1,256}$`)
	sessionShape = regexp.MustCompile(`^[A-Za-z0-9.@_-]{2,64}$`)
)

// sts is an STS client for one role.
type sts struct {
	role   Role
	url    *url.URL
	client *http.Client
	now    func() time.Time // the clock of the Temporary that uses this client
}

// newSTS checks role and fills in defaults.
func newSTS(role Role) (*sts, error) {
	role.SessionName = cmp.Or(role.SessionName, DefaultRoleSession)
	role.Duration = cmp.Or(role.Duration, defaultRoleFor)
	target, err := stsURL(role.Endpoint)
	switch {
	case err != nil:
		return nil, err
	case !arnShape.MatchString(role.ARN):
		return nil, i18n.Errorf("the role must be an ARN like acs:ram::1234567890123456:role/name")
	case !sessionShape.MatchString(role.SessionName):
		return nil, i18n.Errorf("the session name must have 2 to 64 letters, digits and .@_-")
	case role.Duration < 15*time.Minute || role.Duration > 12*time.Hour:
		return nil, i18n.Errorf("the duration must be 15 minutes to 12 hours")
	case !printable(role.ExternalID):
		return nil, i18n.Errorf("the external id must be printable ASCII without spaces")
	}
	proxy, err := httpcall.ProxyFor(target)
	if err != nil {
		return nil, err
	}
	return &sts{role: role, url: target, client: newServiceClient(proxy, nil)}, nil
}

// stsURL returns the URL of an endpoint. It allows plain HTTP only on loopback, because the
// traffic contains keys and tokens.
func stsURL(endpoint string) (*url.URL, error) {
	endpoint = cmp.Or(endpoint, DefaultSTS)
	scheme := "https"
	if rest, plain := strings.CutPrefix(endpoint, "http://"); plain {
		scheme, endpoint = "http", rest
	}
	u, err := url.Parse(scheme + "://" + endpoint + "/")
	if err != nil || u.Host != endpoint || u.Hostname() == "" {
		return nil, i18n.Errorf("the endpoint of STS must be host or host:port")
	}
	if ip := net.ParseIP(u.Hostname()); scheme == "http" && (ip == nil || !ip.IsLoopback()) {
		return nil, i18n.Errorf("the STS endpoint may use http:// on a loopback address only")
	}
	return u, nil
}

// parameters returns the parameters that AssumeRole and AssumeRoleWithOIDC share.
func (s *sts) parameters() map[string]string {
	return map[string]string{
		"RoleArn":         s.role.ARN,
		"RoleSessionName": s.role.SessionName,
		"DurationSeconds": strconv.Itoa(int(s.role.Duration / time.Second)),
	}
}

// do sends a request to STS and returns the credentials from the response.
func (s *sts) do(request *http.Request) (session, error) {
	body, err := exchange(s.client, request)
	if err != nil {
		return session{}, err
	}
	var answer struct{ Credentials keysAnswer }
	if json.Unmarshal(body, &answer) != nil {
		return session{}, errNoSession
	}
	return answer.Credentials.session()
}

// assumeRole fetches credentials with the STS action AssumeRole.
type assumeRole struct {
	*sts
	base Credentials
}

// fetch implements fetcher.
func (a *assumeRole) fetch(ctx context.Context) (session, error) {
	keys, err := a.base.Keys()
	if err == nil && keys.reveal == nil {
		err = errKeys
	}
	if err != nil {
		return session{}, fmt.Errorf("AssumeRole: base credentials: %w", err)
	}
	params := a.parameters()
	if a.role.ExternalID != "" {
		params["ExternalId"] = a.role.ExternalID
	}
	signed, err := untyped(stsVersion, "AssumeRole", params).sign(a.url, keys, a.now())
	if err != nil {
		return session{}, fmt.Errorf("AssumeRole: %w", err)
	}
	got, err := a.do(signed.WithContext(ctx))
	if err == nil {
		return got, nil
	}
	if refused := new(refusal); errors.As(err, &refused) && refreshes(refused.code) {
		if source, ok := a.base.(interface{ Refresh() }); ok {
			source.Refresh()
		}
	}
	return session{}, fmt.Errorf("AssumeRole: %w", err)
}

// oidc fetches credentials with the STS action AssumeRoleWithOIDC. Its requests are unsigned.
type oidc struct {
	*sts
	provider  string
	tokenFile string
}

// fetch implements fetcher.
func (o *oidc) fetch(ctx context.Context) (session, error) {
	token, err := readToken(o.tokenFile)
	if err != nil {
		return session{}, fmt.Errorf("AssumeRoleWithOIDC: token file: %w", err)
	}
	target := *o.url
	target.RawQuery = url.Values{
		"Action": {"AssumeRoleWithOIDC"}, "Version": {stsVersion}, "Format": {"JSON"},
		"Timestamp": {o.now().UTC().Format(time.RFC3339)}, "SignatureNonce": {rand.Text()},
	}.Encode()
	// The OIDC token goes in the body, because proxies log URLs.
	form := url.Values{"OIDCProviderArn": {o.provider}, "OIDCToken": {token}}
	for name, value := range o.parameters() {
		form.Set(name, value)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, target.String(), strings.NewReader(form.Encode()))
	if err != nil {
		return session{}, errors.New("AssumeRoleWithOIDC: the endpoint is not a valid URL")
	}
	request.Header.Set("Accept", "application/json")
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	got, err := o.do(request)
	if err != nil {
		return session{}, fmt.Errorf("AssumeRoleWithOIDC: %w", err)
	}
	return got, nil
}

// readToken reads the current OIDC token from a file. It does not check the file's permissions
// or type, because Kubernetes chooses them.
func readToken(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", credfile.WithoutPath(err)
	}
	defer file.Close()
	text, err := credfile.ReadAll(file, maxKeyFile)
	if err != nil {
		return "", err
	}
	if textfile.LacksBOM(string(text)) {
		return "", textfile.ErrNoBOM
	}
	token := strings.TrimSpace(credfile.Folded(string(text)))
	if len(token) < 4 || len(token) > 20000 || !printable(token) {
		return "", errors.New("not a token of 4 to 20,000 characters")
	}
	return token, nil
}
