#!/usr/bin/env bash
# Builds a machine's view of the file system inside fresh namespaces and holds them until its input ends.
#
# Runs as the first process of its own PID namespace: when it ends, the kernel ends everything in the machine.
# Its input is a pipe from the rehearsal, so it also ends when the rehearsal is killed.
set -euo pipefail

# Debian's PATH lacks these for users other than root, and chroot is in one of them
PATH=$PATH:/usr/sbin:/sbin

# Shows a path of the host in the machine, by default at the same place: bind_read_only PATH [PLACE]
bind_read_only() {
  mount --rbind "$1" "$root${2:-$1}"
  mount -o remount,bind,ro "$root${2:-$1}"
}

mount_usr() {
  bind_read_only /usr
  mount --bind "$root/local" "$root/usr/local"
  # directories where the distribution has not merged them into /usr; otherwise links, which were created with the tree
  local directory
  for directory in /bin /sbin /lib /lib64; do
    if [[ -d $root$directory && ! -L $root$directory ]]; then bind_read_only "$directory"; fi
  done
  if [[ -d $root/etc/alternatives ]]; then bind_read_only /etc/alternatives; fi
}

# Masters and simulated images need Node, and that of the host may be outside /usr. Some builds find their libraries in ../lib.
mount_node() {
  local place=/usr/local/lib/host-node
  # Deploys leave a Node alone that they have not installed, so they download none.
  mkdir -p "$root/opt/cdktf-mesos-node"
  ln --symbolic --force "$place/bin/node" "$root/opt/cdktf-mesos-node/node"
  mkdir -p "$root$place"/{bin,lib}
  : >"$root$place/bin/node"
  bind_read_only "$1" "$place/bin/node"
  if [[ -d ${1%/*}/../lib ]]; then bind_read_only "${1%/*}/../lib" "$place/lib"; fi
  ln --symbolic --force "$place/bin/node" "$root/usr/local/bin/node"
}

mount_devices() {
  local device
  for device in null zero full random urandom tty; do
    : >"$root/dev/$device"
    mount --bind "/dev/$device" "$root/dev/$device"
  done
  mount -t devpts -o newinstance,ptmxmode=0666 devpts "$root/dev/pts"
}

mount_proc() {
  mount -t proc proc "$root/proc"
  # a kernel setting belongs to the host, which a rehearsal must not change
  mount --bind "$root/proc/sys" "$root/proc/sys"
  mount -o remount,bind,ro "$root/proc/sys"
}

# Routes every address back to the machine itself, where the rehearsal answers for the address's owner.
connect_network() {
  ip link set lo up
  ip address add "$1/32" dev lo
  ip route add local default dev lo src "$1"
  # the metadata address of EC2 has no owner here, whatever a task tries
  ip route add prohibit 169.254.169.254 table local
}

main() {
  root=$1
  # /proc is still the host's here, so this is the process id that the host needs to enter
  local pid rest
  read -r pid rest </proc/self/stat

  mount --bind "$root" "$root"
  hostname "$2"
  connect_network "$3"
  mount_usr
  mount_node "$4"
  mount_devices
  mount_proc
  # Containers need namespaces of their own, which Linux refuses to processes whose root is not that of all mounts.
  cd "$root"
  mount --no-mtab --move . /
  # shellcheck disable=SC2016 # expanded by the shell inside
  exec chroot . /bin/bash -c 'cd / && echo "ready $0" && while read -r _; do :; done' "$pid"
}

main "$@"
