#!/usr/bin/env bash
# Sends the name and arguments of this command to the rehearsal that booted the machine, and relays its answer.
#
# The answer comes as lines: 1 for standard output, 2 for standard error, x for the exit code.
set -euo pipefail

# text is read as bytes, whatever its encoding
LC_ALL=C

# mesos-execute ignores SIGPIPE, as all programs with libprocess do: it goes on when the reader of its output is gone.
is_tolerant() {
  [[ ${0##*/} == mesos-execute ]]
}

main() {
  local port token line
  if is_tolerant; then trap '' PIPE; fi
  read -r port token </run/rehearsal/control
  exec 3<>"/dev/tcp/127.0.0.1/$port"
  printf '%s\0' "$token" "${0##*/}" "$$" "$PWD" "$#" "$@" >&3
  while IFS= read -r line <&3; do
    case ${line:0:1} in
      1) printf '%s\n' "${line:1}" || is_tolerant ;;
      2) printf '%s\n' "${line:1}" >&2 || is_tolerant ;;
      *) exit "${line:1}" ;;
    esac
  done
  echo "${0##*/}: the rehearsal went away" >&2
  exit 1
}

main "$@"
