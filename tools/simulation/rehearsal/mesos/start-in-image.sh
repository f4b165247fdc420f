#!/usr/bin/env bash
# Starts a task of an image in a rehearsal, with a network, processes and mounts of its own: start-in-image.sh ADDRESS SANDBOX COMMAND…
#
# In a machine's network, every address is the machine's own. Another one gets a way to it here. Without ADDRESS, the task uses that network.
set -euo pipefail

# An address that no task has. The machine answers for it, also to DNS queries.
readonly MACHINE=169.254.1.1

# Programs that make namespaces of their own need a root that is a mount, and the machine's is a folder.
if [[ $1 != --inside ]]; then
  # shellcheck disable=SC2016 # expanded by the shell inside
  exec unshare --mount --propagation unchanged bash -c 'mount --rbind / /mnt && exec chroot /mnt "$0" --inside "$@"' "$0" "$@"
fi

connect() {
  local link=$1 address=$2
  ip netns add "$link"
  ip link add "$link" type veth peer name eth0 netns "$link"
  ip link set "$link" up
  ip route add "$address/32" dev "$link" table local
  ip -n "$link" link set lo up
  ip -n "$link" address add "$address/32" dev eth0
  ip -n "$link" link set eth0 up
  ip -n "$link" route add "$MACHINE" dev eth0
  ip -n "$link" route add default via "$MACHINE"
  # for tasks on the same machine; its own /proc allows no changes
  mount -t proc proc /proc
  echo 1 >/proc/sys/net/ipv4/ip_forward
}

main() {
  local address=$1 sandbox=$2 link enter=()
  shift 2
  cd "$sandbox"
  # a program in an image may open its output by name, which needs a file
  exec >>stdout 2>>stderr </dev/null
  if [[ -n $address ]]; then
    link=t${address//./-}
    connect "$link" "$address"
    enter=(nsenter "--net=/run/netns/$link")
  fi
  exec "${enter[@]}" unshare --mount --uts --pid --fork --kill-child=SIGKILL "$@"
}

main "${@:2}"
