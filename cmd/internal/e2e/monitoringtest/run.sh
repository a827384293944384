#!/bin/sh
# Runs a test binary in new namespaces. Its network has only the loopback device, and its mounts
# and child processes end with it. With OPTIONAL=1, a machine without namespaces is no error.
set -eu
PATH=$PATH:/usr/sbin
for program in prometheus promtool prometheus-alertmanager amtool haproxy nginx zabbix_js node ip; do
	command -v $program >/dev/null || { echo "$program is missing: apt-get install prometheus prometheus-alertmanager haproxy nginx zabbix-server-pgsql npm iproute2"; exit 1; }
done
isolate='unshare --map-root-user --net --mount --pid --kill-child'
if ! $isolate true; then
	echo 'monitoring-test did not run: this machine does not allow namespaces'
	test -n "${OPTIONAL:-}"
	exit
fi
exec $isolate sh -c 'ip link set lo up && exec "$@"' sh "$@"
