# shellcheck shell=bash
# What a launcher keeps of a task in $LAUNCHER_RUN/TASK. Sourced after launcher.sh, and after periods.sh for record_refusal; holds
# functions and a limit only.
#
#   updates   states since its unit's process started
#   history   all states, with reasons and messages
#   output    what mesos-execute printed last
#   earlier   what it printed in the try before, until the last one has ended
#   health    what its health check found last
#   rest      when run-task may try again, and how many quick failures in a row there were
#   decision  what run-task decided last, see decide.sh

RECORD_HISTORY_LINES=200

# Begins the record of a new process. Its output stays until mesos-execute runs again: after a failure that may take minutes, and
# a report needs it.
record_begin() {
  local run=$LAUNCHER_RUN/$1
  install -d -m 0700 "$run"
  : >"$run/updates"
  rm -f "$run/health"
  if [[ -e $run/history ]]; then
    tail -n "$RECORD_HISTORY_LINES" "$run/history" >"$run/history.new"
    mv "$run/history.new" "$run/history"
  fi
}

# Begins the output of another try. It shows little until it has ended, so a report needs the one before it too.
record_next_try() {
  local run=$LAUNCHER_RUN/$1
  if [[ -s $run/output ]]; then printf '%s\n' "$(<"$run/output")" >"$run/earlier"; fi
  : >"$run/output"
}

record_add_state() {
  local run=$LAUNCHER_RUN/$1 state=$2 line
  printf -v line '%(%s)T %s' -1 "$state"
  echo "$line" >>"$run/updates"
  echo "$line" >>"$run/history"
}

# Prints and keeps a line of mesos-execute, or one about it.
record_add_line() {
  local task=$1 line=$2 run=$LAUNCHER_RUN/$1 state
  printf '%s\n' "$line"
  printf '%s\n' "$line" >>"$run/output"
  case $line in
    "Received status update "*)
      state=${line#Received status update }
      record_add_state "$task" "${state%% *}"
      ;;
    "  healthy?: 1") echo healthy >"$run/health" ;;
    "  healthy?: 0") echo sick >"$run/health" ;;
    "  reason: "* | "  message: "* | "  resource limit violation: "*) printf '    %s\n' "${line#  }" >>"$run/history" ;;
  esac
}

# Records why a task is not launched: record_add_refusal TASK STATE MESSAGE
record_add_refusal() {
  record_add_state "$1" "$2"
  record_add_line "$1" "  message: $3"
}

# The last state since the unit's process started, or nothing before the first.
record_last_state() {
  local updates=$LAUNCHER_RUN/$1/updates
  [[ -s $updates ]] || return 0
  tail -n 1 "$updates" | cut -d ' ' -f 2
}

# Whether Mesos has refused the definition. This may not be the last state: mesos-execute ends at once.
record_tells_refusal() {
  record_has_state "$1" TASK_ERROR
}

# Without a process, as a wait asks several times a second.
record_may_be_refused() {
  record_has_state "$1" TASK_ERROR || record_has_state "$1" NO_SECRET || record_has_state "$1" TASK_FAILED
}

record_has_state() {
  local state
  { while read -r _ state; do if [[ $state == "$2" ]]; then return; fi; done <"$LAUNCHER_RUN/$1/updates"; } 2>/dev/null
  return 1
}

# Prints why a task cannot start without a change by the user; fails if it can. A new right to read a secret takes some seconds to
# become effective, so the first failures do not count.
record_refusal() {
  local task=$1 run=$LAUNCHER_RUN/$1 failures=0
  if record_tells_refusal "$task"; then
    echo "Mesos refuses the definition (TASK_ERROR); correct the task and deploy again"
  elif record_has_state "$task" NO_SECRET && { read -r _ failures <"$run/rest"; } 2>/dev/null && ((failures >= SECRET_TRIES)); then
    sed -n 's/^  message: //p' "$run/output"
  elif record_has_state "$task" BAD_VOLUME; then
    sed -n 's/^  message: \(the volume at \)/\1/p' "$run/output" | grep .
  else
    # the agent's curl says this
    record_has_state "$task" TASK_FAILED \
      && sed -n "s/^  message: .*\\(the image is for .*[^']\\)'*$/\\1/p" "$run/output" | grep .
  fi
}

# Whether a task runs and, if its definition has a health check, is healthy.
record_tells_well() {
  local task=$1 check health=''
  [[ $(record_last_state "$task") == TASK_RUNNING ]] || return 1
  check=$(jq --raw-output '.health_check.type // empty' "$LAUNCHER_TASKS/$task.json")
  read -r health 2>/dev/null <"$LAUNCHER_RUN/$task/health" || true
  [[ -z $check || $health == healthy ]]
}

# Whether a unit stands by because its task runs without a mesos-execute.
record_tells_alone() {
  record_has_decided "$1" 'standby* without a mesos-execute'
}

# Whether a unit launches its task, or tries to, instead of leaving that to others.
record_tells_launching() {
  record_has_decided "$1" start || record_has_decided "$1" go || record_has_decided "$1" unlisted
}

# Whether a unit waits until the update comes to its copy.
record_tells_queued() {
  record_has_decided "$1" 'wait * must be updated first'
}

# Whether the last decision of a unit matches a pattern: record_has_decided TASK PATTERN
record_has_decided() {
  local decision=''
  { read -r decision <"$LAUNCHER_RUN/$1/decision"; } 2>/dev/null || true
  # shellcheck disable=SC2053 # it is a pattern
  [[ $decision == $2 ]]
}
