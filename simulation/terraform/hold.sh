#!/usr/bin/env bash
# Holds the network and the mounts in which a rehearsal runs Terraform, until its input ends: hold.sh [SOURCE TARGET]…
#
# Every address of this network is local, so nothing outside can be reached, and the rehearsal answers at the addresses of
# its machines. Each SOURCE is mounted over a TARGET that exists: the user's own keys are replaced by the rehearsal's.
set -euo pipefail

main() {
  local pid rest
  read -r pid rest </proc/self/stat

  ip link set lo up
  ip route add local default dev lo
  # the metadata address of EC2 has no owner here, whatever a script tries
  ip route add prohibit 169.254.169.254 table local
  # a host may have no IPv6
  ip -6 route add local default dev lo 2>/dev/null || true
  while (($# > 1)); do
    mount --bind "$1" "$2"
    shift 2
  done
  echo "ready $pid"
  while read -r _; do :; done
}

main "$@"
