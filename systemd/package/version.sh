# build.sh and image.sh source this file in the top folder. It sets:
#   SOURCE_DATE_EPOCH  the commit's time, or the current time in a copy without git
#   VERSION            NUMBER+TIME, so that a later commit upgrades an earlier one with the same number
#   commit             the commit's first 12 digits, or nothing
#   ldflags            the linker's flags that make the programs show VERSION and the commit
# The environment overrides the first two.

# An unpacked source archive may lie inside another project's repository.
own_git() { [ -e .git ] && git "$@" 2>/dev/null; }

SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(own_git log -1 --format=%ct || date +%s)}
if [ -z "${VERSION:-}" ]; then
	number=$(tr - '~' <cmd/internal/buildinfo/VERSION)
	# A higher tag wins, because a site that tags its clone has installed packages with that number.
	tag=$(own_git describe --tags --match 'v[0-9]*' --abbrev=0 || true)
	highest=$(printf '%s\n' "$number" "${tag#v}" | tr - '~' | sort -V | tail -n 1)
	VERSION=$highest+$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S)
	# The commit of a higher tag needs no time, and the site's scripts expect file names without it.
	if [ "$highest" != "$number" ] && own_git describe --tags --match 'v[0-9]*' --exact-match >/dev/null; then
		VERSION=$highest
	fi
fi
case $VERSION in
*[[:space:]\']*)
	echo "VERSION=$VERSION has a blank or a quote; want a version such as 1.2.0" >&2
	exit 1
	;;
esac

commit=$(own_git rev-parse --verify HEAD | cut -c 1-12)
changes=$(own_git status --porcelain || true)
ldflags="-s -X 'smppbridge/cmd/internal/buildinfo.packaged=$VERSION${changes:++dirty}${commit:+ $commit}'"
