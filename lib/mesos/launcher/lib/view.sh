# shellcheck shell=bash
# What the leading master knows, in a file that all units of a host share, so that they ask only once. Sourced after launcher.sh,
# mesos.sh, periods.sh and agents.sh; holds functions and a path only. VIEW_SEC is the greatest age of a view.
#
#   view TIME ADDRESS ELECTED LACKING
#     TIME: when the leader was asked
#     ADDRESS: the leader's; this and the rest are missing if no leading master answered
#     ELECTED: when it was elected
#     LACKING: how many agents have not registered with it since, or 1 if it knows none at all
#   alone FRAMEWORK GONE
#     a framework whose task lives without a mesos-execute, and when that was first seen: their master was lost while it led
#   moving FRAMEWORK
#     a framework whose task is to end once another one runs its copy, see move.sh
#   task ID FRAMEWORK GONE STATE WELL HASH SINCE
#     GONE: 0, or for a task that does not run and has no mesos-execute, when its framework was first seen without one
#     WELL: "well", or "-" if it does not run, is not healthy, or its agent does not answer
#     HASH: that of its definition
#     SINCE: when it entered its state
#   routed COPY FRAMEWORK AGENT RANK ADDRESS STARTED DRAIN PORTS
#     a task with routes
#     RANK: 2 if it is well, 1 if its last check has failed or its agent does not answer, 0 if it cannot serve
#     DRAIN: the seconds that its open requests get
#   size AGENTS TASKS
#     their numbers, if any task has routes

VIEW=$LAUNCHER_RUN/view

# Asks the leading master if the view is too old, or not newer than a time: view_refresh [TIME]
view_refresh() {
  local after=${1:-0}
  if view_is_recent "$after"; then return; fi
  [[ -d $LAUNCHER_RUN ]] || install -d -m 0755 "$LAUNCHER_RUN"
  exec 7>"$VIEW.lock"
  flock 7
  if ! view_is_recent "$after"; then view_ask; fi
  exec 7>&-
}

view_is_recent() {
  local after=$1 asked now
  launcher_now now
  [[ -e $VIEW ]] && read -r _ asked _ <"$VIEW" && ((asked > after && now - asked < VIEW_SEC))
}

view_ask() {
  local now state sum known=''
  launcher_now now
  touch "$VIEW"
  if ! state=$(mesos_ask /state); then
    echo "view $now" >"$VIEW.new"
  else
    agents_refresh "$now" "$state"
    if [[ -e $AGENTS ]]; then known=$(<"$AGENTS"); fi
    read -r sum _ < <(sha256sum <<<"$known$state")
    if view_shows "$sum"; then
      view_again "$now" >"$VIEW.new"
    elif ! agents_correct <<<"$state" | view_lines "$now" >"$VIEW.new"; then
      echo "view $now" >"$VIEW.new"
      sum=''
    fi
    echo "$now $sum" >"$VIEW.of"
  fi
  mv "$VIEW.new" "$VIEW"
}

# Whether the view was made of a state with this checksum. Since then, in the same second, the leader may have failed to answer, or
# a unit of an earlier release may have written a view.
view_shows() {
  local sum=$1 asked leader of='' its_sum=''
  read -r _ asked leader _ <"$VIEW" || true
  { read -r of its_sum <"$VIEW.of"; } 2>/dev/null || true
  [[ -n $leader && $of == "$asked" && $its_sum == "$sum" ]]
}

# The same view with a new time. jq would need a tenth of a second on a small machine, every few seconds.
view_again() {
  local view
  view=$(<"$VIEW")
  printf 'view %s %s\n' "$1" "${view#view * }"
}

view_lines() {
  jq --raw-output --rawfile before "$VIEW" --argjson now "$1" --from-file "$LAUNCHER_ROOT/lib/view.jq"
}

# The frameworks that run a copy without a mesos-execute, one a line: view_alone COPY
view_alone() {
  local copy=$1 kind id owner alone=' '
  while read -r kind id owner _; do
    if [[ $kind == alone ]]; then
      alone+="$id "
    elif [[ $kind == task && ${id%-*} == "$copy" && $alone == *" $owner "* ]]; then
      echo "$owner"
    fi
  done <"$VIEW"
}
