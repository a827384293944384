#!/bin/sh
# Usage: go-version.sh PATCHED...
# Fails if Go cannot build the project. Each PATCHED is the newest patch release of one Go version, such as 1.26.12.
# The script warns if Go is an earlier release of one of those versions.
# Go 1.21 and later download the version in go.mod by themselves, if they are allowed to.
set -eu
need=$(sed -n 's/^go //p' go.mod)
have=$(${GO:-go} env GOVERSION | sed 's/^[^0-9]*//; s/[ -].*//')

older_than() {
	awk -v have="$have" -v want="$1" '
		function rank(version,    n) { split(version, n, "."); return n[1] * 1e6 + n[2] * 1e3 + n[3] }
		BEGIN { exit rank(have) >= rank(want) }'
}

exec >&2
if older_than "$need"; then
	echo "smppbridge needs Go $need or later, but found ${have:-no usable Go}."
	echo "Install it from https://go.dev/dl/ and add it to PATH, or run: make GO=/path/to/go"
	echo "If a download has failed in mainland China, set GOPROXY as README.md says."
	exit 1
fi

for patched in "$@"; do
	case $have in
	"${patched%.*}" | "${patched%.*}"[!0-9]*) ;;
	*) continue ;;
	esac
	if older_than "$patched"; then
		echo "Warning: Go $have is older than Go $patched, and may have known vulnerabilities. That is fine for a trial."
		echo "For real use, install the newest Go from https://go.dev/dl/ and build again."
		echo "Or let Go download it. This command names the newest patch release: go list -m go@${patched%.*}"
		echo "Then select that release, as in: export GOTOOLCHAIN=go$patched"
	fi
done
