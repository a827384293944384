package httpcall

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
)

// ProxyFor returns the proxy that the environment variables select for target, or nil. An
// invalid proxy URL is an error. Ignoring such a URL would let requests bypass the operator's
// proxy.
func ProxyFor(target *url.URL) (*url.URL, error) {
	for _, name := range []string{"HTTP_PROXY", "http_proxy", "HTTPS_PROXY", "https_proxy"} {
		value := os.Getenv(name)
		if value == "" {
			continue
		}
		if !strings.Contains(value, "://") {
			value = "http://" + value
		}
		u, err := url.Parse(value)
		if err != nil || u.Hostname() == "" || (u.Scheme != "http" && u.Scheme != "https" && u.Scheme != "socks5") {
			// The error omits the URL, which may contain a password.
			return nil, fmt.Errorf("environment %s is not a proxy URL (http, https or socks5)", name)
		}
	}
	proxy, err := http.ProxyFromEnvironment(&http.Request{URL: target})
	if err != nil {
		return nil, errors.New("the environment's proxy settings cannot be used")
	}
	return proxy, nil
}
