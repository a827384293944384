package aliyun

import (
	"log/slog"
	"os"
	"strings"

	"smppbridge/configs/i18n"
)

// machineFile holds the machine's product name, as reported by the firmware.
const machineFile = "/sys/class/dmi/id/product_name"

// errNothing means that FromChain found no source of credentials.
var errNothing = i18n.Errorf("credentials chain: found no AccessKey in the environment, OIDC token, profile or ECS instance; configure a source")

// FromChain looks for credentials in the same places as Alibaba Cloud's tools, in this order:
//
//   - an AccessKey in the environment (see [FromEnv]);
//   - an OIDC token that the environment names (see [OIDCRole]);
//   - a profile (see [FromProfile]);
//   - the instance role, if ALIBABA_CLOUD_ECS_METADATA is set or the machine is an ECS
//     instance.
//
// It uses the first source that exists, even if that source currently fails. It never falls
// back to a later source, which could belong to a different account.
func FromChain(log *slog.Logger) (Credentials, error) { return chain(machineFile, log) }

func chain(machine string, log *slog.Logger) (Credentials, error) {
	if os.Getenv(envSecret) != "" {
		return FromEnv()
	}
	if oidcInEnv() {
		return temporary(AssumeRoleWithOIDC(OIDCRole{}, log))
	}
	path, given := profilePath()
	_, err := os.Stat(path)
	switch {
	case path != "" && (given || err == nil):
		return FromProfile(path, "", log)
	case isTrue(os.Getenv(envMetadataOff)):
		return nil, errNothing
	case os.Getenv(envInstanceRole) != "" || isECS(machine):
		return temporary(FromInstance(InstanceRole{Name: os.Getenv(envInstanceRole)}, log))
	}
	return nil, errNothing
}

// temporary converts t to the Credentials interface. On an error, it returns a nil interface
// instead of an interface that holds a nil pointer.
func temporary(t *Temporary, err error) (Credentials, error) {
	if err != nil {
		return nil, err
	}
	return t, nil
}

// isECS reports whether the given file identifies this machine as an Alibaba Cloud ECS
// instance. It avoids the metadata service, because a request to that service hangs outside
// ECS.
func isECS(file string) bool {
	text, err := os.ReadFile(file)
	return err == nil && strings.TrimSpace(string(text)) == "Alibaba Cloud ECS"
}
