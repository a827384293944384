// Package setuptest follows the manual's ways to a cluster and into a container, with the built
// programs. Each machine is a network namespace, so the tests need root. "make setup-test" runs
// them, and they are skipped otherwise.
package setuptest
