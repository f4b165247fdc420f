#!/usr/bin/env bash
# Simulates the programs for disks, under each of their names. A disk is a folder with the file "size", and "files" once it is formatted.
set -euo pipefail

case ${0##*/} in
  blkid) [[ -d ${*: -1}/files ]] || exit 2 ;;
  blockdev) cat "${*: -1}/size" ;;
  mkfs.ext4)
    rm -rf "${*: -1}/files"
    mkdir -p "${*: -1}/files/lost+found"
    ;;
  mount)
    if [[ $* != *"--types ext4"* ]]; then exec /bin/mount "$@"; fi
    exec /bin/mount --bind "${*: -2:1}/files" "${*: -1}"
    ;;
  dumpe2fs | resize2fs) ;;
esac
