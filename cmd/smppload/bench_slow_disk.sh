# bench.sh sources this file for the part "slow-disk": one bind sends notifications or codes, with receipts, through
# the node of bench_defaults.sh. strace delays each of the node's syncs.

slow_syncs='10 30' # in milliseconds
slow_disk_warm_up=12 # Reports arrive after this many seconds, even polled ones. They need syncs too.
slow_disk_seconds=${BENCH_SECONDS:-15}

# slow_disk BUILD measures each scenario once.
slow_disk() {
	local wrapper ms
	for ms in $slow_syncs; do
		wrapper=(strace -D -f --seccomp-bpf -o /dev/null -e trace=fsync,fdatasync -e "inject=fsync,fdatasync:delay_exit=${ms}000")
		one_bind "$1-sync-$ms-queue" queue 1 app "$notice_text"
		one_bind "$1-sync-$ms-codes" queue 1 otp "$code_text"
		one_bind "$1-sync-$ms-polling" polling 1 app "$notice_text"
		one_bind "$1-sync-$ms-window" queue 10 app "$notice_text"
	done
}

# one_bind NAME METHOD WINDOW ACCOUNT TEXT records the rate of SMS at the simulator.
one_bind() {
	start_site "$2"
	submit "$4" "$5" --window "$3" &
	pids[2]=$!
	await 30 sending
	sleep "$slow_disk_warm_up"
	note_sending_rate "$1" "$slow_disk_seconds"
	echo "  $1: $(last "$1" sent_per_second) messages/s" >&2
	end_member 2 KILL
	stop_server
	stop_cluster
}

# slow_disk_rows COMMAND [PREFIX] calls COMMAND with the text, name and field of each scenario.
slow_disk_rows() {
	local ms
	for ms in $slow_syncs; do
		"$1" "syncs of $ms ms: window 1, report queue" "${2:-}sync-$ms-queue" sent_per_second
		"$1" "  window 1, report queue, only codes" "${2:-}sync-$ms-codes" sent_per_second
		"$1" "  window 1, polled reports" "${2:-}sync-$ms-polling" sent_per_second
		"$1" "  window 10, report queue" "${2:-}sync-$ms-window" sent_per_second
	done
}
