# shellcheck shell=bash
# Asks agents for the state of tasks without a mesos-execute, because the leader may not know it yet: nobody acknowledges the updates of
# such a task, so its agent sends the first one at once, and later ones up to 10 minutes late. Sourced after launcher.sh, periods.sh and
# mesos.sh; holds functions, a path and a name only.
#
# https://github.com/apache/mesos/blob/1.11.0/src/slave/task_status_update_manager.cpp

# When the agents were asked, and on the next line the state and last status of each task, by framework and id.
AGENTS=$LAUNCHER_RUN/agents

# The name of a framework that a master left when it shut down, see bin/hand-over. The name for a moving task has this suffix.
AGENTS_HANDED_OVER="task without a mesos-execute"

# Asks the agents that run such tasks, unless that was less than $AGENTS_SEC ago: agents_refresh NOW STATE
#
# One that is being drained is deactivated, and answers as before.
agents_refresh() {
  local now=$1 state=$2 asked=0 urls
  if [[ $state != *'"recovered":true'* && $state != *"$AGENTS_HANDED_OVER\""* ]]; then
    if [[ -e $AGENTS ]]; then rm -f "$AGENTS"; fi
    return
  fi
  { read -r asked <"$AGENTS"; } 2>/dev/null || true
  if ((now - asked < AGENTS_SEC)); then return; fi
  mapfile -t urls < <(jq --raw-output '[.frameworks[] | select(.connected | not).tasks[]?.slave_id] as $ids
    | .slaves[]? | select((.active or .deactivated) and (.id as $id | any($ids[]; . == $id))) | .pid | split("@")[1] + "/state"' <<<"$state")
  {
    echo "$now"
    if ((${#urls[@]} > 0)); then mesos_curl "${urls[@]}" || true; fi \
      | jq --slurp --compact-output '[.[].frameworks[]? | .id as $framework | .executors[]? | .tasks[]?, .completed_tasks[]?
        | {key: "\($framework)/\(.id)", value: {state, statuses: .statuses[-1:]}}] | from_entries' || echo '{}'
  } >"$AGENTS.new"
  mv "$AGENTS.new" "$AGENTS"
}

# Corrects /state by what the agents know.
agents_correct() {
  if [[ -e $AGENTS ]]; then
    jq --compact-output --slurpfile known "$AGENTS" --from-file "$LAUNCHER_ROOT/lib/agents.jq"
  else
    cat
  fi
}
