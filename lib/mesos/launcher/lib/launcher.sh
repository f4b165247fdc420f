# shellcheck shell=bash
# Paths and functions for run-once, which the command `run` sends to a master.

# shellcheck disable=SC2034 # used by the scripts that source this file
LAUNCHER_ROOT=$(cd "${BASH_SOURCE[0]%/*}/.." && pwd)
# shellcheck disable=SC2034 # as above
LAUNCHER_SECRETS=/etc/cdktf-mesos/secrets
LAUNCHER_RUN=/run/cdktf-mesos
LAUNCHER_FACTS=/etc/cdktf-mesos/facts.env

launcher_log() {
  printf '%s: %s\n' "${0##*/}" "$*" >&2
}

launcher_die() {
  launcher_log "$@"
  exit 1
}

# Task names are also file names and DNS labels.
launcher_require_name() {
  [[ $1 =~ ^[a-z]([a-z0-9-]*[a-z0-9])?$ ]] || launcher_die "a task's name is a DNS label, got '$1'"
}

# Only one mesos-execute at a time looks for an offer. Side by side, each would see only what the others leave of an agent, find
# it too small, and wait forever.
launcher_lock_offers() {
  exec 8>"$LAUNCHER_RUN/offers.lock"
  flock 8
}

launcher_unlock_offers() {
  exec 8>&-
}

# The address at which other machines reach this one, or nothing. libprocess would use the one that the host name resolves to,
# which may be loopback. Our own nodes know theirs; on other hosts, this sends no packet.
launcher_own_address() {
  local line
  if [[ -e $LAUNCHER_FACTS ]]; then
    while IFS= read -r line || [[ -n $line ]]; do
      if [[ $line =~ ^NODE_ADDRESS=\"(.+)\"$ ]]; then
        echo "${BASH_REMATCH[1]}"
        return
      fi
    done <"$LAUNCHER_FACTS"
  fi
  line=$(ip -4 -oneline route get 192.0.2.1 2>/dev/null) || true
  if [[ $line =~ \ src\ ([0-9.]+) ]]; then echo "${BASH_REMATCH[1]}"; fi
}
