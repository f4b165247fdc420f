# shellcheck shell=bash
# Restarts the services that prepare another one only at their own start. Sourced after launcher.sh, periods.sh, mesos.sh,
# view.sh and room.sh; holds functions only.

# The services that restart each time a task has started, in one line: restarts_after TASK
restarts_after() {
  launcher_after "$(<"$LAUNCHER_TASKS/$1.json")" '{"key":"cdktf-mesos:restarts","value":"'
}

# The healthy tasks of services, whichever master launched them, as words FRAMEWORK/NAME: restarts_running "NAME…"
#
# One that is not healthy yet is still starting, or waits for the task that has started. Fails if no leading master answers.
restarts_running() {
  local names=$1 now leader id owner well
  launcher_now now
  view_refresh "$now"
  {
    read -r _ _ leader _ || true
    [[ -n $leader ]] || return 1
    while read -r _ id owner _ _ well _; do
      if [[ $well == well && $id =~ ^(.+)-[0-9]+-[0-9]{14}$ && " $names " == *" ${BASH_REMATCH[1]} "* ]]; then
        printf '%s ' "$owner/${BASH_REMATCH[1]}"
      fi
    done
  } <"$VIEW"
}

# Ends such tasks, so that their units start them again: restarts_end "FRAMEWORK/NAME…" SECONDS
#
# Fails while copies wait for room, unless that takes longer than $RESTART_SEC; SECONDS have passed. They would take the room of these
# tasks, which might then fit nowhere: copies of a service may have to be on different agents.
restarts_end() {
  local now task
  launcher_now now
  view_refresh 0
  if (($2 < RESTART_SEC)) && [[ -n $(room_lacking "$now" '') ]]; then return 1; fi
  for task in $1; do
    if [[ $(<"$VIEW") == *" ${task%%/*} 0 "* ]]; then mesos_end_frameworks "${task#*/}" "${task%%/*}"; fi
  done
}
