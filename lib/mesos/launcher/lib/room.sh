# shellcheck shell=bash
# Lets the first copy of every service start before further copies take its room, as when an agent is lost, and tasks with volumes before
# all others, as only one agent can run them. Sourced after launcher.sh, periods.sh, record.sh, view.sh and units.sh;
# holds functions and a time only.

# When this unit first let another one go first.
room_since=''

# Turns a decision to start a copy into a wait while one that goes before it lacks room, for at most $ROOM_SEC. The decision is in the
# variable RESULT: room_yield RESULT TASK NOW
room_yield() {
  local copy=${2%-*} now=$3 first
  if [[ ${!1} != start ]] || room_is_fixed "$2"; then return; fi
  first=$(room_lacking "$now" -1 room_awaits_turn)
  if [[ -z $first && ${copy##*-} != 1 ]]; then first=$(room_lacking "$now"); fi
  if [[ -z $first ]] || ((now - ${room_since:=$now} >= ROOM_SEC)); then return; fi
  printf -v "$1" 'wait %s must start first' "$first"
}

# A first copy that is wanted here and does not run, or nothing: room_lacking NOW [SUFFIX [TEST]]. With an empty suffix, any copy
# counts. One that was stopped by hand has no unit, and one that fails for another reason than a lack of room rests in between.
room_lacking() {
  local now=$1 suffix=${2--1} counts=${3:-room_is_anywhere} file copy task seen until
  seen=$(<"$VIEW")
  for file in "$LAUNCHER_TASKS"/*"$suffix".wanted; do
    copy=${file##*/} copy=${copy%.wanted}
    if [[ $seen =~ $'\n'"task $copy-"[0-9]{14}" "[^\ ]+" 0 " ]] || ! read -r task _ <"$file"; then continue; fi
    until=0
    read -r until _ <"$LAUNCHER_RUN/$task/rest" || true
    if units_is_enabled "$task" && ((until <= now)) && "$counts" "$task"; then
      echo "$copy"
      return
    fi
  done 2>/dev/null
}

# Whether a task needs a port or a volume of its agent. Such copies wait for an agent, and not for room.
room_is_fixed() {
  [[ $(<"$LAUNCHER_TASKS/$1.json") =~ '"name":"ports","type":"RANGES"'|'"host_path":"' ]]
}

room_is_anywhere() {
  ! room_is_fixed "$1"
}

# Whether a task has volumes, and does not wait for their agent.
room_awaits_turn() {
  ! record_has_decided "$1" 'wait*its volumes*' && [[ $(<"$LAUNCHER_TASKS/$1.json") == *'"host_path":"'* ]]
}
