# test.sh includes this file. It defines the tests of "accesskey replace", "notify set" and "config open", which run
# for the packaged service, under systemd 219, and on a joined member. The node must be running.

hook=/etc/systemd/system/smppbridged.service.d/test-hook.conf

config_files() { find $etc -type f -printf '%m %u:%g ' -exec sha256sum {} \; | sort -k 4; }
owner_and_mode() { stat -c %U:%G:%a "$@" | uniq; }
key_file() { printf 'AccessKey ID,AccessKey Secret\n%s,%s\n' "$1" "$2" >key.csv; }
robot_lines() { printf 'http://127.0.0.1:18090/robot/send?access_token=%s\nSECrobot-secret\n' "$1"; }
last_post() { tail -n 1 robot.log; }
names_other_members() { grep -qw n2 change.log && grep -qw n3 change.log; }
has_ended() { ! kill -0 "$1" 2>/dev/null; }

# change ARGUMENT... runs smppctl without a question, and keeps its output in change.log.
change() { smppctl "$@" --yes 2>&1 | tee change.log | tee -a changes.log; }

# is_refused CAUSE ARGUMENT... expects a change to fail with this cause, and to leave all files as they were.
is_refused() {
	local cause=$1 before
	shift
	before=$(config_files)
	if change "$@"; then false; fi
	grep -q "$cause" change.log
	diff <(echo "$before") <(config_files)
}

# without_restart COMMAND...
without_restart() {
	local pid
	pid=$(property MainPID)
	"$@"
	[ "$(property MainPID)" = "$pid" ]
}

# is_repeatable ARGUMENT... runs a change twice. The second run must leave all files as they are.
is_repeatable() {
	local before
	change "$@"
	before=$(config_files)
	change "$@"
	diff <(echo "$before") <(config_files)
}

# accept_keys NAME... restarts the simulator with the AccessKeys NAME-key and NAME-secret. Another account has the
# same signature and wording, but its own template code.
accept_keys() {
	local name keys= signs='[{"name": "速通银行"}]' wording='"type": 0, "content": "您的验证码是${code}，5分钟内有效，请勿泄露。"'
	for name; do keys+="${keys:+,}{\"id\": \"$name-key\", \"secret\": \"$name-secret\"}"; done
	cat >accounts.json <<-JSON
		{"accounts": [
		  {"name": "dev", "keys": [$keys], "signs": $signs, "templates": [{"code": "SMS_100000001", $wording}]},
		  {"name": "other", "keys": [{"id": "other-key", "secret": "other-secret"}], "signs": $signs,
		   "templates": [{"code": "SMS_200000001", $wording}]}]}
	JSON
	start_simulator --registry accounts.json
}

test_accesskey_replace() {
	local permissions
	permissions=$(owner_and_mode $etc/access_key)
	accept_keys sim new
	key_file new-key mistyped-secret
	without_restart is_refused SignatureDoesNotMatch accesskey replace key.csv --force
	key_file other-key other-secret
	without_restart is_refused SMS_100000001 accesskey replace key.csv
	send

	key_file new-key new-secret
	is_repeatable accesskey replace key.csv
	grep -q 'Do not disable this key' change.log
	[ "$(owner_and_mode $etc/access_key)" = "$permissions" ]
	accept_keys new
	send

	start_simulator # This disables the node's key before it is replaced.
	change accesskey replace AccessKey.csv
	send
}

test_notify_set() {
	is_refused 300005 notify set < <(robot_lines removed-token)
	send
	change notify set --daily-at 09:00 < <(robot_lines valid-token-1)
	[ "$(last_post)" = valid-token-1 ]
	change notify set < <(robot_lines valid-token-2)
	[ "$(last_post)" = valid-token-2 ]
	[ "$(owner_and_mode $etc/robot)" = root:smppbridge:640 ]
	grep -q 'daily_at: .*09:00' $etc/smppbridged.yaml
}

test_config_open() {
	is_repeatable config open api 0.0.0.0:8775 --name sms.example
	[ "$(owner_and_mode $etc/api.key $etc/api.crt | xargs)" = "root:smppbridge:640 root:smppbridge:644" ]
	curl -fsS -o /dev/null --cacert $etc/api.crt --resolve sms.example:8775:127.0.0.1 https://sms.example:8775/api/
	send
}

# The node has not read the broken edit, so it works until a restart.
test_broken_edit() {
	cp $etc/smppbridged.yaml unbroken.yaml
	echo 'retension: 48h' >>$etc/smppbridged.yaml
	without_restart is_refused retension config open cmpp
	without_restart is_refused retension notify set < <(robot_lines valid-token-3)
	# This edit passes "config check", but the node would not start.
	echo 'node_id: renamed' | cat unbroken.yaml - >$etc/smppbridged.yaml
	without_restart is_refused 'node_id differs' config open cmpp
	send
	cat unbroken.yaml >$etc/smppbridged.yaml
}

# The service's sandbox hides the new private key, so the node fails only after all checks have passed.
test_rollback() {
	local before
	before=$(config_files)
	mkdir -p "${hook%/*}"
	printf '[Service]\nInaccessiblePaths=-%s\n' $etc/api.key >$hook
	systemctl daemon-reload
	is_refused 'api.key: permission denied' config open api 0.0.0.0:8775
	ready

	# Before the failing start and before that of the rollback, the terminal is lost and its processes get SIGHUP.
	cat >hang_up.sh <<-SH
		kill -KILL \$(cat $PWD/terminal.pid)
		kill -HUP -\$(cat $PWD/smppctl.pid) && echo sent >>$PWD/hangups.log
	SH
	: >hangups.log
	echo "ExecStartPre=-+/bin/bash $PWD/hang_up.sh" >>$hook
	systemctl daemon-reload
	local on_terminal='echo $PPID >terminal.pid; echo $$ >smppctl.pid; exec smppctl config open api 0.0.0.0:8775 --yes'
	{ script -qc "$on_terminal" /dev/null </dev/null || true; } 2>/dev/null
	wait_for has_ended "$(cat smppctl.pid)"
	rm $hook
	systemctl daemon-reload
	[ "$(wc -l <hangups.log)" -ge 2 ]
	diff <(echo "$before") <(config_files)
	send
}

# test_settings WHERE runs all of the above, and then restores the configuration.
test_settings() {
	cp -a $etc unchanged
	step "$1: accesskey replace"
	test_accesskey_replace
	step "$1: notify set"
	test_notify_set
	step "$1: a broken edit, and a rollback without a terminal"
	test_broken_edit
	test_rollback
	step "$1: config open"
	test_config_open
	# The restart must not load a broken drop-in, which no rollback would remove.
	printf '[Service]\nExecStartPre=/bin/false\n' >$hook
	is_repeatable config open cmpp
	rm $hook
	(: </dev/tcp/127.0.0.1/7890)
	is_repeatable config open console 0.0.0.0:9775
	[ "$(curl -s -o /dev/null -w '%{http_code}' --cacert $etc/console.crt https://127.0.0.1:9775/v1/status)" = 401 ]
	send
	if journalctl -o cat | cat - changes.log | grep -E '(sim|new|other|mistyped|robot)-secret|(valid|removed)-token'; then false; fi
	rm -r $etc
	mv unchanged $etc
	systemctl restart smppbridged
}

# A joined member reads its secrets as systemd's credentials, which change only with a restart.
test_settings_of_member() {
	step "a joined member: the commands renew systemd's credentials, and name the other members"
	grep -q 'url_file: .*CREDENTIALS_DIRECTORY/robot' $etc/smppbridged.yaml
	accept_keys sim new
	printf 'new-key\nmistyped-secret\n' >$etc/access_key
	without_restart is_refused 'unchecked key' config open cmpp
	key_file new-key new-secret
	is_repeatable accesskey replace key.csv
	grep -q new-secret "/proc/$(property MainPID)/root/run/credentials/smppbridged.service/access_key"
	names_other_members

	is_refused 300005 notify set < <(robot_lines removed-token)
	smppctl notify test
	[ "$(last_post)" = valid-token-0 ]
	change notify set < <(robot_lines valid-token-4)
	[ "$(last_post)" = valid-token-4 ]
	names_other_members

	test_config_open
	names_other_members
}

: >robot.log
perl test_robot.pl >>robot.log &
wait_for grep -q listens robot.log
