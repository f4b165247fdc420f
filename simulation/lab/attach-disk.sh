#!/usr/bin/env bash
# Makes a file a block device of a machine until its input ends: attach-disk.sh FILE MACHINE LINK
#
# Runs in the lab's namespaces. machine.sh shows the machine its folder in /run/disks as /dev/disk.
set -euo pipefail

readonly FILE=$1 FOLDER=/run/disks/$2 LINK=/run/disks/$2/by-id/$3

# Two loop devices on one file would destroy its file system. A machine that was just ended may need a moment to release its own.
until_free() {
  while [[ -n $(losetup --associated "$FILE") ]]; do
    if ((SECONDS > 30)); then
      echo "the machine that had it before still has it mounted" >&2
      exit 1
    fi
    sleep 0.2
  done
}

main() {
  local device node=nvme${SRANDOM}n1
  until_free
  device=$(losetup --find --show "$FILE")
  # Loop devices belong to no namespace. One that is detached while it is open stays until its last user ends, however the lab ends.
  exec 3<"$device"
  losetup --detach "$device"
  mkdir -p "$FOLDER/by-id"
  cp --archive "$device" "$FOLDER/$node"
  ln --symbolic "../$node" "$LINK"
  echo "$device"
  while read -r _; do :; done
  rm "$(readlink --canonicalize "$LINK")" "$LINK"
}

main
