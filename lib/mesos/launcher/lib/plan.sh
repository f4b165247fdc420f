# shellcheck shell=bash
# shellcheck disable=SC2034 # results, for the scripts that source this file
# Which run of a job is next. Sourced after launcher.sh, periods.sh, calendar.sh and runs.sh; holds functions and their results only, and
# asks nobody.

# Set by plan.
last=''         # the line of the last run in the record
running=''      # its task, if that has not ended
due='' due_at=0 # the task of the next run, and when it may start; empty if none is planned
failed=''       # not empty if the last run has failed, and has no try left
unsure_until=0  # until when a lost agent may still have the last run

# The last answer of the calendar for each job, after its question.
declare -gA plan_calendar=()

# Reads the files of a job, and sets the results. Fails if there is no such job: plan JOB NOW
plan() {
  local job=$1 now=$2 hash declared tries limit start zone schedule asked=0 time=0 try=0 at
  local task state began ended its_hash message
  last='' running='' due='' due_at=0 failed='' unsure_until=0
  { read -r hash declared tries limit start zone schedule <"$LAUNCHER_JOBS/$job.job"; } 2>/dev/null || return
  { IFS= read -r last <"$LAUNCHER_JOBS/$job.runs"; } 2>/dev/null || true
  { read -r asked <"$LAUNCHER_JOBS/$job.asked"; } 2>/dev/null || true
  IFS=$'\t' read -r task state began ended its_hash _ _ message <<<"$last"
  if [[ -n $task ]]; then time=${task##*-} try=${task%-*} try=${try##*-}; fi
  if [[ $ended == 0 ]]; then running=$task ended=$now; fi

  case $state/$message in
    TASK_UNREACHABLE/*) unsure_until=$((began + limit)) ;;
    TASK_UNREACHABLE_EARLY/*) unsure_until=$((ended + PULL_SEC + limit)) ;;
    # Its command has not begun, so another try is safe.
    TASK_DROPPED/* | *REASON_CONTAINER_LAUNCH_FAILED* | *REASON_TASK_KILLED_DURING_LAUNCH*) tries=$((tries + LAUNCH_TRIES)) ;;
    TASK_ERROR/*) tries=0 ;;
  esac
  if [[ -n $task && -z $running && $state != TASK_@(FINISHED|UNKNOWN) ]]; then failed=yes; fi
  ended=$((unsure_until > ended ? unsure_until : ended))

  if [[ -n $failed && $its_hash == "$hash" ]] && ((try < tries)); then
    at=$((BACKOFF_SEC << (try < 16 ? try - 1 : 15)))
    failed='' due=$job-$((try + 1))-$time due_at=$((ended + (at < BACKOFF_MOST_SEC ? at : BACKOFF_MOST_SEC)))
  elif ((asked > time)) && calendar_seconds at "$asked" && ((now <= (at > ended ? at : ended) + start)); then
    due=$job-1-$asked due_at=$((at - 1))
  elif [[ -n $schedule ]]; then
    plan_scheduled "$job" "$schedule" "$zone" "$declared" "$time" "${began:-0}"
  fi
  if [[ -n $due ]] && ((due_at < ended + GAP_SEC)); then due_at=$((ended + GAP_SEC)); fi
}

# Plans the first time of the schedule after the last run has begun, so that one run makes up for all that were missed:
# plan_scheduled JOB SCHEDULE ZONE DECLARED TIME BEGAN
plan_scheduled() {
  local job=$1 after=$(($4 > $6 ? $4 : $6)) was_due=0 question answer=0 digits
  # If the clock of its agent is behind, a run seems to begin before it is due.
  if (($5 > 0)); then calendar_seconds was_due "$5"; fi
  if ((was_due > after)); then after=$was_due; fi
  question="$2 $3 $after"
  if [[ ${plan_calendar[$job]-} == "$question="* ]]; then
    answer=${plan_calendar[$job]##*=}
  elif calendar_next answer "$2" "$3" "$after" || calendar_is_valid "$2"; then
    plan_calendar[$job]=$question=$answer
  fi
  if ((answer == 0)); then return; fi
  calendar_digits digits "$answer"
  due=$job-1-$digits due_at=$answer
}

# Whether the planned run should have begun a while ago, for whatever reason: plan_is_late NOW
plan_is_late() {
  [[ -n $due && -z $running ]] && (($1 - due_at > LATE_SEC))
}

# Sets a variable to the end of a job's last success, or to 0: plan_succeeded NAME JOB
plan_succeeded() {
  local state ended
  printf -v "$1" 0
  [[ -e $LAUNCHER_JOBS/$2.runs ]] || return 0
  while IFS=$'\t' read -r _ state _ ended _; do
    if [[ $state == TASK_FINISHED ]]; then printf -v "$1" %s "$ended" && return; fi
  done <"$LAUNCHER_JOBS/$2.runs"
}

# Prints why the planned run does not start, as far as this master knows: plan_hindrance JOB NOW
plan_hindrance() {
  local why=''
  if (($2 < unsure_until)); then
    why="its lost agent may still have the last run, for $((unsure_until - $2)) s more"
  elif [[ -n $due && -z $running ]] && (($2 >= due_at)); then
    { read -r why <"$RUNS/waits"; } 2>/dev/null || true
    if [[ -z $why ]]; then { read -r _ why <"$RUNS/$1/refusal"; } 2>/dev/null || true; fi
  fi
  echo "$why"
}
