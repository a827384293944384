package aliyun

import (
	"cmp"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"smppbridge/configs/credfile"
	"smppbridge/configs/i18n"
)

const (
	envProfileFile = "ALIBABA_CLOUD_CREDENTIALS_FILE"
	envProfile     = "ALIBABA_CLOUD_PROFILE"
	defaultProfile = "default"
)

// profilePath returns the path of the credentials file. The result "given" is true if the path
// comes from $ALIBABA_CLOUD_CREDENTIALS_FILE.
func profilePath() (path string, given bool) {
	if path := os.Getenv(envProfileFile); path != "" {
		return path, true
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", false
	}
	return filepath.Join(home, ".alibabacloud", "credentials"), false
}

// FromProfile returns the credentials of a profile. A profile is a section of the INI file that
// Alibaba Cloud's SDKs use. The default path is $ALIBABA_CLOUD_CREDENTIALS_FILE or
// ~/.alibabacloud/credentials. The default name is $ALIBABA_CLOUD_PROFILE or "default".
//
// The supported types are access_key, sts, ecs_ram_role, ram_role_arn and oidc_role_arn. The
// AccessKey is reloaded when the file changes. Other settings are read only once. The file
// needs the same restricted permissions as for [FromFile].
func FromProfile(path, name string, log *slog.Logger) (Credentials, error) {
	if path == "" {
		path, _ = profilePath()
	}
	name = cmp.Or(name, os.Getenv(envProfile), defaultProfile)
	text, err := credfile.ReadPrivate(path, maxKeyFile)
	if err != nil {
		return nil, i18n.Errorf("credentials profile: %w", err)
	}
	c, err := openProfile(path, name, profile(text, name), log)
	if err != nil {
		return nil, i18n.Errorf("credentials profile [%s]: %w", name, err)
	}
	return c, nil
}

// openProfile returns the credentials for the parsed profile p. The file path and the profile
// name are needed to reload the AccessKey later.
func openProfile(path, name string, p map[string]string, log *slog.Logger) (Credentials, error) {
	role := Role{ARN: p["role_arn"], SessionName: p["role_session_name"], ExternalID: p["external_id"], Endpoint: p["sts_endpoint"]}
	if seconds := p["duration_seconds"]; seconds != "" {
		n, err := strconv.ParseUint(seconds, 10, 20)
		if err != nil {
			return nil, i18n.Errorf("duration_seconds is not a number of seconds")
		}
		role.Duration = time.Duration(n) * time.Second
	}
	switch p["type"] {
	case "access_key", "sts":
		return newKeyFile(path, profileKeys(name))
	case "ecs_ram_role":
		return temporary(FromInstance(InstanceRole{Name: p["role_name"]}, log))
	case "ram_role_arn":
		base, err := newKeyFile(path, profileKeys(name))
		if err != nil {
			return nil, err
		}
		return temporary(AssumeRole(base, role, log))
	case "oidc_role_arn":
		return temporary(AssumeRoleWithOIDC(OIDCRole{role, p["oidc_provider_arn"], p["oidc_token_file_path"]}, log))
	}
	return nil, i18n.Errorf("type must be access_key, sts, ecs_ram_role, ram_role_arn or oidc_role_arn")
}

// profileKeys returns a parser for the AccessKey of the named profile.
func profileKeys(name string) func(string) (Keys, error) {
	return func(text string) (Keys, error) {
		p := profile(text, name)
		return newKeys(p["access_key_id"], p["access_key_secret"], p["security_token"])
	}
}

// profile returns the keys and values of one section of an INI file.
func profile(text, section string) map[string]string {
	values := map[string]string{}
	inside := false
	for _, line := range credfile.Lines(credfile.Folded(text)) {
		if name, ok := line.Section(); ok {
			inside = name == section
		} else if inside {
			values[line.Name] = credfile.Value(line.Raw)
		}
	}
	return values
}
