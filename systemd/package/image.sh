#!/bin/sh
# Builds the image smppbridge:latest for this machine's processor, and pulls nothing. "make image"
# calls it. ENGINE is the command of podman or docker.
set -eu
umask 022
GO=${GO:-go}
ENGINE=${ENGINE:-$(command -v podman || command -v docker)} || { echo "make image needs podman or docker" >&2; exit 1; }
. systemd/package/version.sh
context=$(mktemp -d)
trap 'rm -rf "$context"' EXIT
root=$context/root

export GO CGO_ENABLED=0 GOOS=linux
"$GO" build -trimpath -ldflags="$ldflags" -o "$root/usr/bin/" ./cmd/smppbridged ./cmd/smppctl
systemd/package/licenses.sh "$root/usr/share/smppbridge/licenses"
mkdir "$root/etc"
mkdir -m 0700 "$root/data"
mkdir -m 1777 "$root/tmp" # podman's tmpfs takes this mode, but belongs to root
ln -s /data "$root/etc/smppbridge"
tar -C "$root" --owner=0 --group=0 --numeric-owner -cf "$context/system.tar" etc tmp usr
tar -C "$root" --owner=65532 --group=65532 --numeric-owner -cf "$context/user.tar" data
rm -rf "$root"
cp systemd/package/Containerfile "$context/"

# podman's own format has no health check.
BUILDAH_FORMAT=docker $ENGINE build --tag smppbridge:latest --file "$context/Containerfile" \
	--label "org.opencontainers.image.version=$VERSION" \
	${commit:+--label "org.opencontainers.image.revision=$commit"} "$context"
