# shellcheck shell=bash
# shellcheck disable=SC2034 # sourced, so used elsewhere
# The first master's records of reboots, which survive its own reboot. Sourced after reboots.sh.
#
# Only this machine's clock counts.

# Why machines that need a reboot have not got it, as a sentence.
TURN_WAITS=$REBOOTS_STATE/waits
# `renew` touches it before each machine.
TURN_HELD=$REBOOTS_STATE/held
# A file for each machine, with the time and the outcome of its last turn.
TURN_TRIED=$REBOOTS_STATE/tried

# A machine that takes longer has not come back.
TURN_BACK_SEC=600

# Whether a file was changed within so many seconds: turn_is_recent FILE SECONDS
turn_is_recent() {
  local changed
  changed=$(stat --format=%Y "$1" 2>/dev/null) && ((EPOCHSECONDS - changed < $2))
}

# Sets $step, $address, $boot and $name, and fails if no machine has its turn.
turn_read() {
  [[ -s $REBOOTS_TURN ]] && read -r step address boot name <"$REBOOTS_TURN"
}

# It must survive a loss of power: turn_write STEP ADDRESS BOOT NAME
turn_write() {
  echo "$*" >"$REBOOTS_TURN.new"
  sync "$REBOOTS_TURN.new"
  mv "$REBOOTS_TURN.new" "$REBOOTS_TURN"
  sync "$REBOOTS_STATE"
}
