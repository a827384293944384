# .ci/box includes this file. The guest is a container on the host's kernel. The host need not run systemd.

nspawn_cgroup=

# nspawn_image FOLDER
nspawn_image() {
	# The status goes into a file, because nspawn also exits with 0 if the guest powers off during the command.
	bootstrap "$1" exit-force '
		exec >>/host/output 2>&1
		touch /host/started
		cd /box
		bash ./.systemd-box
		echo $? >/host/code'
}

nspawn_command_has_started() { [ -e "$tmp/shared/started" ]; }

nspawn_boot() {
	nspawn_make_cgroup 2>"$tmp/console" || return
	cp -a "$image" "$tmp/guest" || return
	cp -a "$tmp/in" "$tmp/guest/box" || return
	mkdir "$tmp/shared"
	touch "$tmp/shared/output"
	nspawn_run >"$tmp/console" 2>&1 &
	local guest=$! status=0
	tail -n +1 -f --pid=$guest "$tmp/shared/output"
	wait $guest || status=$?
	if [ -e "$tmp/shared/code" ]; then cp "$tmp/shared/code" "$tmp/code"; fi
	nspawn_stop
	return $status
}

# nspawn_make_cgroup creates a child of this process's cgroup, so that the caller's limits still apply.
nspawn_make_cgroup() {
	local hierarchy own
	if ! hierarchy=$(findmnt --first-only --noheadings --types cgroup2 --output TARGET); then
		echo "cgroup v2 is not mounted" >&2
		return 1
	fi
	own=$(sed -n 's/^0:://p' /proc/self/cgroup)
	nspawn_cgroup=$(mktemp -d "$hierarchy$own/box.XXXXXX") && chmod 0755 "$nspawn_cgroup"
}

# nspawn_run replaces its subshell. nspawn sees only its own processes, the new cgroup and an empty /run, so neither it nor
# the guest's systemd can manage another process of the host.
nspawn_run() {
	echo $BASHPID >"$nspawn_cgroup/cgroup.procs" || return
	exec timeout -k 20 "$time_limit" unshare --mount --cgroup --pid --mount-proc --kill-child sh -ec '
		mount -t tmpfs tmpfs /run
		mount -t tmpfs tmpfs /sys/fs/cgroup # A file system cannot be mounted directly over itself.
		mount -t cgroup2 cgroup2 /sys/fs/cgroup
		"$@"' sh \
		env SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 systemd-nspawn -q -b -D "$tmp/guest" -M box --bind="$tmp/shared:/host" \
		--private-network --register=no --keep-unit --link-journal=no --console=read-only --timezone=off
}

# nspawn_stop ends what a timeout or an interrupt has left of the guest, and removes its cgroups.
nspawn_stop() {
	if [ ! -d "$nspawn_cgroup" ]; then return 0; fi
	while grep -q 'populated 1' "$nspawn_cgroup/cgroup.events"; do
		echo 1 >"$nspawn_cgroup/cgroup.kill" || return 0
		sleep 0.2
	done
	find "$nspawn_cgroup" -depth -type d -delete
}
