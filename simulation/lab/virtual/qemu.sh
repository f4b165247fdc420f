# shellcheck shell=bash
# Boots a machine in qemu. Sourced by machine.sh, with MACHINE_ACCELERATOR (kvm or tcg). Descriptor 3 leads to the guest agent.

readonly DISK_FILE=$MACHINE_DIRECTORY/disk.img DISK_SIZE=20G MEMORY=${MACHINE_MEMORY_MIB:-3072}M
readonly KERNEL_OPTIONS='console=ttyS0 quiet systemd.show_status=1 net.ifnames=0 TERM=dumb SYSTEMD_COLORS=0'

# Writes the files of the machine to a disk, at its first start.
make_disk() {
  local root=$MACHINE_DIRECTORY/root pair
  if [[ -e $DISK_FILE ]]; then return; fi
  mount_disk
  mkdir -p "$root/var/lib/cloud/seed"
  cp --recursive "$MACHINE_DIRECTORY/seed" "$root/var/lib/cloud/seed/nocloud"
  for pair in "${SHARED[@]}"; do
    mkdir -p "$(dirname "$root${pair#*:}")"
    cp --recursive --dereference "${pair%:*}" "$root${pair#*:}"
  done
  mke2fs -q -t ext4 -E assume_storage_prezeroed=1 -d "$root" "$DISK_FILE.new" "$DISK_SIZE"
  umount "$root"
  mv "$DISK_FILE.new" "$DISK_FILE"
}

# A power cut loses what the machine has not yet written to its disk. What it has written stays, also with cache=unsafe.
boot_virtual() {
  local processor=(-accel kvm -cpu host -smp 2) options=$KERNEL_OPTIONS
  if [[ $MACHINE_ACCELERATOR == tcg ]]; then
    # qemu needs longer for the instructions of newer processors than programs need without them
    processor=(-accel 'tcg,tb-size=512' -cpu qemu64 -smp 1)
    # With random addresses, a program needs almost twice as long to start.
    options+=' norandmaps mitigations=off init_on_alloc=0 no_timer_check cryptomgr.notests'
  fi
  if [[ $MACHINE_HIERARCHY != v2 ]]; then options+=' systemd.unified_cgroup_hierarchy=0'; fi
  make_disk
  remove_link
  ip tuntap add "$LINK" mode tap
  ip link set "$LINK" mtu 9001
  add_link
  exec qemu-system-x86_64 -name "$MACHINE_NAME" -nodefaults -display none -serial stdio "${processor[@]}" -m "$MEMORY" \
    -kernel "$TREE/boot/vmlinuz" -initrd "$TREE/boot/initrd" -append "$options" \
    -drive "file=${DISK_FILE//,/,,},format=raw,if=virtio,cache=unsafe" -device virtio-rng \
    -netdev "tap,id=lab,ifname=$LINK,script=no,downscript=no" -device "virtio-net,netdev=lab,mac=$MACHINE_MAC,host_mtu=9001,romfile=" \
    -chardev socket,id=agent,fd=3 -device virtio-serial -device virtserialport,chardev=agent,name=org.qemu.guest_agent.0
}
