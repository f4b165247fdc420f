#!/usr/bin/env bash
# Holds the lab's namespaces until its input ends: processes, mounts, and a network without a connection to any other.
#
# Runs as the first process of its own PID namespace: when it ends, the kernel ends every machine, and the mounts and the network
# go with them. Its input is a pipe from the lab, so it also ends when the lab is killed.
set -euo pipefail

# Creates the bridge that connects all machines. The lab itself is the gateway of every subnet and provides the services of a VPC.
connect_network() {
  local address
  ip link set lo up
  for address in "$@"; do ip address add "$address/32" dev lo; done
  # Without an address of its own, the bridge takes that of a machine, and changes it when this one is off. The others would then
  # reach no other subnet for half a minute.
  ip link add lab mtu 9001 address 02:00:00:00:00:01 type bridge
  ip link set lab up
  echo 1 >/proc/sys/net/ipv4/ip_forward
}

main() {
  # /proc is still the host's here, so this is the process id by which the host can enter
  local pid rest
  read -r pid rest </proc/self/stat

  mount --make-rprivate /
  mount -t proc proc /proc
  # systemd-nspawn and ip keep files in /run, which must not mix with the host's
  mount -t tmpfs -o mode=0755 lab /run
  mkdir /run/netns
  connect_network "$@"
  echo "ready $pid"
  while read -r _; do :; done
}

main "$@"
