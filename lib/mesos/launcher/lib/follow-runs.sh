# shellcheck shell=bash
# shellcheck disable=SC2154 # the results of plan.sh and census.sh
# Keeps the records of jobs up to date. Sourced after view.sh, runs.sh, plan.sh and census.sh; holds functions and their memory.

# The runs in the view: for each task, its framework, and "attached", "alone" or "abandoned". The last has ended without a mesos-execute.
declare -gA follow_shown=()
# Those lines of the view when the leader was last asked, and when the list of agents was last read.
follow_before='' follow_listed=0
# Since when nobody has known a run that had not ended, by its task.
declare -gA follow_missed=()

# Puts lines into the records of the jobs that this master has.
follow_learn() {
  local line task newest
  while IFS= read -r line; do
    task=${line%%$'\t'*} newest=''
    [[ $task =~ ^[a-z0-9-]+$ && -e $LAUNCHER_JOBS/${task%-*-*}.job ]] || continue
    { IFS= read -r newest <"$LAUNCHER_JOBS/${task%-*-*}.runs"; } 2>/dev/null || true
    if [[ $line != "$newest" ]]; then runs_record "$line"; fi
  done
}

# Learns what has happened since the last view: follow_runs NOW JOB…
follow_runs() {
  local now=$1 job lines='' expects='' unclear=()
  follow_view lines
  for job in "${@:2}"; do
    # A short run of another master may be in no view.
    if plan "$job" "$now" && { follow_is_unclear "$now" || { [[ -n $due ]] && ((now >= due_at)); }; }; then expects=yes; fi
  done
  if [[ -z $expects && $lines == "$follow_before" ]]; then return; fi
  if mesos_tasks | jq --raw-output --arg of leader --from-file "$LAUNCHER_ROOT/lib/runs.jq" >"$RUNS/heard"; then
    follow_learn <"$RUNS/heard"
    follow_before=$lines
  fi
  for job in "${@:2}"; do
    if plan "$job" "$now" && follow_is_unclear "$now"; then unclear+=("$last"); fi
  done
  if ((${#unclear[@]} > 0)); then follow_agents "$now" "${unclear[@]}"; else follow_missed=(); fi
}

# Sets $follow_shown, and a variable to a text that changes with it: follow_view NAME
follow_view() {
  local kind id owner gone state lone=' ' text=''
  follow_shown=()
  while read -r kind id owner gone state _; do
    if [[ $kind == alone ]]; then lone+="$id "; fi
    [[ $kind == task && $id =~ -[0-9]+-[0-9]{14}$ && -e $LAUNCHER_JOBS/${id%-*-*}.job ]] || continue
    text+="$id $state $gone "
    if [[ $gone != 0 ]]; then
      follow_shown[$id]="$owner abandoned"
    elif [[ $lone == *" $owner "* || $state == TASK_@(UNREACHABLE|UNKNOWN) ]]; then
      follow_shown[$id]="$owner alone"
    else
      follow_shown[$id]="$owner attached"
    fi
  done <"$VIEW"
  printf -v "$1" %s "$text"
}

# Whether only its agent can say how the last run of the planned job is: follow_is_unclear NOW
follow_is_unclear() {
  [[ -n $running && ${follow_shown[$running]-} != *" attached" ]] || (($1 < unsure_until))
}

# Asks the agents of runs, and concludes what has become of those that nobody knows: follow_agents NOW LINE…
follow_agents() {
  local now=$1 line task agent is_stale=''
  local -A asked=()
  for line in "${@:2}"; do
    IFS=$'\t' read -r task _ _ _ _ agent _ <<<"$line"
    if [[ -n ${census_agents[$agent]-} ]]; then asked[$agent]=yes; fi
  done
  census_ask "$RUNS/heard" "${!asked[@]}"
  follow_learn <"$RUNS/heard"
  for line in "${@:2}"; do
    IFS=$'\t' read -r task _ _ _ _ agent _ <<<"$line"
    if [[ -z ${census_answered[$agent]-} ]]; then is_stale=yes; fi
    if follow_is_known "$task" || [[ -v census_agents[$agent] && -z ${census_answered[$agent]-} ]]; then
      unset "follow_missed[$task]"
    elif ((now - ${follow_missed[$task]:=$now} >= UNLISTED_SEC)); then
      follow_conclude "$line" "$now"
    fi
  done
  if [[ -n $is_stale ]] && ((now - follow_listed >= UNLISTED_SEC / 3)) && census_list; then follow_listed=$now; fi
}

# Whether the agent that was just asked has a task. One whose framework was removed before it began stays in the agent's queue for ever,
# so a task that has not begun counts only while the leader lists it too.
follow_is_known() {
  local state
  state=$(awk -F '\t' -v task="$1" '$1 == task { print $2 }' "$RUNS/heard")
  [[ -n $state && ($state != TASK_STAGING || -n ${follow_shown[$1]-}) ]]
}

# Records the end of a run that its agent does not know, or whose agent Mesos has given up: follow_conclude LINE NOW
follow_conclude() {
  local now=$2 task state began ended hash agent framework limit=0
  IFS=$'\t' read -r task state began ended hash agent framework _ <<<"$1"
  { read -r _ _ _ limit _ <"$LAUNCHER_JOBS/${task%-*-*}.job"; } 2>/dev/null || true
  if [[ -z ${census_answered[$agent]-} ]]; then
    if [[ $ended != 0 ]]; then return; fi
    if [[ $state == TASK_ST@(AGING|ARTING) ]]; then set -- TASK_UNREACHABLE_EARLY; else set -- TASK_UNREACHABLE; fi
    set -- "$1" "its agent was lost"
  elif ((now - began > limit + PULL_SEC + UNLISTED_SEC)); then
    set -- TASK_UNKNOWN "no agent remembers how it ended"
  elif [[ $state == TASK_STAGING ]]; then
    set -- TASK_DROPPED "it did not reach its agent"
  else
    set -- TASK_GONE "its agent no longer has it"
  fi
  runs_record "$task"$'\t'"$1"$'\t'"$began"$'\t'"$now"$'\t'"$hash"$'\t'"$agent"$'\t'"$framework"$'\t'"$2"
}
