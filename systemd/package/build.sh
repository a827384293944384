#!/bin/sh
# Usage: build.sh ARCH...
# Builds a .deb, an .rpm and a tarball for each architecture in bin/dist. "make package" calls it.
set -eu
GO=${GO:-go}
nfpm=github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.45.2

. systemd/package/version.sh
# The commit's time makes the build reproducible.
export SOURCE_DATE_EPOCH VERSION ARCH

rm -rf bin/dist
mkdir -p bin/dist
for ARCH; do
	CGO_ENABLED=0 GOOS=linux GOARCH=$ARCH "$GO" build -trimpath -ldflags="$ldflags" -o "bin/$ARCH/" ./cmd/smppbridged ./cmd/smppctl
	rm -rf bin/stage "bin/$ARCH/licenses"
	GO=$GO CGO_ENABLED=0 GOOS=linux GOARCH=$ARCH systemd/package/licenses.sh "bin/$ARCH/licenses"
	systemd/package/install.sh "bin/$ARCH" bin/stage bin
	find bin/stage -exec touch -d "@$SOURCE_DATE_EPOCH" {} +
	tar -C bin/stage --sort=name --owner=0 --group=0 -czf "bin/dist/smppbridge_${VERSION}_linux_$ARCH.tar.gz" bin lib share
	unit=bin/stage/lib/systemd/system/smppbridged.service
	sed -i 's|^ExecStart=/usr/local|ExecStart=/usr|' $unit
	touch -d "@$SOURCE_DATE_EPOCH" $unit
	for format in deb rpm; do
		"$GO" run $nfpm package --config systemd/package/nfpm.yaml --packager $format --target bin/dist/
	done
done
