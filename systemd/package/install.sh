#!/bin/sh
# Usage: install.sh PROGRAMS TARGET [NATIVE]
# Copies the programs and their licences from the folder PROGRAMS to TARGET, together with all other files
# of an installation. TARGET is a prefix such as /usr/local. For a cross build, the folder NATIVE has
# programs that run on this machine: they write the manual, the man pages and the completion scripts.
set -eu
umask 022
unset SMPPCTL_HTTP # it would appear as a default in the man pages
programs=$1 target=$2 native=${3:-$1}
share=$target/share
pages=$(mktemp -d)
trap 'rm -rf "$pages"' EXIT

# put MODE FROM TO copies a file, and makes the folders of TO.
put() { mkdir -p "${3%/*}" && install -m "$1" "$2" "$3"; }

put 0755 "$programs/smppbridged" "$target/bin/smppbridged"
put 0755 "$programs/smppctl" "$target/bin/smppctl"
put 0644 systemd/smppbridged.service "$target/lib/systemd/system/smppbridged.service"
put 0644 systemd/package/sysusers.conf "$target/lib/sysusers.d/smppbridge.conf"
put 0755 systemd/package/setup.sh "$share/smppbridge/setup"

if [ -d "$programs/licenses" ]; then
	rm -rf "$share/smppbridge/licenses" # An earlier release may have linked other modules.
	cp -R "$programs/licenses" "$share/smppbridge/"
else
	echo 'Warning: the licence texts are missing. Run "make build" as a user who has Go, and install again.' >&2
fi

find configs -name testdata -prune -o -type f ! -name '*.go' ! -name '*.md' -print | while read -r file; do
	put 0644 "$file" "$share/smppbridge/$file"
done
"$native/smppbridged" manual "$share/smppbridge"
chmod -R go+rX "$share/smppbridge" # The daemon makes all its files private.

mkdir -p "$share/bash-completion/completions" "$share/zsh/site-functions"
for program in smppbridged smppctl; do
	"$native/$program" man "$pages"
	"$native/$program" completion bash >"$share/bash-completion/completions/$program"
	"$native/$program" completion zsh >"$share/zsh/site-functions/_$program"
done
gzip -9n "$pages"/*.1
mkdir -p "$share/man/man1"
install -m 0644 "$pages"/*.1.gz "$share/man/man1/"
