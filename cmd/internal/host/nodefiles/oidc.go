package nodefiles

import (
	"fmt"
	"strings"

	"smppbridge/configs"
	"smppbridge/configs/credfile"
	"smppbridge/configs/i18n"
)

const maxOIDCSecretFile = 4096 // maximum file size in bytes

// OIDCSecret reads the client secret for OpenID Connect. It returns "" if no secret is in use.
func OIDCSecret(c configs.OIDC) (string, error) {
	if c.Issuer == "" || c.ClientSecretFile == "" {
		return "", nil
	}
	content, err := credfile.ReadPrivate(c.ClientSecretFile, maxOIDCSecretFile)
	if err != nil {
		return "", fmt.Errorf("http.oidc.client_secret_file: %w", err)
	}
	secret := credfile.Unquote(strings.TrimSpace(credfile.Folded(content)))
	if secret == "" {
		return "", i18n.Errorf("http.oidc.client_secret_file: %s is empty", c.ClientSecretFile)
	}
	return secret, nil
}
