#!/usr/bin/env bash
# Starts the container of a task in a rehearsal, from its sandbox and with mounts of its own: start-task.sh "PROGRAM…" COMMAND…
#
# Each PROGRAM of the machine then does nothing. The task waits for a line of input, which comes when it has its rules.
# A text in that line is the reason why it must not start.
set -euo pipefail

# Makes a program of the machine succeed without doing anything.
disable() {
  mount --bind "$(type -P true)" "$(type -P "$1")"
}

main() {
  local programs=$1 program refusal
  shift
  read -r refusal
  # a program in an image may open its output by name, which needs a file
  exec >>stdout 2>>stderr </dev/null
  if [[ -n $refusal ]]; then
    echo "$refusal" >&2
    return 1
  fi
  for program in $programs; do disable "$program"; done
  exec "$@"
}

main "$@"
