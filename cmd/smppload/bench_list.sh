# bench.sh sources this file for the part "send-list": the CPU time of `smppctl send --list`, and of its --results and --cancel.

list_sizes=${BENCH_LINES:-10000 100000}

# send_list measures each size once, with a new node.
send_list() {
	local lines
	for lines in $list_sizes; do
		rm -f "$work"/orders.*
		awk -v lines="$lines" 'BEGIN { print "name,phone,order"; for (i = 0; i < lines; i++) printf "李雷,138%08d,A%d\n", i, i }' >"$work/orders.csv"
		start_node --http "$(http_of 1)" --api "127.0.0.1:$port"
		time_list "send-$lines" --yes
		await 600 has_count delivered "$lines"
		note_node_time "send-$lines"
		time_list "results-$lines" --results
		note_node_time "results-$lines"
		grep -q "($lines of $lines results)" "$work/list.log" || fail "send-list: the results are incomplete"
		stop_server
		cancel_list "$lines"
	done
}

# cancel_list LINES schedules the list on a new node, and measures its cancel.
cancel_list() {
	rm "$work/orders.progress"
	start_node --http "$(http_of 1)" --api "127.0.0.1:$port"
	time_list "schedule-$1" --yes --at "$(TZ=UTC-8 date -d tomorrow '+%F %R')"
	await 600 has_count accepted "$1"
	time_list "cancel-$1" --yes --cancel
	await 600 has_count cancelled "$1"
	note_node_time "cancel-$1"
	stop_server
}

# time_list NAME FLAG... records the CPU time of the command.
time_list() {
	local TIMEFORMAT='%U %S'
	ticks_before=$(node_ticks)
	{ time "$nodes/smppctl" send --http "$(http_of 1)" --api "127.0.0.1:$port" --lang en --account bank --template SMS_100000002 \
		--list "$work/orders.csv" "${@:2}" >"$work/list.log" 2>&1; } 2>"$work/time.txt" || fail "$1: the command failed"
	awk '{ print $1 + $2 }' "$work/time.txt" >>"$work/$1.ctl_s"
}

# note_node_time NAME records the node's CPU time since the start of time_list.
note_node_time() {
	awk -v ticks=$(($(node_ticks) - ticks_before)) -v each="$(getconf CLK_TCK)" 'BEGIN { print ticks / each }' >>"$work/$1.node_s"
}

# has_count STATE COUNT reports whether the journal has so many messages in that state.
has_count() {
	sleep 1 # Each search costs the node's time.
	curl -fs -H 'Content-Type: application/json' -d '{}' "http://$(http_of 1)/v1/messages/count" | grep -Eq "\"$1\": ?$2,"
}

print_send_list() {
	local lines step
	for step in send results cancel; do
		for lines in $list_sizes; do
			printf 'send --list, %s of %d lines: %.2f s of CPU time in smppctl, %.2f s in the node.\n' "$step" "$lines" \
				"$(median "$step-$lines" ctl_s)" "$(median "$step-$lines" node_s)"
		done
	done
}
