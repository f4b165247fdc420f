# shellcheck shell=bash
# Finds the output of a task for run-once, which the command `run` sends to a master. Sourced after launcher.sh and mesos.sh.

# The URL of a file in the sandbox of a run: sandbox_url RUN FILE, where a run is its task, framework and agent, with tabs between.
sandbox_url() {
  local run=$1 file=$2 task framework agent address
  IFS=$'\t' read -r task framework agent _ <<<"$run"
  address=$(mesos_agent_address "$agent") || return
  echo "$address/files/read?path=/frameworks/$framework/executors/$task/runs/latest/$file"
}
