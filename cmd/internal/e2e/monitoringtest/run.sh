#!/bin/sh
# Runs a test binary in new namespaces. Its network has only the loopback device, and its mounts
# and child processes end with it. With OPTIONAL=1, a machine without namespaces is no error.
set -eu
PATH=$PATH:/usr/sbin
export SMPPBRIDGE_TEST_NO_LOGIN=1 # The tests' nodes have no users.
for program in prometheus promtool prometheus-alertmanager amtool haproxy nginx keepalived curl zabbix_js node ip ss; do
	command -v $program >/dev/null || { echo "$program is missing: apt-get install prometheus prometheus-alertmanager haproxy nginx keepalived curl zabbix-server-pgsql npm iproute2"; exit 1; }
done
isolate='unshare --net --mount --pid --kill-child'
# Root needs no user namespace, in which keepalived could run no script.
$isolate true 2>/dev/null || isolate="$isolate --map-root-user"
if ! $isolate true; then
	echo 'monitoring-test did not run: this machine does not allow namespaces'
	test -n "${OPTIONAL:-}"
	exit
fi
exec $isolate sh -c 'ip link set lo up && exec "$@"' sh "$@"
