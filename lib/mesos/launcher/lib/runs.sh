# shellcheck shell=bash
# The files of jobs, and the record of their runs. Sourced after launcher.sh; holds functions, a path and a limit only.
#
# A run is a task named JOB-TRY-TIME, such as backup-1-20261224020000: the first try of the run that was due at that time, in UTC.
#
# $LAUNCHER_JOBS has for each job:
#
#   JOB.json    its definition, with secrets
#   JOB.job     HASH DECLARED TRIES LIMIT_SEC START_SEC ZONE [SCHEDULE]; DECLARED is the time of the deploy that changed it last
#   JOB.asked   the TIME of the last run that a deploy or a person has asked for
#   JOB.runs    the record, which only run-jobs writes: a line for each run, the newest first, with tabs between
#
#     TASK STATE BEGAN ENDED HASH AGENT FRAMEWORK MESSAGE
#       ENDED: 0 while it runs
#       STATE: that of Mesos, or what this master has concluded:
#         TASK_DROPPED       it has never reached its agent
#         TASK_GONE          its agent no longer has it, as after a reboot
#         TASK_UNREACHABLE   Mesos has lost its agent, which may still run it; with the suffix _EARLY, it had not begun by then
#         TASK_UNKNOWN       this master has missed it, and no agent remembers it
#
# $RUNS/JOB is about the run that this master starts:
#
#   pid       the process of run-job
#   news      its line for the record
#   refusal   when it could not be started, and why
#   output    what mesos-execute has printed

RUNS=$LAUNCHER_RUN/jobs
RUNS_KEPT=100

# Sets an array to the names of all jobs: runs_jobs NAME
runs_jobs() {
  local -n names=$1
  names=("$LAUNCHER_JOBS"/*.job)
  [[ -e ${names[0]} ]] || names=()
  names=("${names[@]##*/}") names=("${names[@]%.job}")
}

runs_require_job() {
  launcher_require_name "$1"
  [[ -e $LAUNCHER_JOBS/$1.job ]] || launcher_die "this master has no job $1; deploy it first"
}

# Sets an array to the lines of a job's record: runs_read NAME JOB
runs_read() {
  if [[ -e $LAUNCHER_JOBS/$2.runs ]]; then mapfile -t "$1" <"$LAUNCHER_JOBS/$2.runs"; else mapfile -t "$1" </dev/null; fi
}

# Puts a line into the record of its job, unless that knows better.
runs_record() {
  local new=$1 task=${1%%$'\t'*} job lines at
  job=${task%-*-*}
  runs_read lines "$job"
  for ((at = 0; at < ${#lines[@]}; at++)); do
    runs_is_before "$task" "${lines[at]%%$'\t'*}" || break
  done
  if [[ ${lines[at]-} != "$task"$'\t'* ]]; then
    lines=("${lines[@]:0:at}" "$new" "${lines[@]:at}")
  elif runs_is_news "$new" "${lines[at]}"; then
    lines[at]=$new
  else
    return 0
  fi
  if ((at >= RUNS_KEPT)) || [[ ! -e $LAUNCHER_JOBS/$job.job ]]; then return 0; fi
  printf '%s\n' "${lines[@]:0:RUNS_KEPT}" >"$LAUNCHER_JOBS/$job.runs.new"
  mv "$LAUNCHER_JOBS/$job.runs.new" "$LAUNCHER_JOBS/$job.runs"
}

# Whether a run of a job comes before another one: runs_is_before TASK OTHER
runs_is_before() {
  local one=${1%-*} other=${2%-*}
  ((${1##*-} < ${2##*-} || (${1##*-} == ${2##*-} && ${one##*-} < ${other##*-})))
}

# Whether a line replaces one about the same run: runs_is_news NEW OLD. An end stays, unless this master has only concluded it.
runs_is_news() {
  local new old
  IFS=$'\t' read -r -a new <<<"$1"
  IFS=$'\t' read -r -a old <<<"$2"
  if [[ ${new[1]} == "${old[1]}" && ${old[3]} != 0 ]]; then return 1; fi
  if [[ ${new[3]} == 0 ]]; then
    [[ ${old[3]} == 0 && ${new[1]} != "${old[1]}" && ${new[1]} != TASK_STAGING ]]
  else
    [[ ${old[3]} == 0 || ${old[1]} =~ ^TASK_(DROPPED|GONE|UNREACHABLE|UNKNOWN) ]]
  fi
}

# Sets a variable to the process of run-job, and fails if the job has none here: runs_process NAME JOB
runs_process() {
  local id='' words=()
  { read -r id <"$RUNS/$2/pid" && mapfile -d '' words <"/proc/$id/cmdline"; } 2>/dev/null || return
  # Just after its start, it is still a copy of run-jobs.
  [[ ${words[*]} == *"$LAUNCHER_ROOT/bin/run-job"* ]] && printf -v "$1" %s "$id"
}

# Says in words how a run is or has ended: runs_tell LINE
runs_tell() {
  local task state began ended message
  IFS=$'\t' read -r task state began ended _ _ _ message <<<"$1"
  if [[ $ended == 0 ]]; then
    echo "$task is $state"
  elif [[ $message == *REASON_MAX_COMPLETION_TIME_REACHED* ]]; then
    echo "$task was ended at its time limit, after $((ended - began)) s; if it needs longer, raise 'timeLimitSec'"
  else
    echo "$task is $state after $((ended - began)) s${message:+: $message}"
  fi
}
