# shellcheck shell=bash
# Reports why a copy of a service does not start. Sourced after launcher.sh, mesos.sh and sandbox.sh; holds functions only.

# Reports on a wanted task, and on what Mesos ran of its definition: report_copy TASK HASH LEADER
report_copy() {
  local task=$1 hash=$2 leader=$3 copy=${1%-*} run=$LAUNCHER_RUN/$1 attempts
  # There are none without an offer.
  attempts=$(mesos_tasks | report_attempts "$hash" 2>/dev/null) || true
  {
    report_part "last attempts to run $copy:" report_states "$attempts"
    # Another master may run the copy. Then there is nothing here.
    if [[ -s $run/history ]]; then report_part "last states of $task:" tail -n 12 "$run/history"; fi
    if [[ -s $run/output || -s $run/earlier ]]; then report_part "last output of mesos-execute for $task:" report_output "$run"; fi
    if [[ -n $attempts ]]; then
      report_written "$copy" "$attempts"
      report_older_agents "$attempts"
      report_folder_image "$attempts"
    else
      report_part "what is free on the agents:" report_free
      report_without_spread "$task"
      report_full_agent "$task"
    fi
    sed -n "/its volumes/s/^wait /$copy waits: /p" "$run/decision" 2>/dev/null || true
    echo "to see more, on the master at ${leader:-the address that leads}: sudo journalctl -u $(launcher_unit "$task")"
  } >&2
}

# Prints a heading and the output of a command, indented: report_part HEADING COMMAND…
report_part() {
  local heading=$1 text
  text=$("${@:2}" 2>/dev/null) || true
  [[ -n $text ]] || text="(nothing is known)"
  printf '%s\n  %s\n' "$heading" "${text//$'\n'/$'\n  '}"
}

# Prints why the last failed run of a definition has not found its user, and fails if it has. The agent's mesos-containerizer writes that.
report_unknown_user() {
  local attempt
  attempt=$(mesos_tasks | report_attempts "$1" | grep $'\tTASK_FAILED\t' | tail -n 1) || return
  report_from_sandbox "$attempt" stderr sandbox_tail 15 \
    | sed -nE "s@^the image has no '.*' in /etc/(passwd|group)\$@&; correct 'user', or give its number@p" | grep .
}

# The last three runs of a definition, the newest last: task, framework, agent, state, reason and message, with tabs between.
report_attempts() {
  jq --raw-output --arg hash "$1" '[.get_tasks | (.tasks, .completed_tasks, .unreachable_tasks)[]?
      | select(any(.labels.labels[]?; .key == "cdktf-mesos:definition" and .value == $hash))]
    | sort_by(.statuses[-1].timestamp // 0) | .[-3:][]
    | ([.statuses[]? | select(.reason != "REASON_FRAMEWORK_REMOVED")] | last // {}) as $status
    | [.task_id.value, .framework_id.value, .agent_id.value, $status.state // .state, $status.reason // "", $status.message // ""]
    | @tsv'
}

report_states() {
  local attempts=$1 task state reason message
  while IFS=$'\t' read -r task _ _ state reason message; do
    if [[ -n $task ]]; then echo "$task: $state${reason:+, $reason}${message:+, $message}"; fi
  done <<<"$attempts"
}

# The end of what the last attempt with any output wrote. An attempt that has just begun has none yet, and one without a container
# never will. Many services write errors to standard output.
report_written() {
  local copy=$1 attempts=$2 attempt stream text found=''
  local -A names=([stdout]="standard output" [stderr]="standard error")
  while IFS= read -r attempt && [[ -z $found ]]; do
    for stream in stdout stderr; do
      text=$(report_from_sandbox "$attempt" "$stream" sandbox_tail 15 2>/dev/null) || true
      if [[ -z $text ]]; then continue; fi
      found=yes
      report_part "end of what $copy wrote to its ${names[$stream]}:" printf '%s' "$text"
    done
    text=$(report_from_sandbox "$attempt" stderr sandbox_failed_check 2>/dev/null) || true
    if [[ -n $text ]]; then report_part "last failed health check of $copy:" printf '%s' "$text"; fi
  done < <(tac <<<"$attempts")
  if [[ -z $found ]]; then echo "$copy has written nothing"; fi
}

# Reads a file of an attempt by a function of sandbox.sh: report_from_sandbox ATTEMPT FILE FUNCTION [ARGUMENT]…
report_from_sandbox() {
  local attempt=$1 file=$2 function=$3 url size
  url=$(sandbox_url "$attempt" "$file") || return
  size=$(sandbox_size "$url") || return
  "$function" "$url" "$size" "${@:4}"
}

# Names the agents of the attempts that an earlier release set up: they lack the programs with which today's images run. Agents of other
# clusters do not have our folders.
report_older_agents() {
  local agent address older
  while read -r agent; do
    address=$(mesos_agent_address "$agent") || continue
    older=$(mesos_read "$address/flags" '.flags | (.network_cni_config_dir // "" | startswith("/etc/cdktf-mesos/"))
      and (.launcher_dir | startswith("/run/cdktf-mesos") | not)' 2>/dev/null) || continue
    if [[ $older == true ]]; then
      echo "the agent at ${address%:*} was set up by an earlier release: it cannot pull OCI images, and runs every image as root." \
        "If this image needs more, renew the agents: npx cdktf-mesos renew"
    fi
  done < <(cut -f 3 <<<"$1" | sort --unique)
}

# Agents of earlier releases take the masters' images for those of a registry, and look for its name.
report_folder_image() {
  local agent address
  while read -r agent; do
    address=$(mesos_agent_address "$agent") || continue
    echo "the agent at ${address%:*} was set up by an earlier release, and cannot get images from a folder; renew the agents: npx cdktf-mesos renew"
  done < <(grep -i 'resolve host: cdktf-mesos\.local' <<<"$1" | cut -f 3 | sort --unique)
}

# Agents of the first release do not offer the resource that keeps copies apart: report_without_spread TASK
report_without_spread() {
  grep --quiet --no-messages '"name":"spread"' "$LAUNCHER_TASKS/$1.json" || return 0
  mesos_ask /slaves | jq --raw-output '.slaves[] | select(.active and .resources.spread == null)
    | "the agent at \(.hostname) was set up by an earlier release, and cannot keep copies apart; add new agents, "
    + "or deploy without spread (in the app: with one copy) and renew the agents: npx cdktf-mesos renew"' 2>/dev/null || true
}

# Names the agent with the volumes of a task, if other tasks have taken the room there: report_full_agent TASK
report_full_agent() {
  grep --quiet --no-messages '"name":"volume-' "$LAUNCHER_TASKS/$1.json" || return 0
  mesos_ask /slaves | jq --raw-output --arg copy "${1%-*}" --slurpfile task "$LAUNCHER_TASKS/$1.json" '
    ($task[0].resources | map({(.name): .scalar.value}) | add) as $needs | .slaves[] | .resources as $own
    | select(.active and all($needs | keys[] | select(startswith("volume-")); $own[.] != null))
    | select($own.cpus - .used_resources.cpus < $needs.cpus - 0.0001 or $own.mem - .used_resources.mem < $needs.mem)
    | "\($copy) needs \($needs.cpus) CPUs and \($needs.mem) MiB on \(.hostname), which has its volumes. To make room, restart "
    + "a service there that keeps no data (npx cdktf-mesos restart SERVICE), and deploy again"' 2>/dev/null || true
}

# What is free on each agent.
report_free() {
  mesos_ask /slaves | jq --raw-output '.slaves[] | select(.active)
    | "\(.hostname): cpus \(((.resources.cpus - .used_resources.cpus) * 1000 | round) / 1000)"
    + ", mem \(.resources.mem - .used_resources.mem)"
    + ", ports \(.resources.ports // "none") without \(.used_resources.ports // "none")"'
}

# The output of the last try, after that of the try before it if the last one has not ended: report_output RECORD
report_output() {
  local run=$1
  if [[ -s $run/earlier ]]; then
    report_ends_of "$run/earlier"
    echo "the next try has begun:"
  fi
  report_ends_of "$run/output"
}

# The beginning and the end of a file. mesos-execute reports a wrong argument first, before a page of usage, and all else last.
report_ends_of() {
  local file=$1 lines
  lines=$(wc -l <"$file")
  if ((lines <= 18)); then
    cat "$file"
  else
    head -n 3 "$file"
    echo ...
    tail -n 14 "$file"
  fi
}
