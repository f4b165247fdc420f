# shellcheck shell=bash
# shellcheck disable=SC2154 # the results of plan.sh
# The metrics of jobs, which the Mesos master serves as a file of its web UI, where agents fetch them. Sourced after launcher.sh, mesos.sh,
# runs.sh and plan.sh; holds functions, paths and a text.

METRICS_FILE=$RUNS/metrics
# The link to that file, and then the folders that were made for it, the deepest first.
METRICS_MADE=$LAUNCHER_JOBS/metrics.made

metrics_text=''

# Adds the metrics of the job that was planned last to $metrics_text: metrics_add JOB NOW MASTER
metrics_add() {
  local labels="{master=\"$3\",name=\"$1\"}" late=0 succeeded
  if plan_is_late "$2"; then late=1; fi
  plan_succeeded succeeded "$1"
  metrics_text+="mesos_job_running$labels $((${#running} > 0))"$'\n'"mesos_job_failed$labels $((${#failed} > 0))"$'\n'
  metrics_text+="mesos_job_late$labels $late"$'\n'"mesos_job_succeeded_timestamp_seconds$labels $succeeded"$'\n'
  if [[ -n $due && -z $running ]]; then metrics_text+="mesos_job_due_timestamp_seconds$labels $due_at"$'\n'; fi
}

# Writes that text if it has changed, and begins another one.
metrics_write() {
  if [[ $metrics_text != "${metrics_written-}" ]]; then
    printf %s "$metrics_text" >"$METRICS_FILE.new"
    mv "$METRICS_FILE.new" "$METRICS_FILE"
  fi
  metrics_written=$metrics_text metrics_text=''
}

# Has the Mesos master on this host serve the file. A package of Mesos may lack the web UI.
metrics_link() {
  local assets made
  if [[ -e $METRICS_MADE ]]; then return; fi
  assets=$(mesos_read "$(launcher_own_address):$MESOS_MASTER_PORT/flags" '.flags.webui_dir // empty')/assets || return
  [[ $assets == /?*/assets ]] || return
  made=$(LC_ALL=C mkdir --parents --verbose "$assets" | sed -n "s/^[^']*'\(.*\)'$/\1/p" | tac) || return
  ln --symbolic --force "$METRICS_FILE" "$assets/cdktf-mesos-jobs" || return
  printf '%s\n' "$assets/cdktf-mesos-jobs" "$made" >"$METRICS_MADE"
}

metrics_unlink() {
  local path
  [[ -e $METRICS_MADE ]] || return 0
  while read -r path; do
    if [[ -L $path ]]; then rm "$path"; else rmdir "$path" 2>/dev/null || true; fi
  done <"$METRICS_MADE"
  rm "$METRICS_MADE"
}
