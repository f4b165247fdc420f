# shellcheck shell=bash
# The pauses between two rounds of checks. Sourced by status.sh. User-data has no space for it, and nobody waits before Terraform uploads it.

# Processor time that commands had used before the last round, in hundredths of a second.
STATUS_USED=

status_pause() {
  status_rest
  status_await_start
}

# Pauses for three times the processor time of the last round, so that checks leave most of a slow machine to the units that start.
# wait_until has paused for a second already.
status_rest() {
  local stat used seconds
  read -ra stat </proc/$$/stat
  used=$((stat[15] + stat[16]))
  seconds=$(((used - ${STATUS_USED:-$used}) * 3 / 100 - 1))
  STATUS_USED=$used
  if ((seconds > 0)); then sleep "$((seconds < 30 ? seconds : 30))"; fi
}

# The next round waits up to four seconds for a unit that starts.
status_await_start() {
  for _ in {1..16}; do
    [[ $STATUS_STARTING && $(systemctl show --property=ActiveState --value "$STATUS_STARTING.service") == activating ]] || break
    sleep 0.25
  done
}
