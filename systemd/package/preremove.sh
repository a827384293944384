#!/bin/sh
# Stops the node on removal, but not on an upgrade. dpkg passes "remove", and rpm passes 0.
case $1 in
remove | 0)
	if [ -d /run/systemd/system ]; then
		# Only smppbridged starts the backup's timer, so the schedule rests until the next installation.
		systemctl stop smppbridge-backup.timer smppbridge-backup.service 2>/dev/null || true
		systemctl reset-failed smppbridge-backup.service 2>/dev/null || true
		systemctl disable --now smppbridged || true
	fi
	echo "The data in /var/lib/smppbridge and the files in /etc/smppbridge are kept."
	;;
esac
