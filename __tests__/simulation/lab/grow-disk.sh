# shellcheck shell=bash
# The first process of a kernel of its own: grows a disk that a task writes to, and prints what came of it. $1 is the repository.
set -euo pipefail
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
readonly VOLUME=/run/volume

mount --types proc proc /proc
mount --types sysfs sysfs /sys
mount --types tmpfs tmpfs /run
trap 'echo o >/proc/sysrq-trigger; sleep 10' EXIT
insmod "/usr/lib/uml/modules/$(uname -r)/kernel/drivers/block/loop.ko"
# shellcheck source=/dev/null
source "$1/machines/rootfs/common/opt/cdktf-mesos/lib/node.sh"
# shellcheck source=/dev/null
source "$1/machines/scripts/volumes/lib/volume-disks.sh"

size() { echo "size $(df --block-size=1G --output=size "$VOLUME" | tail -n 1 | tr -d ' ') GiB"; }

truncate --size 1G /run/disk
disk=$(losetup --find --show /run/disk)
disk_format "$disk"
disk_mount "$disk" "$VOLUME"
size
# Like a task, it has mounts of its own.
# shellcheck disable=SC2016
unshare --mount bash -ec 'until [[ -e /run/end ]]; do echo $((++n)) >>"$1"; sync "$1"; done; echo "$n" >/run/written' _ "$VOLUME/rows" &
writer=$!
# AWS takes its time.
{ sleep 2 && truncate --size 3G /run/disk && losetup --set-capacity "$disk"; } &
disk_grow "$disk" 3
size
# as the next deploy does
disk_grow "$disk" 3
: >/run/end
wait "$writer"
seq "$(</run/written)" | cmp - "$VOLUME/rows" && echo "all rows are there"
umount "$VOLUME"
e2fsck -f -n "$disk" &>/dev/null && echo "the file system is sound"
