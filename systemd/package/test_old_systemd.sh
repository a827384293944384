# test.sh includes this file. The machine's systemd plays older ones: it names their version, and gets only
# the lines of the unit that they know. The programs lie below another prefix, as if from a tarball.

prefix='/opt/sms bridge'

# set_up_under VERSION
set_up_under() {
	printf '#!/bin/sh\n[ "$1" = --version ] && echo systemd %s || exec /bin/systemctl "$@"\n' "$1" >/usr/local/sbin/systemctl
	chmod +x /usr/local/sbin/systemctl
	awk -v version="$1" '/^[0-9]/ && $1 > version { for (i = 2; i <= NF; i++) print "^" $i "\\b" }' test_directives.txt >unknown
	grep -vf unknown unpacked/usr/lib/systemd/system/smppbridged.service >"$prefix/lib/systemd/system/smppbridged.service"
	"$prefix/share/smppbridge/setup"
}

step "systemd 219, with the secrets of 0.9.0"
remove_data
cp -al unpacked/usr "$prefix"
rm "$prefix/lib/systemd/system/smppbridged.service"
ln -s "$prefix/bin/smppctl" "$prefix/bin/smppbridged" /usr/local/sbin/
hash -r
mkdir -p /etc/systemd/system/smppbridged.service.d
printf '[Service]\nUser=root\n' >/etc/systemd/system/smppbridged.service.d/root.conf
set_up_under 219
[ "$(stat -c %a:%U $etc/access_key /var/lib/smppbridge | xargs)" = "600:root 700:root" ]
rm /etc/systemd/system/smppbridged.service.d/root.conf
mv /var/log/smppbridge /var/log/shared
ln -s shared /var/log/smppbridge
set_up_under 219
[ "$(stat -c %U /var/log/shared)" = root ] # Another program may use the folder behind a link.
chown smppbridge /var/log/shared
systemctl enable --now smppbridged
[ "$(readlink "/proc/$(property MainPID)/exe")" = "$prefix/bin/smppbridged" ]
send
wait_for grep -q DELIVRD /var/log/smppbridge/messages.log
test_settings "systemd 219"

step "root recovers a backup, runs the node and kills it"
smppctl cluster snapshot /root/backup
systemctl stop smppbridged
rm -r /var/lib/smppbridge
chmod 0600 $etc/access_key
smppbridged recover --backup /root/backup --yes
smppbridged run 2>by-root.log &
wait_for ready
smppctl resume all
kill -9 $!
wait $! || true
[ -z "$(find /var/lib/smppbridge/ ! -user smppbridge)" ]

step "doctor's cures work"
chown root /var/lib/smppbridge/state.db
if smppctl doctor --offline >doctor.log; then false; fi
follow_doctor

step "systemd 232"
set_up_under 232
systemctl start smppbridged
send
systemctl disable --now smppbridged
rm /usr/local/sbin/{systemctl,smppctl,smppbridged} /usr/local/lib/systemd/system/smppbridged.service
rm /etc/systemd/system/smppbridged.service.d/00-logs-disk.conf
hash -r
