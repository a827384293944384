#!/bin/sh
# Usage: licenses.sh TARGET
# Copies the licence texts of Go, and of each module that is linked into smppbridged or smppctl, to
# the folder TARGET. A module's folder there has its path. The file "modules" lists the versions.
# If a module has no text, the script copies the others and exits with 1.
set -eu
umask 022
GO=${GO:-go}
target=$1
mkdir -p "$target"

# put FILE TO copies a file to the folder TO in the target.
put() { mkdir -p "$target/$2" && install -m 0644 "$1" "$target/$2/"; }

# copy FROM TO copies the texts that lie directly in the folder FROM.
copy() {
	find "$1/" -maxdepth 1 -type f ! -name '*.go' \
		\( -iname '*licen[cs]e*' -o -iname 'copying*' -o -iname 'copyright*' -o -iname 'notice*' -o -iname 'patents*' \) |
		while read -r file; do put "$file" "$2"; done
}

linked() {
	"$GO" list -deps -f "{{if .Module}}{{if not .Module.Main}}$1{{end}}{{end}}" ./cmd/smppbridged ./cmd/smppctl
}

copy "$("$GO" env GOROOT)" go
modules=$(linked '{{.Module.Path}} {{.Module.Version}} {{.Module.Dir}}')
echo "$modules" | cut -d ' ' -f 1,2 | sort -u >"$target/modules"

# A package can have its own licence, so all folders from the package up to its module count.
linked '{{.Module.Path}} {{.ImportPath}} {{.Dir}}' | while read -r module path dir; do
	while echo "$path $dir" && [ "$path" != "$module" ]; do
		path=${path%/*} dir=${dir%/*}
	done
done | sort -u | while read -r path dir; do copy "$dir" "$path"; done

# A distribution's Go may keep its licence outside GOROOT. Go's own modules have the same text.
[ -d "$target/go" ] || copy "$target/golang.org/x/sys" go

# Some of Alibaba Cloud's modules name their licence only in the README. The others have its text.
missing=$(echo "$modules" | sort -u | while read -r module _ dir; do
	if [ -z "$(find "$target/$module" -maxdepth 1 -type f 2>/dev/null)" ]; then
		readme=$dir/README.md
		grep -qsi 'licen[cs]e' "$readme" && put "$readme" "$module" || echo "$module has no licence text"
	fi
done)
[ -z "$missing" ] || { echo "$missing" >&2; exit 1; }
