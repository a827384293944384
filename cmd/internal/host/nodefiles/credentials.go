package nodefiles

import (
	"fmt"
	"log/slog"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/tencent"
	"smppbridge/bridge/provider/upstream"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// Credentials opens the configured sources of Alibaba Cloud AccessKeys. A source can depend on
// another source through its Base field. The base is then opened first. Every Base must exist
// in cfg, and the dependencies must not form a cycle.
func Credentials(cfg map[string]configs.Credential, log *slog.Logger) (map[string]aliyun.Credentials, error) {
	m := make(map[string]aliyun.Credentials, len(cfg))
	var open func(name string) error
	open = func(name string) error {
		c := cfg[name]
		if m[name] != nil {
			return nil
		}
		if c.Base != "" {
			if err := open(c.Base); err != nil {
				return err
			}
		}
		cred, err := openCredential(c, m[c.Base], log.With("credentials", name))
		if err != nil {
			return fmt.Errorf("credentials.%s: %w", name, err)
		}
		m[name] = cred
		return nil
	}
	for name, c := range cfg {
		if !c.Suits(configs.KindDysmsapi) { // the entry is for a provider other than Alibaba Cloud
			continue
		}
		if err := open(name); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// openCredential opens one source. The base argument holds the credentials that c.Base refers
// to.
func openCredential(c configs.Credential, base aliyun.Credentials, log *slog.Logger) (aliyun.Credentials, error) {
	role := aliyun.Role{
		ARN: c.RoleARN, SessionName: c.SessionName, Duration: c.RoleDuration.Std(), ExternalID: c.ExternalID, Endpoint: c.STSEndpoint,
	}
	switch c.Source {
	case "env":
		return aliyun.FromEnv()
	case "file":
		creds, err := aliyun.FromFile(c.File)
		if err != nil {
			return nil, i18n.Errorf("file %s: %w", c.File, err)
		}
		return creds, nil
	case "profile":
		return aliyun.FromProfile(c.File, c.Profile, log)
	case "instance":
		return orNil(aliyun.FromInstance(aliyun.InstanceRole{Name: c.RoleName}, log))
	case "assume_role":
		return orNil(aliyun.AssumeRole(base, role, log))
	case "oidc":
		return orNil(aliyun.AssumeRoleWithOIDC(aliyun.OIDCRole{Role: role, Provider: c.ProviderARN, TokenFile: c.File}, log))
	}
	return aliyun.FromChain(log)
}

// orNil avoids returning a nil pointer in a non-nil interface.
func orNil(t *aliyun.Temporary, err error) (aliyun.Credentials, error) {
	if err != nil {
		return nil, err
	}
	return t, nil
}

// Logins opens the credentials for SMPP routes.
func Logins(cfg map[string]configs.Credential) (map[string]*upstream.Credentials, error) {
	m := make(map[string]*upstream.Credentials)
	for name, c := range cfg {
		if c.Source != configs.SourceSMPP {
			continue
		}
		login, err := upstream.FromFile(c.File, c.CAFile)
		if err != nil {
			return nil, fmt.Errorf("credentials.%s: %w", name, err)
		}
		m[name] = login
	}
	return m, nil
}

// TencentKeys opens the credentials for Tencent routes.
func TencentKeys(cfg map[string]configs.Credential) (map[string]*tencent.KeyFile, error) {
	m := make(map[string]*tencent.KeyFile)
	for name, c := range cfg {
		if c.Source != configs.SourceTencent {
			continue
		}
		file, err := tencent.OpenKeyFile(c.File)
		if err != nil {
			return nil, i18n.Errorf("credentials.%s: file %s: %w", name, c.File, err)
		}
		m[name] = file
	}
	return m, nil
}

// CallbackSecret returns the secret part of the callback URLs. Providers post delivery reports
// to these URLs. The result is "" if the node has no callback listener.
func CallbackSecret(c configs.Callback) (string, error) {
	secret, err := c.ReadSecret()
	if err != nil {
		return "", fmt.Errorf("callback.secret_file: %w", err)
	}
	return secret, nil
}
