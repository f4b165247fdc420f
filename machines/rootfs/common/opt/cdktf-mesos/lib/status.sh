# shellcheck shell=bash
# shellcheck disable=SC2034 # status-pauses.sh reads STATUS_STARTING
# Checks, each with an outcome: ok; waiting, for what may come by itself; failed. Sourced after node.sh, with USAGE.

STATUS_CHECKS=()
# The last unit that the checks have found starting.
STATUS_STARTING=

if [[ -e $NODE_ROOT/lib/status-pauses.sh ]]; then node_use status-pauses; fi

status_add() {
  STATUS_CHECKS+=("$1" "$2" "${3//$'\n'/; }")
}

# A command's output is the detail. If the command fails, the check is still waiting.
status_ask() {
  local name=$1 outcome=ok detail
  shift
  detail=$("$@" 2>&1) || outcome=waiting
  status_add "$name" "$outcome" "${detail:-no answer}"
}

# A unit that must be up, and a command that looks whether it does its work.
status_unit() {
  local unit=$1 state words
  state=$(systemctl show --property=ActiveState --value "$unit.service")
  if [[ $state == active ]]; then
    status_ask "$@"
  else
    if [[ $state == activating ]]; then STATUS_STARTING=$unit; fi
    # what its programs have said, not what systemd says of them
    words=$(journalctl --quiet --lines 1 --output cat --no-pager "_SYSTEMD_UNIT=$unit.service") || true
    status_add "$unit" waiting "$state${words:+, last words: $words}"
  fi
}

# Whether any check has this outcome.
status_has() {
  local i
  for ((i = 1; i < ${#STATUS_CHECKS[@]}; i += 3)); do
    if [[ ${STATUS_CHECKS[i]} == "$1" ]]; then return; fi
  done
  return 1
}

status_is_ok() {
  ! status_has waiting && ! status_has failed
}

# Nothing is left to wait for: all checks pass, or one has failed permanently.
status_is_settled() {
  if [[ -e $NODE_ROOT/lib/status-pauses.sh ]]; then status_pause; fi
  STATUS_CHECKS=() STATUS_STARTING=
  "$@"
  status_is_ok || status_has failed
}

report_text() {
  local i
  for ((i = 0; i < ${#STATUS_CHECKS[@]}; i += 3)); do
    printf '%-8s %-15s %s\n' "${STATUS_CHECKS[i + 1]}" "${STATUS_CHECKS[i]}" "${STATUS_CHECKS[i + 2]}"
  done
}

# Built with printf: where the boot failed early, there is no jq.
report_json() {
  local i separator='' checks=("${STATUS_CHECKS[@]//\\/\\\\}")
  checks=("${checks[@]//\"/\\\"}")
  checks=("${checks[@]//[[:cntrl:]]/ }")
  printf '{"generation":"%s","ok":%s,"checks":[' "${NODE_GENERATION:-}" "$(status_is_ok && echo true || echo false)"
  for ((i = 0; i < ${#checks[@]}; i += 3)); do
    printf '%s{"name":"%s","outcome":"%s","detail":"%s"}' "$separator" "${checks[@]:i:3}"
    separator=,
  done
  printf ']}\n'
}

# The last log lines of each unhealthy unit.
report_tails() {
  local i unit
  for ((i = 0; i < ${#STATUS_CHECKS[@]}; i += 3)); do
    unit=${STATUS_CHECKS[i]}.service
    if [[ ${STATUS_CHECKS[i + 1]} != ok ]] && systemctl cat "$unit" >/dev/null 2>&1; then
      printf 'last lines of %s:\n' "$unit"
      journalctl --unit "$unit" --lines 15 --no-pager --output short-iso 2>&1 | sed 's/^/  /'
    fi
  done
}

# [--json] [--wait SECONDS] ARG…, then checks with those arguments: status_main "$@" calls checks ARG….
status_main() {
  local json='' seconds=0
  while [[ ${1:-} == --* ]]; do
    case $1 in
      --json) json=1 ;;
      --wait)
        [[ ${2:-} =~ ^[0-9]+$ ]] || node_usage "$USAGE"
        seconds=$2
        shift
        ;;
      *) node_usage "$USAGE" ;;
    esac
    shift
  done
  wait_until "$seconds" status_is_settled checks "$@" || true
  if [[ -n $json ]]; then report_json; else report_text; fi
  if status_is_ok; then return; fi
  if ((seconds > 0)); then report_tails >&2; fi
  return 1
}
