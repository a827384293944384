package daemontest

import (
	"os"
	"regexp"
	"strings"
)

// callerEnvironment is for the go command, which may need the caller's proxy and configuration.
var callerEnvironment = os.Environ()

// settings matches the names of the environment variables that change what the programs do.
var settings = regexp.MustCompile(`^(ALIBABA_CLOUD_.*|SMPPCTL_.*|SMPP_PASSWORD|SMPPBRIDGE_TEST_.*|(CREDENTIALS|LOGS)_DIRECTORY|` +
	`NOTIFY_SOCKET|DEBUG|(?i:(https?|all|no)_proxy))$`)

// ClearEnvironment removes the caller's settings, so that they cannot change a result. Call it
// before the first test.
func ClearEnvironment() {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); settings.MatchString(name) {
			os.Unsetenv(name)
		}
	}
	os.Setenv("ALIBABA_CLOUD_ECS_METADATA_DISABLED", "true") // The machine may be an ECS instance.
	os.Setenv("SMPPBRIDGE_TEST_NO_LOGIN", "1")               // Most tests use the admin listener without users.
}
