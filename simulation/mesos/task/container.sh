#!/usr/bin/env bash
# Mounts the files of a container, as an agent does before the executor starts, and then starts its task.
#
# Runs in a mount namespace of its own. Arguments: kind of image, root (/ without an image), sandbox, directory of the files for /etc, host
# name (may be empty), and a program with its arguments. That program is mesos-containerizer if CDKTF_MESOS_START_INFO is set. Otherwise it is the
# task's, which starts in CDKTF_MESOS_START_FOLDER with CDKTF_MESOS_START_PATH as its PATH. CDKTF_MESOS_START_CGROUP is the folder of the control group that the task sees.
set -euo pipefail
shopt -s nullglob

readonly kind=$1 root=$2 sandbox=$3 files=$4 hostname=$5
shift 5

bind_file() {
  local target=$root$2
  if [[ -L $target ]]; then target=$(realpath --canonicalize-missing "$target"); fi
  [[ -d ${target%/*} ]] || mkdir -p "${target%/*}"
  [[ -e $target ]] || : >"$target"
  mount --bind "$1" "$target"
}

bind_directory() {
  mount --rbind -o X-mount.mkdir "$1" "$root$2"
}

# A simulated image borrows the programs of the machine.
bind_programs() {
  local directory
  for directory in bin sbin lib lib32 lib64 libexec share; do
    if [[ -d /usr/$directory ]]; then bind_directory "/usr/$directory" "/usr/$directory"; fi
  done
}

# A placeholder gets links to as few of them as it needs. Its task may have files, volumes and a working directory anywhere in /usr.
link_programs() {
  bind_directory /usr /placeholder/usr
  mount -o remount,bind,ro "$root/placeholder/usr"
  link_into bin /usr/bin/*
  link_into lib /usr/lib/{*.so*,*-linux-*}
  link_into lib64 /usr/lib64/*
  link_into share /usr/share/{node*,icu*}
}

link_into() {
  local directory=$root/usr/$1
  shift
  mkdir -p "$directory"
  # it fails for names at which a volume is mounted
  ln --symbolic --target-directory "$directory" "${@/#//placeholder}" 2>/dev/null || true
}

borrow_programs() {
  local directory node=/usr/local/bin/node
  if [[ $kind == placeholder ]]; then
    link_programs
    node=/placeholder/node
  else
    bind_programs
  fi
  # directories that the distribution has not merged into /usr
  for directory in bin sbin lib lib64; do
    if [[ -d /$directory && ! -L /$directory ]]; then bind_directory "/$directory" "/$directory"; fi
  done
  # programs of the image need Node, and the folders mounted above may not contain the machine's
  if [[ -x /usr/local/bin/node ]]; then bind_file /usr/local/bin/node "$node"; fi
}

# Devices of the container's own, as Mesos makes them. Programs in images often write to /dev/stdout, and need shared memory.
make_devices() {
  local device number=0
  mount -t tmpfs -o mode=0755,nosuid,X-mount.mkdir tmpfs "$root/dev"
  for device in full null random tty urandom zero; do bind_file "/dev/$device" "/dev/$device"; done
  mount -t devpts -o newinstance,ptmxmode=0666,X-mount.mkdir devpts "$root/dev/pts"
  mount -t tmpfs -o mode=1777,nosuid,nodev,X-mount.mkdir tmpfs "$root/dev/shm"
  ln --symbolic pts/ptmx /proc/self/fd "$root/dev"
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
  local file info=${CDKTF_MESOS_START_INFO:-} folder=${CDKTF_MESOS_START_FOLDER:-} path=${CDKTF_MESOS_START_PATH:-} cgroup=${CDKTF_MESOS_START_CGROUP:-}
  unset "${!CDKTF_MESOS_START_@}" MESOS_TASK_ENVIRONMENT MESOS_WORKING_DIRECTORY
  if [[ -n $hostname ]]; then hostname "$hostname"; fi
  if [[ $root != / ]]; then
    # as in Mesos, the root is a mount of its own
    if [[ -n $info ]]; then mount --rbind "$root" "$root"; fi
    if [[ $kind == whole ]]; then remove_links; else borrow_programs; fi
    if [[ -n $info ]]; then make_devices; else bind_directory /dev /dev; fi
    bind_directory /sys /sys
    if [[ -n $cgroup ]]; then bind_directory "$cgroup" /sys/fs/cgroup; fi
    bind_directory /proc /proc
    bind_directory "$sandbox" /mnt/mesos/sandbox
  fi
  for file in hosts hostname resolv.conf; do
    if [[ -e $files/$file ]]; then bind_file "$files/$file" "/etc/$file"; fi
  done
  # only now an argument, because it has secrets and the processes above this one stay
  if [[ -n $info ]]; then exec "$@" launch "--launch_info=$info" --unshare_namespace_mnt; fi
  # shellcheck disable=SC2016 # expanded by the shell inside
  PATH=$path exec /usr/sbin/chroot "$root" /bin/sh -c 'cd -- "$0" && exec "$@"' "$folder" "$@"
}

main "$@"
