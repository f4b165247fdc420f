# shellcheck shell=bash
# The EBS disks of volumes. Sourced after node.sh; defines functions and a period only. DISK is the id of a disk, and DEVICE the name under
# which AWS has attached it.

# How long a disk may take to appear, to grow or to become free, in seconds.
DISK_SEC=120

# Prints the path of a disk, and fails if it is not attached: disk_path DISK DEVICE. NVMe devices get other numbers at each boot, but
# their serial number is the id. Older instance types use the name under which the disk was attached.
#
# https://docs.aws.amazon.com/ebs/latest/userguide/identify-nvme-ebs-device.html
disk_path() {
  local path
  for path in "/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${1/-/}" "$2"; do
    if [[ -e $path ]]; then echo "$path" && return; fi
  done
  return 1
}

disk_await() { # DISK DEVICE
  wait_until "$DISK_SEC" disk_path "$1" "$2" || node_die "the disk $1 has not appeared on this machine within ${DISK_SEC}s"
}

# Makes a file system on a disk that has nothing on it: disk_format PATH. Only the deploy that adds a volume calls this.
disk_format() {
  local status=0
  blkid --probe "$1" >/dev/null || status=$?
  # 2 stands for nothing found
  if ((status != 2)); then return "$status"; fi
  mkfs.ext4 -q -m 0 "$1"
}

# Mounts a disk on the folder of its volume: disk_mount PATH FOLDER. Without the disk, that folder looks like a volume that has lost its
# data, so no task starts on it.
disk_mount() {
  if mountpoint --quiet "$2"; then return; fi
  (umask 077 && mkdir -p "$2" && : >"$2/filled")
  mount --types ext4 --options nodev "$1" "$2"
}

disk_has_size() { # PATH GIB
  (($(blockdev --getsize64 "$1") >= $2 << 30))
}

# Grows the mounted file system to the size of its disk: disk_grow PATH GIB
disk_grow() {
  local said
  wait_until "$DISK_SEC" disk_has_size "$1" "$2" || node_die "AWS has not grown $1 to $2 GiB within ${DISK_SEC}s; deploy again"
  said=$(resize2fs "$1" 2>&1) || node_die "the file system on $1 could not be grown to $2 GiB: $said"
}

# Whether nothing has a disk mounted any more. umount also succeeds while a container still has it.
disk_is_free() {
  [[ $(dumpe2fs -h "$1" 2>/dev/null) != *needs_recovery* ]]
}
