#!/bin/sh
# Runs a test binary in new namespaces. Its network has only the loopback device and /run is empty,
# so the machine's own services are out of reach. Its mounts and child processes end with it.
set -eu
exec unshare --net --mount --pid --mount-proc --kill-child \
	sh -c 'mount -t tmpfs tmpfs /run && ip link set lo up && "$@"' sh "$@"
