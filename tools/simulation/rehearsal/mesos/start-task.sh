#!/usr/bin/env bash
# Starts the container of a task in a rehearsal, from its sandbox and with mounts of its own: start-task.sh USERS COMMAND…
#
# USERS is "one" if the machine has no user id but that of root. The task waits for a line of input, which comes when it has its rules.
# A text in that line is the reason why it must not start.
set -euo pipefail

# Makes a program of the machine succeed without doing anything.
disable() {
  mount --bind "$(type -P true)" "$(type -P "$1")"
}

main() {
  local users=$1 refusal
  shift
  read -r refusal
  # a program in an image may open its output by name, which needs a file
  exec >>stdout 2>>stderr </dev/null
  if [[ -n $refusal ]]; then
    echo "$refusal" >&2
    return 1
  fi
  # The agent's programs give files to the task's user, who will be this one.
  if [[ $users == one ]]; then disable chown; fi
  # They would refuse limits above those of this computer, which an agent allows.
  if [[ -n ${CDKTF_MESOS_ULIMITS:-} ]]; then disable prlimit; fi
  exec "$@"
}

main "$@"
