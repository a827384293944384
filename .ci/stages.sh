# .ci/run includes this file. It runs named stages, and ends with a table of their results and times.
# A failed stage does not stop the others, so that one run shows all failures.

set -o pipefail # Otherwise copy_output would hide the failure of a stage.

names=()
declare -A commands
background_jobs=()   # each leads a process group
background_stages=() # whose output is not printed yet

# stage NAME COMMAND... declares a stage. It must leave no process that holds its output open.
stage() {
	names+=("$1")
	commands[$1]=$(printf '%q ' "${@:2}")
}

# main [--list | NAME...] runs the named stages, or else the caller's function all_stages.
main() {
	if [ "$*" = --list ]; then
		printf '%s\n' "${names[@]}"
		return
	fi
	for name; do
		if [ ! -v "commands[$name]" ]; then
			echo "there is no stage \"$name\"; choose from: ${names[*]}" >&2
			exit 2
		fi
	done
	results=$(mktemp -d)
	trap finish EXIT
	trap 'exit 130' INT
	trap 'exit 143' TERM
	if [ $# -gt 0 ]; then
		names=("$@")
		run "$@"
	else
		all_stages
		await_background
	fi
}

# run NAME... runs stages one after another.
run() {
	local name start result
	for name; do
		start=$SECONDS
		echo "=== stage $name starts at $(clock $start)"
		echo "stopped $start" >"$results/$name.result"
		result=ok
		eval "${commands[$name]}" '2>&1 | copy_output "$results/$name.output"' || result=FAILED
		echo "$result $start $SECONDS" >"$results/$name.result"
		echo "=== stage $name: $result"
	done
}

# copy_output FILE outlives a signal, so that the stage can still write while it cleans up.
copy_output() (
	trap '' INT TERM
	exec tee "$1"
)

stop_after_failure() {
	if grep -q ^FAILED "$results"/*.result; then exit 1; fi
}

# in_background NICENESS NAME... runs stages one after another, beside the caller.
in_background() {
	local niceness=$1 name
	shift
	set -m # The job gets its own process group, so that finish can end all its processes.
	(
		for name; do
			commands[$name]="nice -n $niceness ${commands[$name]}"
			run "$name" >"$results/$name.log" 2>&1
		done
	) </dev/null &
	set +m
	background_jobs+=($!)
	background_stages+=("$@")
}

# await_background waits for the background stages, and prints their output.
await_background() {
	local name
	wait
	for name in "${background_stages[@]}"; do
		if [ -e "$results/$name.log" ]; then cat "$results/$name.log"; fi
	done
	background_jobs=()
	background_stages=()
}

finish() {
	local status=$? job
	for job in "${background_jobs[@]}"; do
		kill -- "-$job" 2>/dev/null || true # It may have ended.
	done
	await_background
	print_failures
	if ! print_table && [ $status = 0 ]; then status=1; fi
	rm -rf "$results"
	exit $status
}

# print_failures repeats the first failure of each failed stage, because CI may keep only the end of a long log.
print_failures() {
	local name output
	for name in "${names[@]}"; do
		if grep -qs ^FAILED "$results/$name.result"; then
			output=$results/$name.output
			echo "=== stage $name failed with:"
			grep -aE -m 1 -A 9 '^(--- )?FAIL\b|^[A-Z ]+ FAILED:|BROKEN against|DATA RACE|^panic:' "$output" || tail -n 10 "$output"
		fi
	done
}

# print_table fails unless each stage has run and passed.
print_table() {
	local name result start end note total=ok
	echo
	row stage result start time
	for name in "${names[@]}"; do
		if [ ! -e "$results/$name.result" ]; then
			row "$name" "not run" - -
			total=FAILED
			continue
		fi
		read -r result start end <"$results/$name.result"
		note=
		if [ -e "$results/$name.log" ]; then note="  in the background"; fi
		row "$name" "$result" "$(clock "$start")" "$(clock $((${end:-$SECONDS} - start)))" "$note"
		if [ "$result" != ok ]; then total=FAILED; fi
	done
	row total $total "" "$(clock $SECONDS)"
	[ $total = ok ]
}

row() { printf '%-14s %-8s %6s %6s%s\n' "$@"; }
clock() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }
