# shellcheck shell=bash
# Reads the output of tasks from their sandboxes on the agents. Sourced after launcher.sh and mesos.sh; holds functions,
# limits and patterns only.

# The most that Mesos returns at once, in bytes.
SANDBOX_MOST=65536
# How far from the end to look for the last lines of a service, in bytes. Health checks write 2 MB a day.
SANDBOX_FAR=$((256 * SANDBOX_MOST))

# Lines that Mesos' executor writes to a task's standard error at each health check; no setting stops it.
# https://github.com/apache/mesos/blob/master/src/checks/checker_process.cpp
SANDBOX_CHECK='[IW][0-9]{4,8} [0-9:.]+ +[0-9]+ (health_checker|checker_process)\.cpp:[0-9]+\] .*'

# Lines that the executor writes there when it starts and ends a task. They would be most of the output of a short job.
SANDBOX_EXECUTOR='[IW][0-9]{4,8} [0-9:.]+ +[0-9]+ (exec|executor|logging|openssl|process)\.cpp:[0-9]+\] .*'
SANDBOX_START="(Overwriting environment variable '.*'|Preparing rootfs at '.*'|Marked '.' as rslave|Changing root to .*.rootfses..*)"
SANDBOX_HIDDEN=''

# From now on, those are left out too, with the trees of processes that it kills.
sandbox_hide_executor() {
  SANDBOX_HIDDEN="/^$SANDBOX_EXECUTOR following process trees:$/,/^\]$/d; /^$SANDBOX_START$/d; /^$SANDBOX_EXECUTOR/d; s/$SANDBOX_EXECUTOR//"
}

# The URL of a file in the sandbox of a run: sandbox_url RUN FILE, where a run is its task, framework and agent, with tabs between.
sandbox_url() {
  local run=$1 file=$2 task framework agent address
  IFS=$'\t' read -r task framework agent _ <<<"$run"
  address=$(mesos_agent_address "$agent") || return
  echo "$address/files/read?path=/frameworks/$framework/executors/$task/runs/latest/$file"
}

sandbox_size() {
  mesos_read "$1&offset=-1" .offset
}

# Prints a part of a file: sandbox_part URL OFFSET LENGTH. The offset can be a range of curl, for several parts.
sandbox_part() {
  local url=$1 offset=$2 length=$3
  mesos_read "$url&offset=$offset&length=$length" .data | tr -d '\0'
}

# Prints the last lines that a service wrote to a file, without those of health checks: sandbox_tail URL SIZE LINES
sandbox_tail() {
  local url=$1 size=$2 lines=$3 span=$SANDBOX_MOST from text=''
  while ((size > 0 && lines > 0)); do
    from=$((size > span ? size - span : 0))
    text=$(sandbox_rest "$url" "$size" "$from" | sandbox_own | tail -n "$lines" && echo .) || return
    text=${text%.}
    if ((from == 0 || span >= SANDBOX_FAR)); then break; fi
    if [[ -n $text ]] && (($(wc -l <<<"${text%$'\n'}") >= lines)); then break; fi
    span=$((span * 16))
  done
  printf '%s' "$text"
}

# Prints a file from an offset to its end, without the line that the offset cuts: sandbox_rest URL SIZE FROM
sandbox_rest() {
  local from=$3
  sandbox_parts "$@" | if ((from > 0)); then sed 1d; else cat; fi
}

# The same with that line. The first part has the odd length, so that curl can read all others on one connection.
sandbox_parts() {
  local url=$1 size=$2 from=$3 first
  first=$(((size - from - 1) % SANDBOX_MOST + 1))
  sandbox_part "$url" "$from" "$first"
  if ((from + first < size)); then
    sandbox_part "$url" "[$((from + first))-$((size - 1)):$SANDBOX_MOST]" "$SANDBOX_MOST"
  fi
}

# Removes the output of health checks. A service's own text can be before it on the same line.
sandbox_own() {
  sed -E "/^$SANDBOX_CHECK/d; s/$SANDBOX_CHECK//; $SANDBOX_HIDDEN"
}

# Why a health check failed last, if the last part of a file contains it: sandbox_failed_check URL SIZE
sandbox_failed_check() {
  local url=$1 size=$2
  sandbox_rest "$url" "$size" "$((size > SANDBOX_MOST ? size - SANDBOX_MOST : 0))" \
    | sed -nE 's/.* health_checker\.cpp:[0-9]+\] (.* failed: .*)/\1/p' | tail -n 1
}
