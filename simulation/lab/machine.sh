#!/usr/bin/env bash
# Runs one machine from power-on to power-off, including reboots.
#
# Runs in the lab's namespaces. Takes MACHINE_DIRECTORY, MACHINE_NAME, MACHINE_MAC, MACHINE_GATEWAY (address/bits), TREE,
# CONTROL_GROUPS (directories), MACHINE_HIERARCHY (v1, v2 or hybrid), and MACHINE_IMAGE (the disk of another machine),
# SHARED_NODE (Node.js for the simulators), MACHINE_ACCELERATOR (for qemu), MACHINE_PERSONALITY, MACHINE_VAR_MIB,
# MACHINE_MESOS_DISK and MACHINE_MEMORY_MIB, which may be empty, from its environment.
set -euo pipefail

# Exit code of systemd-nspawn when the machine wants to reboot.
readonly REBOOT=133

# Exit codes when systemd-nspawn cannot set the machine up, and when its systemd cannot start.
readonly NOT_STARTED='^(1|255)$'

# Its /dev/disk, into which attach-disk.sh puts devices.
readonly DISKS=/run/disks/$MACHINE_NAME

# Its link to the lab's bridge. It is named after the machine's address: a destroyed machine leaves its end of the link, which would
# answer for its successor at the same address.
readonly LINK=v${MACHINE_MAC//:/}

VAR=()
# Pairs of HOST_PATH:MACHINE_PATH.
SHARED=()

# shellcheck source=virtual/qemu.sh
source "$(dirname "${BASH_SOURCE[0]}")/virtual/qemu.sh"

# Joins control groups of the machine's own. Otherwise two machines would share the groups that systemd-nspawn creates beside the
# one it is started in.
join_control_groups() {
  local group
  for group in $CONTROL_GROUPS; do
    mkdir -p "$group"
    share_controllers "$(dirname "$group")"
    echo 0 >"$group/cgroup.procs"
  done
}

# Passes on all controllers of the host's version 2 groups, so that a machine's groups can limit the same resources.
share_controllers() {
  [[ -e $1/cgroup.controllers ]] || return 0
  sed 's/[^ ]\+/+&/g' "$1/cgroup.controllers" >"$1/cgroup.subtree_control"
}

# Limits a container to nine tenths of its size, as a real machine loses up to a tenth to its firmware and kernel. Its /proc/meminfo has
# only the totals, because a file cannot follow the use.
limit_memory() {
  local group kib meminfo=/run/meminfo-$MACHINE_NAME
  [[ -n $MACHINE_MEMORY_MIB ]] || return 0
  kib=$((MACHINE_MEMORY_MIB * 1024 * 9 / 10))
  for group in $CONTROL_GROUPS; do
    if [[ -e $group/memory.max ]]; then
      echo "${kib}K" >"$group/memory.max"
      if [[ -e $group/memory.swap.max ]]; then echo 0 >"$group/memory.swap.max"; fi
    elif [[ -e $group/memory.limit_in_bytes ]]; then
      echo "${kib}K" >"$group/memory.limit_in_bytes"
      echo 0 >"$group/memory.swappiness"
    else
      continue
    fi
    printf '%s: %s kB\n' MemTotal "$kib" SwapTotal 0 >"$meminfo"
    # systemd-nspawn looks inside the machine for the source of a mount in /proc.
    SHARED+=("$meminfo:$meminfo" "$meminfo:/proc/meminfo")
    return
  done
  echo "lab: a machine of $MACHINE_MEMORY_MIB MiB needs the memory controller of control groups, which this host lacks; use '--virtual'"
  return 1
}

# Mounts the machine's disk: an overlay of its own changes over the shared tree. If the host's file system cannot hold the
# changes, they are kept in memory.
mount_disk() {
  local disk=$MACHINE_DIRECTORY/disk root=$MACHINE_DIRECTORY/root
  if mountpoint --quiet "$root"; then return; fi
  mkdir -p "$disk" "$root"
  mount_overlay "$disk" "$root" 2>/dev/null || {
    mount -t tmpfs -o mode=0755 tmpfs "$disk"
    mount_overlay "$disk" "$root"
  }
  trust "$MACHINE_DIRECTORY/seed/certificate.pem" "$root"
  if [[ -d $MACHINE_DIRECTORY/image ]]; then cp --recursive "$MACHINE_DIRECTORY/image/." "$root"; fi
}

# Makes a machine trust a certificate, also after update-ca-certificates has run there.
trust() {
  cat "$1" >>"$2/etc/ssl/certs/ca-certificates.crt"
  install -D --mode=0644 "$1" "$2/usr/local/share/ca-certificates/lab.crt"
}

# Mounts a separate file system of limited size for /var, so that it can fill up.
mount_var() {
  local new=$MACHINE_DIRECTORY/disk/var
  [[ -n $MACHINE_VAR_MIB ]] || return 0
  VAR=(--bind="$new:/var")
  if mountpoint --quiet "$new"; then return; fi
  mkdir -p "$new"
  mount -t tmpfs -o "mode=0755,size=${MACHINE_VAR_MIB}m" tmpfs "$new"
  cp --archive "$MACHINE_DIRECTORY/root/var/." "$new"
}

# Gives Mesos a folder that is on no overlay, so that it can mount overlays for its containers.
add_mesos_disk() {
  local new=$MACHINE_DIRECTORY/disk/mesos
  [[ -n ${MACHINE_MESOS_DISK-} && -z $MACHINE_VAR_MIB ]] || return 0
  VAR=(--bind="$new:/var/lib/mesos")
  if [[ ! -e $new && -n $MACHINE_IMAGE && -e $MACHINE_IMAGE/mesos ]]; then cp --archive "$MACHINE_IMAGE/mesos" "$new"; fi
  mkdir -p "$new"
}

mount_overlay() {
  mkdir -p "$1/upper" "$1/work"
  if [[ -z $MACHINE_IMAGE ]]; then
    mkdir -p "$1/docker"
  elif [[ ! -e $1/docker ]]; then
    cp --archive "$MACHINE_IMAGE/docker" "$1/docker"
  fi
  mount -t overlay -o "lowerdir=${MACHINE_IMAGE:+$MACHINE_IMAGE/upper:}$TREE,upperdir=$1/upper,workdir=$1/work" overlay "$2"
}

# Shares host programs with the machine: Node.js, and those for the images of Prometheus, whose packages would start services there.
share_programs() {
  local program
  # The last is the folder with the templates of Debian's Alertmanager.
  for program in /usr/bin/prometheus /usr/bin/prometheus-{node-exporter,alertmanager} /usr/share/prometheus/alertmanager; do
    if [[ -x $program ]]; then SHARED+=("$program:$program"); fi
  done
  SHARED+=("$SHARED_NODE:/usr/bin/node")
}

# Creates a new network at each boot, because the addresses and rules of the last boot end with it.
connect_network() {
  remove_link
  ip netns delete "$MACHINE_NAME" 2>/dev/null || true
  ip netns add "$MACHINE_NAME"
  ip link add "$LINK" mtu 9001 type veth peer name eth0 mtu 9001 address "$MACHINE_MAC" netns "$MACHINE_NAME"
  add_link
}

remove_link() {
  ip link delete "$LINK" 2>/dev/null || true
}

add_link() {
  ip address replace "$MACHINE_GATEWAY" dev lab
  ip link set "$LINK" master lab up
  # a VPC delivers no multicast
  bridge link set dev "$LINK" mcast_flood off
}

# Gives the attached disks other names, as a boot may do with NVMe devices.
rename_disks() {
  local link node
  mkdir -p "$DISKS/by-id"
  for link in "$DISKS"/by-id/*; do
    [[ -e $link ]] || continue
    node=nvme${SRANDOM}n1
    mv "$(readlink --canonicalize "$link")" "$DISKS/$node"
    ln --symbolic --force "../$node" "$link"
  done
}

# Boots the machine. Docker's storage has its own mount because it cannot be on an overlay, and Docker's containers need keyrings.
# Of the kernel's settings, a machine can change only those of its network.
boot() {
  case $MACHINE_HIERARCHY in
    v1) export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=0 ;;
    v2) export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 ;;
    hybrid) ;; # as the host has it
  esac
  SYSTEMD_NSPAWN_API_VFS_WRITABLE=network systemd-nspawn --quiet \
    --register=no --keep-unit --machine="$MACHINE_NAME" --directory="$MACHINE_DIRECTORY/root" \
    ${MACHINE_PERSONALITY:+--personality="$MACHINE_PERSONALITY"} "${VAR[@]}" "${SHARED[@]/#/--bind-ro=}" \
    --network-namespace-path="/run/netns/$MACHINE_NAME" \
    --capability=CAP_NET_ADMIN --system-call-filter="@keyring bpf" \
    --bind-ro="$MACHINE_DIRECTORY/seed:/var/lib/cloud/seed/nocloud" \
    --bind="$MACHINE_DIRECTORY/disk/docker:/var/lib/docker" --bind="$DISKS:/dev/disk" \
    --resolv-conf=off --timezone=off --link-journal=no --console=read-only \
    --setenv=TERM=dumb --setenv=SYSTEMD_COLORS=0 --boot -- --show-status=1
}

main() {
  local status=$REBOOT tries=1
  join_control_groups
  share_programs
  if [[ -n $MACHINE_ACCELERATOR ]]; then boot_virtual; fi
  limit_memory
  mount_disk
  mount_var
  add_mesos_disk
  while ((status == REBOOT)); do
    connect_network
    rename_disks
    status=0
    boot || status=$?
    echo "lab: systemd-nspawn has ended with exit code $status"
    # The machine counts as started once it has a first process, so nobody would notice that it is off.
    if [[ $status =~ $NOT_STARTED ]] && ((tries++ < 3)); then status=$REBOOT; fi
  done
  return "$status"
}

main
