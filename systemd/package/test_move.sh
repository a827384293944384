# test.sh includes this file. A node with waiting messages and a backup schedule moves by the manual's lines.
# The machine plays one server after the other, so it erases the old one earlier than the manual does.

move_lines() { lines_below node.md 'Move to a new server' "$1"; }
sim() { curl -fsS -o /dev/null -X "$1" "127.0.0.1:18080/sim/$2" "${@:3}"; }
is_paused() { smppctl pauses | grep -w all; }
has_receipts() { [ "$(grep -cFf moved.ids receipts.log)" -ge "$(wc -l <moved.ids)" ]; }

# submit_moved submits a code to a new phone number, and leaves its receipt for a later session.
moved_phones=()
submit_moved() {
	phone=$((phone + 1))
	moved_phones+=($phone)
	perl test_client.pl submit $phone >>moved.ids
}

step "the manual's lines stop the old server, which has messages in every stage"
# The message log has its own disk, which the new server lacks.
install -d -o smppbridge /var/log/old-disk
ln -sfT old-disk /var/log/smppbridge
/usr/share/smppbridge/setup >/dev/null
systemctl start smppbridged
wait_for ready
mount -t tmpfs -o mode=0700 tmpfs /backup
cp $etc/smppbridged.yaml unscheduled.yaml
smppctl backup /backup --schedule
submit_moved # This one waits for its client.
wait_for is_recorded $phone
sim PUT faults -d '[{"kind": "report_withhold"}]'
submit_moved # This one waits for its delivery report.
wait_for sms_sent
sim DELETE faults
move_lines 1 | head -n 2 | sh -ex
for _ in 1 2 3; do submit_moved; done # These wait in the queue.
move_lines 1 | tail -n +3 | sh -ex
[ "$(stat -c %a /root/move.tar)" = 600 ]
if systemctl -q is-enabled smppbridged; then false; fi

step "the old server sends nothing if someone starts it again"
systemctl start smppbridged
wait_for ready
is_paused
move_lines 4 | sh -ex # A running node is not erased.
ls $data/state.db /root/move.tar
systemctl stop smppbridged
[ "$(sms_count)" = 0 ]

step "the manual's lines erase the old server"
cp /root/move.tar copied.tar
move_lines 4 | sh -ex
[ -z "$(ls -A $data/)" ]
[ ! -e /root/move.tar ]

step "the manual's lines start the new server, which was started before, and has another name and group number"
old_name=$(uname -n)
new_server
hostname new-server
if systemctl start smppbridged 2>/dev/null; then false; fi # It has no AccessKey yet.
[ "$(readlink $data)" = private/smppbridge ]
mv copied.tar /root/move.tar
move_lines 2 | sh -ex
wait_for ready
systemctl is-enabled smppbridged
systemctl is-active $timer
[ "$(stat -c %G $etc/* | uniq)" = smppbridge ]
[ "$(sms_count)" = 0 ]

step "each waiting message is sent once, and gets its receipt"
perl test_client.pl receive >receipts.log &
receiver=$!
move_lines 3 | sh -ex
sim POST reports/release
wait_for has_receipts
send
kill $receiver
diff <(sed 's/$/ DELIVRD/' moved.ids) <(grep -Ff moved.ids receipts.log | sort)
for moved in "${moved_phones[@]}"; do
	[ "$(phone=$moved sms_count)" = 1 ]
done
wait_for grep -qs DELIVRD /var/log/smppbridge/messages.log
before=$(snapshots)
systemctl start $service
has_new_snapshot "$before"

smppctl backup --schedule=off
systemctl stop smppbridged
hostname "$old_name"
remove_data
rm -r /var/lib/private/smppbridge.old
cat unscheduled.yaml >$etc/smppbridged.yaml
umount /backup
