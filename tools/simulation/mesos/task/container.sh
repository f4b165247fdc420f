#!/usr/bin/env bash
# Sets up a container's files and runs its program: its files in /etc, its root directory with the machine's programs in it, its
# sandbox at the path that Mesos uses.
#
# Runs in a mount namespace of its own, as bash -c. Arguments: root (/ without an image), sandbox, directory of the files for /etc
# (may be empty), working directory, program, its arguments. TASK_PATH becomes the program's PATH, and
# TASK_RIGHTS has options of setpriv with its user and capabilities. If TASK_IMAGE is "whole", the image has all its programs, and the
# given program enters it by itself.
set -euo pipefail

readonly root=$1 sandbox=$2 files=$3 workdir=$4
shift 4

bind_file() {
  local target
  target=$(realpath --canonicalize-missing "$root$2")
  [[ -d ${target%/*} ]] || mkdir -p "${target%/*}"
  [[ -e $target ]] || : >"$target"
  mount --bind "$1" "$target"
}

bind_directory() {
  mount --rbind -o X-mount.mkdir "$1" "$root$2"
}

bind_programs() {
  local directory
  for directory in bin sbin lib lib32 lib64 libexec share; do
    if [[ -d /usr/$directory ]]; then bind_directory "/usr/$directory" "/usr/$directory"; fi
  done
  # the same for directories the distribution has not merged into /usr
  for directory in bin sbin lib lib64; do
    if [[ -d /$directory && ! -L /$directory ]]; then bind_directory "/$directory" "/$directory"; fi
  done
  # programs of the image need Node, and the folders mounted above may not contain the machine's
  if [[ -x /usr/local/bin/node ]]; then bind_file /usr/local/bin/node /usr/local/bin/node; fi
}

# Devices of the container's own, as Mesos makes them. Programs in images often write to /dev/stdout, and need shared memory.
make_devices() {
  local device number=0
  mkdir -p "$root/dev"
  mount -t tmpfs -o mode=0755,nosuid tmpfs "$root/dev"
  for device in full null random tty urandom zero; do
    : >"$root/dev/$device"
    mount --bind "/dev/$device" "$root/dev/$device"
  done
  mkdir "$root/dev/pts" "$root/dev/shm"
  mount -t devpts -o newinstance,ptmxmode=0666 devpts "$root/dev/pts"
  mount -t tmpfs -o mode=1777,nosuid,nodev tmpfs "$root/dev/shm"
  ln --symbolic pts/ptmx "$root/dev/ptmx"
  ln --symbolic /proc/self/fd "$root/dev/fd"
  for device in stdin stdout stderr; do ln --symbolic "/proc/self/fd/$((number++))" "$root/dev/$device"; done
}

# Replaces links at which something is mounted: from here, they would lead out of the image.
remove_links() {
  local place
  for place in dev etc mnt proc sys mnt/mesos mnt/mesos/sandbox etc/hosts etc/hostname etc/resolv.conf; do
    if [[ -L $root/$place ]]; then rm "$root/$place"; fi
  done
}

main() {
  local file bound=()
  if [[ $root != / ]]; then
    if [[ ${TASK_IMAGE:-} == whole ]]; then
      remove_links
      make_devices
    else
      bind_programs
      bind_directory /dev /dev
    fi
    bind_directory /sys /sys
    bind_directory /proc /proc
    bind_directory "$sandbox" /mnt/mesos/sandbox
  fi
  for file in hosts hostname resolv.conf; do
    if [[ -n $files && -e $files/$file ]]; then bind_file "$files/$file" "/etc/$file"; fi
  done
  if [[ ${TASK_IMAGE:-} == whole ]]; then exec "$@"; fi
  if [[ -n ${TASK_RIGHTS:-} ]]; then read -ra bound <<<"/usr/bin/setpriv $TASK_RIGHTS"; fi
  export PATH=${TASK_PATH:-$PATH}
  unset TASK_PATH TASK_RIGHTS
  # shellcheck disable=SC2016 # expanded by the shell inside
  exec /usr/sbin/chroot "$root" "${bound[@]}" /bin/sh -c 'cd -- "$0" && exec "$@"' "$workdir" "$@"
}

main "$@"
