# test.sh includes this file. It repairs a single node by the table "Damaged files" of the manual.

# commands_for DAMAGE prints the commands in the row that begins with these words.
commands_for() {
	grep "^| $1" $manual/recovery.md | cut -d '|' -f 3 | tr '`' '\n' | sed -n '2~2{s/FILE/state.backup/;/ /p}'
}

# damage FILE starts with new data, because the owner of a folder that systemd has just created depends
# on its version. The first message is in the backup, and the second one only in the Raft log.
damage() {
	systemctl stop smppbridged
	remove_data
	rm -f state.backup
	systemctl start smppbridged
	send
	smppctl cluster snapshot state.backup
	send
	systemctl stop smppbridged
	truncate -s 0 "$data/$1"
	systemctl start smppbridged 2>/dev/null || true
	[ "$(property ExecMainStatus):$(property ActiveState)" = 65:failed ]
}

step "a backup and the Raft log repair a damaged state.db"
damage state.db
commands_for '`state.db` of a single node' >repair.sh
head -n 1 repair.sh | sh >verify.log 2>&1 || true
grep "nothing was changed" verify.log
tail -n +2 repair.sh | sh -ex
check_old_data
smppctl where 0000000003 | grep DELIVERED # Without the replay, that send would have reused the second id.

step "doctor's advice repairs a restored file with the wrong owner"
damage state.db
install -m 600 state.backup $data/state.db
if smppctl doctor --offline >doctor.log; then false; fi
follow_doctor
systemctl start smppbridged
check_old_data

step "state.db repairs a damaged Raft log"
damage raft/wal/wal-meta.db
commands_for '`raft/` of a single node' | sh -ex
smppctl pauses | grep "smppbridged recover"
smppctl resume all
check_old_data

step "a node that has lost its data directory waits"
wait_for grep -q DELIVRD /var/log/smppbridge/messages.log
systemctl stop smppbridged
rm -rf /var/lib/{,private/}smppbridge
systemctl start smppbridged
wait_for logged "this node has run before"
if ready; then false; fi
systemctl stop smppbridged
remove_data
systemctl start smppbridged
send
systemctl stop smppbridged
smppctl doctor --offline >/dev/null
