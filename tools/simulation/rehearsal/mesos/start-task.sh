#!/usr/bin/env bash
# Starts the container of a task in a rehearsal, from its sandbox and with mounts of its own: start-task.sh ADDRESS DNS USERS COMMAND…
#
# In a machine's network, every address is the machine's own. With ADDRESS, the task gets another network, with a way to that one, also
# for the address DNS. USERS is "one" if the machine has no user id but that of root.
set -euo pipefail

# An address that no task has. The machine answers for it, also to DNS queries.
readonly MACHINE=169.254.1.1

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

# Lets packets for an address on loopback leave the task's network.
route_to_machine() {
  local link=$1 address=$2 target=$3 setting=/proc/sys/net/ipv4/conf/all/route_localnet
  echo 1 >"${setting/all/$link}"
  nsenter "--net=/run/netns/$link" sh -c "echo 1 >$setting"
  ip -n "$link" route add "$target" via "$MACHINE" dev eth0 onlink src "$address" table local
}

# Makes a program of the machine succeed without doing anything.
disable() {
  mount --bind "$(type -P true)" "$(type -P "$1")"
}

main() {
  local address=$1 dns=$2 users=$3 link enter=()
  shift 3
  # a program in an image may open its output by name, which needs a file
  exec >>stdout 2>>stderr </dev/null
  if [[ -n $address ]]; then
    link=t${address//./-}
    connect "$link" "$address"
    if [[ $dns != "$MACHINE" ]]; then route_to_machine "$link" "$address" "$dns"; fi
    enter=(nsenter "--net=/run/netns/$link")
  fi
  # The agent's programs give files to the task's user, who will be this one.
  if [[ $users == one ]]; then disable chown; fi
  # They would refuse limits above those of this computer, which an agent allows.
  if [[ -n ${CDKTF_MESOS_ULIMITS:-} ]]; then disable prlimit; fi
  exec "${enter[@]}" "$@"
}

main "$@"
