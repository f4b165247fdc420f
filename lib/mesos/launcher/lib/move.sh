# shellcheck shell=bash
# Gives the tasks of an agent their successors before the agent goes. Sourced after periods.sh, mesos.sh, agents.sh, view.sh and units.sh;
# holds functions only.
#
# A unit runs one mesos-execute, so the old task must go on without its own. The name of its framework tells the units that it moves:
# they start the copy again, and end the old task once the new one has been healthy for a while, see decide.sh.

# Moves what can start first and has room elsewhere, and waits for that. The agent gets no offers afterwards: move_tasks AGENT_ID
move_tasks() {
  local id=$1 movable closed='' task framework apart frameworks=()
  movable=$(mesos_ask /state | jq --raw-output --arg agent "$id" --from-file "$LAUNCHER_ROOT/lib/movable.jq" 2>/dev/null) || true
  if [[ -z $movable ]]; then return; fi
  # Masters of earlier releases do not allow this. A successor could then start on the same agent, unless copies are kept apart.
  if mesos_change_agent DEACTIVATE_AGENT "$id"; then closed=yes; fi
  while read -r task framework apart; do
    if [[ -z $closed && $apart != true ]]; then continue; fi
    # Wait for it even without an answer: a busy master may have detached it anyway.
    frameworks+=("$framework")
    mesos_detach "$framework" "moving $AGENTS_HANDED_OVER" </dev/null || continue
    launcher_log "${task%-*} goes on until its successor is healthy"
    # If this host launched the task, restart its unit now. Otherwise the unit would pause first, as after a crash.
    if units_is_enabled "$task" && grep --quiet --no-messages --fixed-strings "$framework" "$LAUNCHER_RUN/$task/output"; then
      units_restart "$task" || true
    fi
  done <<<"$movable"
  if ((${#frameworks[@]} > 0)); then move_await "${frameworks[@]}"; fi
}

# Waits until these frameworks have ended, as long as successors are on their way: move_await FRAMEWORK…
move_await() {
  local begin=$SECONDS hopeful_at=$SECONDS left
  while sleep 1; do
    view_refresh
    left=$(move_left "$@")
    if [[ -z $left ]]; then return; fi
    if [[ $left == *" followed"* ]]; then hopeful_at=$SECONDS; fi
    if ((SECONDS - begin >= MOVE_SEC || SECONDS - hopeful_at >= SUCCESSOR_SEC)); then break; fi
  done
  launcher_log "no healthy successor after $((SECONDS - begin))s: $(cut -d ' ' -f 1 <<<"$left" | paste -s -d ' ')"
}

# Prints the copy of each of these frameworks that still runs, and "followed" if it has another task: move_left FRAMEWORK…
move_left() {
  local leader kind id owner gone copy left=() others=' '
  {
    read -r _ _ leader _ || true
    if [[ -z $leader ]]; then echo unknown; fi
    while read -r kind id owner gone _; do
      if [[ $kind != task || $gone != 0 ]]; then continue; fi
      if [[ " $* " == *" $owner "* ]]; then left+=("${id%-*}"); else others+="${id%-*} "; fi
    done
  } <"$VIEW"
  for copy in "${left[@]}"; do
    if [[ $others == *" $copy "* ]]; then echo "$copy followed"; else echo "$copy"; fi
  done
}
