#!/bin/sh
# Usage: build.sh ARCH...
# Builds a .deb, an .rpm and a tarball for each architecture in bin/dist. "make package" calls it.
set -eu
GO=${GO:-go}
nfpm=github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.45.2

# The commit's time makes the build reproducible. Without a tag, it also orders the versions.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
if [ -z "${VERSION:-}" ]; then
	tag=$(git describe --tags --match 'v[0-9]*' --abbrev=0 2>/dev/null || echo v0.0.0)
	VERSION=$(echo "${tag#v}" | tr - '~')
	git describe --tags --match 'v[0-9]*' --exact-match >/dev/null 2>&1 ||
		VERSION=$VERSION+$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S)
fi
export SOURCE_DATE_EPOCH VERSION ARCH

rm -rf bin/dist
mkdir -p bin/dist
for ARCH; do
	CGO_ENABLED=0 GOOS=linux GOARCH=$ARCH "$GO" build -trimpath -ldflags=-s -o "bin/$ARCH/" ./cmd/smppbridged ./cmd/smppctl
	rm -rf bin/stage
	systemd/package/install.sh "bin/$ARCH" bin/stage bin
	GO=$GO CGO_ENABLED=0 GOOS=linux GOARCH=$ARCH systemd/package/licenses.sh bin/stage/share/smppbridge/licenses
	find bin/stage -exec touch -d "@$SOURCE_DATE_EPOCH" {} +
	for format in deb rpm; do
		"$GO" run $nfpm package --config systemd/package/nfpm.yaml --packager $format --target bin/dist/
	done
	tar -C bin/stage --sort=name --owner=0 --group=0 -czf "bin/dist/smppbridge_${VERSION}_linux_$ARCH.tar.gz" bin lib share
done
