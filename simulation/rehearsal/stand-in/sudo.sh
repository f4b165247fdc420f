#!/usr/bin/env bash
# Runs a command as sudo does for a user who is already root.
set -euo pipefail

main() {
  while [[ ${1-} == -* ]]; do
    case $1 in
      --) shift && break ;;
      -n | -E | -H) shift ;;
      -u) shift 2 ;;
      *) echo "sudo: the rehearsal's stand-in does not know option '$1'" >&2 && exit 1 ;;
    esac
  done
  exec /usr/bin/env "$@"
}

main "$@"
