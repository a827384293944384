#!/usr/bin/env bash
# Installs the missing Debian packages and npm's packages for the interop run. The first argument is the directory
# with package.json and its lock file.
set -euo pipefail
cache=$1

need=()
[ -x /usr/sbin/bearerbox ] || command -v bearerbox >/dev/null || need+=(kannel)
perl -MNet::SMPP -e 1 2>/dev/null || need+=(libnet-smpp-perl)
perl -MNetSDS::Kannel -e 1 2>/dev/null || need+=(libnetsds-kannel-perl)
perl -MEncode::GSM0338 -MJSON::PP -e 1 2>/dev/null || need+=(perl)
[ -x /usr/sbin/haproxy ] || command -v haproxy >/dev/null || need+=(haproxy)
command -v curl >/dev/null || need+=(curl)
command -v javac >/dev/null || need+=(default-jdk-headless)
command -v php >/dev/null || need+=(php-cli)
command -v node >/dev/null || need+=(nodejs)
command -v npm >/dev/null || need+=(npm)
command -v tshark >/dev/null && command -v dumpcap >/dev/null || need+=(tshark)

if [ ${#need[@]} -gt 0 ]; then
	if [ "$(id -u)" != 0 ]; then
		echo "only root can install: ${need[*]}" >&2
		exit 1
	fi
	# The packages of Kannel and HAProxy would start services.
	if [ ! -e /usr/sbin/policy-rc.d ]; then
		trap 'rm -f /usr/sbin/policy-rc.d' EXIT
		printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
		chmod 755 /usr/sbin/policy-rc.d
	fi
	export DEBIAN_FRONTEND=noninteractive
	# Syncs take most of dpkg's time, and a temporary CI machine does not need them.
	[ -z "${CI:-}" ] || export DPKG_FORCE=unsafe-io
	apt-get update -q
	apt-get install -qy --no-install-recommends "${need[@]}" </dev/null
	# These services must not start at the next boot.
	for package in "${need[@]}"; do
		case $package in kannel | haproxy) update-rc.d "$package" disable ;; esac
	done
fi

# The lock file has each package's hash. No package needs an install script.
if [ ! -e "$cache/node_modules/smpp/package.json" ] ||
	! cmp -s "$cache/package-lock.json" "$cache/node_modules/installed-lock.json"; then
	(cd "$cache" && npm ci --ignore-scripts --no-audit --no-fund --loglevel=error)
	cp "$cache/package-lock.json" "$cache/node_modules/installed-lock.json"
fi
