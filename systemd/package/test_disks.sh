# test.sh includes this file. The data moves to a volume, and the message log to a folder that a collector may read.

data=/var/lib/smppbridge
logs=/var/log/smppbridge
as_collector() { setpriv --reuid nobody --regid nogroup --clear-groups "$@"; }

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

step "doctor names a volume that the service is not set up for"
systemctl stop smppbridged
mv "$(realpath $data)" /volume
rm $data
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
sed -n '/^mv -T .*log/,/^setfacl/{s/COLLECTOR/nobody/g;p}' /usr/share/smppbridge/manual/en/monitoring.md | sh -ex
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
