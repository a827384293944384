# test.sh includes this file. The data moves to a volume, and the message log to a folder that a collector may read.

logs=/var/log/smppbridge
# From systemd 257 on, nobody owns the log and would need no ACL.
useradd --system --user-group collector
as_collector() { setpriv --reuid collector --regid collector --clear-groups "$@"; }

# While doctor reads the journal, the next start may have begun without logging its error yet.
# Doctor then quotes only the last exit status, so the caller must retry.
doctor_quotes_the_error() {
	if smppctl doctor --offline >doctor.log; then
		cat doctor.log
		echo "FAIL: doctor passes a service that cannot start"
		exit 1
	fi
	grep -A 1 "^FAIL .* keeps restarting" doctor.log | grep "last error: .*Device or resource busy"
}

step "the manual's lines move the data to another disk"
mkdir /data
sed -n '/^### Move the data/,/^systemctl start/p' $manual/node.md | sed '1,/^```/d' | sh -ex >move.log
[ "$(realpath $data)" = /data/smppbridge ]
check_old_data

step "doctor names a volume that the service is not set up for"
systemctl stop smppbridged
mv "$(realpath $data)" /volume
rm $data /etc/systemd/system/smppbridged.service.d/00-data-disk.conf
systemctl daemon-reload
mkdir $data
mount --bind /volume $data
if systemctl start smppbridged 2>/dev/null; then false; fi
wait_for doctor_quotes_the_error
systemctl stop smppbridged
grep -A 1 "^FAIL .* $data is a mount point" doctor.log | grep "Run: /usr/share/smppbridge/setup"

step "without the volume, setup prepares no empty data directory"
/usr/share/smppbridge/setup >/dev/null
umount $data
# These are the manual's lines for a collector. They run setup again.
sed -n '/^mv -T .*log/,/^setfacl/{s/COLLECTOR/collector/g;p}' $manual/monitoring.md | sh -ex
[ "$(stat -c %U $data)" = root ]
mount --bind /volume $data

step "the service runs on the volume, and the collector reads its log across a rotation"
truncate -s 100M $logs/messages.log
systemctl start smppbridged
send
wait_for test -e $logs/messages.log.1
wait_for as_collector grep -q DELIVRD $logs/messages.log
as_collector test -r $logs/messages.log.1
if as_collector test -r $etc/access_key; then false; fi
smppctl doctor --offline >/dev/null
