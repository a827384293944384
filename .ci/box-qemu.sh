# .ci/box includes this file. The guest is a virtual machine with Debian's own kernel. Its three serial ports
# carry the console, the command's output and its exit status.

qemu_start_marker="box: the command starts"

# qemu_image FOLDER
qemu_image() {
	local root=$tmp/root
	local script="
		stty -F /dev/ttyS1 raw -echo
		exec >/dev/ttyS1 2>&1
		mkdir /box
		cd /box
		tar -xf /dev/vdb --no-same-owner
		echo '$qemu_start_marker' >/dev/ttyS0
		bash ./.systemd-box
		echo \$? >/dev/ttyS2"
	# The initial file system has only the disk's driver, because an emulated processor unpacks it.
	bootstrap "$root" poweroff-immediate "$script" --include=udev,kmod,linux-image-cloud-amd64 \
		--essential-hook='mkdir -p "$1"/etc/initramfs-tools/conf.d "$1"/usr/share/initramfs-tools/modules.d' \
		--essential-hook='printf "MODULES=list\nCOMPRESS=lz4\n" >"$1"/etc/initramfs-tools/conf.d/box' \
		--essential-hook='printf "virtio_pci\nvirtio_blk\next4\n" >"$1"/usr/share/initramfs-tools/modules.d/box'
	mkdir "$1"
	cp "$root"/boot/vmlinuz-* "$1/vmlinuz"
	cp "$root"/boot/initrd.img-* "$1/initrd.img"
	mke2fs -q -t ext4 -d "$root" "$1/root.img" 4G
}

qemu_command_has_started() { [ -s "$tmp/code" ] || grep -qF "$qemu_start_marker" "$tmp/console"; }

qemu_boot() {
	local segmentation_fault=139 status=0
	tar -C "$tmp/in" -cf "$tmp/in.tar" . || return
	qemu_run || status=$?
	# QEMU 7.2 occasionally crashes during a boot. A later crash is not retried, because that could hide a failed test.
	if [ $status != $segmentation_fault ] || qemu_command_has_started; then return $status; fi
	tail -n 40 "$tmp/console" >&2
	echo "box: QEMU crashed during the boot; booting once more" >&2
	qemu_run
}

qemu_run() {
	timeout -k 5 "$time_limit" qemu-system-x86_64 -accel "${BOX_ACCEL:-tcg,thread=multi}" -cpu max -smp 2 -m "${BOX_MEMORY:-1536}" \
		-nodefaults -no-user-config -no-reboot -display none -nic none -device virtio-rng-pci \
		-kernel "$image/vmlinuz" -initrd "$image/initrd.img" -append "root=/dev/vda rw console=ttyS0 panic=-1 quiet" \
		-drive "file=$image/root.img,if=virtio,format=raw,snapshot=on" -drive "file=$tmp/in.tar,if=virtio,format=raw,readonly=on" \
		-serial "file:$tmp/console" -serial stdio -serial "file:$tmp/code" </dev/null
}
