#!/usr/bin/env bash
# Removes or changes a file of a node, and waits until a check reports exactly that. Then restores the file, and waits until a
# script succeeds, such as the same check: break-file.sh FILE CHANGE READ CHECK WORDS RECOVERY
#
# CHANGE, READ, CHECK and RECOVERY are scripts, WORDS is the regular expression that the check's output must match. Prints the
# matching line; or, with exit code 1, that the check noticed nothing or RECOVERY did not succeed.
set -euo pipefail

# A check takes most of a second of processor time, and a service that starts needs that time too.
readonly KEPT=/run/kept-file RED_SEC=40 HEALTHY_SEC=150 PAUSE_SEC=1
export PATH=/opt/cdktf-mesos/bin:$PATH FILE=$1

said=

ask() {
  said=$(bash -c "$1" 2>&1)
}

complains() {
  ! ask "$1" && grep --quiet --extended-regexp -- "$2" <<<"$said"
}

within() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    if ((SECONDS >= deadline)); then return 1; fi
    sleep "$PAUSE_SEC"
  done
}

put_back() {
  rm -f "$FILE"
  cp --archive --no-dereference "$KEPT" "$FILE"
}

# Prints the problems in the output of a check.
complaints() {
  grep --invert-match '^ok ' <<<"$said" | tail -n 20 || true
}

main() {
  local change=$1 reading=$2 check=$3 words=$4 recovery=$5 seen=
  rm -f "$KEPT"
  cp --archive --no-dereference "$FILE" "$KEPT"
  trap put_back EXIT
  bash -c "$change"
  bash -c "$reading" >/dev/null 2>&1 || true
  if within "$RED_SEC" complains "$check" "$words"; then
    seen=$(grep --extended-regexp --max-count 1 -- "$words" <<<"$said")
  else
    seen="no check reports it: $(complaints)"
  fi
  put_back
  trap - EXIT
  bash -c "$reading" >/dev/null 2>&1 || true
  if ! within "$HEALTHY_SEC" ask "$recovery"; then seen="still unhealthy after the repair: $(complaints)"; fi
  echo "$seen"
  [[ $seen != "no check reports it:"* && $seen != "still unhealthy after the repair:"* ]]
}

main "${@:2}"
