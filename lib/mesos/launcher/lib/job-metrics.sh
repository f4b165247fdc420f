# shellcheck shell=bash
# shellcheck disable=SC2154 # the results of plan.sh
# The metrics of jobs, which the Mesos master serves as a file of its web UI, where agents fetch them. Sourced after launcher.sh, mesos.sh,
# runs.sh and plan.sh; holds functions, paths and a text.

METRICS_FILE=$RUNS/metrics
# shellcheck disable=SC2034 # its name at /assets, for the scripts that source this file
METRICS_ASSET=cdktf-mesos-jobs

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

# Writes that text if it has changed, and begins another one. Mesos leaks a file descriptor each time it serves an empty file.
metrics_write() {
  if [[ $metrics_text != "${metrics_written-none}" ]]; then
    printf '%s\n' "${metrics_text%$'\n'}" >"$METRICS_FILE.new"
    mv "$METRICS_FILE.new" "$METRICS_FILE"
  fi
  metrics_written=$metrics_text metrics_text=''
}
