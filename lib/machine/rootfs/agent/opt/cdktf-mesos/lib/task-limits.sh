# shellcheck shell=bash
# shellcheck disable=SC2016,SC2154 # jq expands its own variables; those of bash are shared with the other steps
# Gives a task its limits on memory, swap, CPUs and processes, its ulimits and capabilities. Sourced by mesos-containerizer and
# prepare-agent; holds functions.

# Forbids a container to swap, and limits its processes and threads: limit_container /sys/fs/cgroup/mesos/CONTAINER
#
# Mesos writes neither file, and refuses --cgroups_limit_swap with control groups version 2. The task sees only the group `leaf` below this
# one, so it cannot raise the limits. A quarter is more than the 15% that systemd gives a service, and less than the half that the kernel
# gives a user, whom several tasks may share.
limit_container() {
  # A kernel without swap accounting has no such file.
  if [[ -w $1/memory.swap.max ]]; then echo 0 >"$1/memory.swap.max"; fi
  limit_threads "$1" 25
}

# Limits a control group to a share of the processes and threads that the kernel allows: limit_threads GROUP PERCENT
limit_threads() {
  local threads ids
  [[ -w $1/pids.max ]] || return 0
  threads=$(</proc/sys/kernel/threads-max) ids=$(</proc/sys/kernel/pid_max)
  echo "$(((threads < ids ? threads : ids) * $2 / 100))" >"$1/pids.max"
}

# Limits the container's share of each 100 ms. The inner copy is for programs that size themselves by it.
limit_cpus() {
  [[ -n ${settings[CPU_LIMIT]:-} && -e $memory/../cpu.max ]] || return 0
  local quota
  LC_ALL=C printf -v quota '%.0f 100000' "${settings[CPU_LIMIT]}e5"
  echo "$quota" >"$memory/../cpu.max"
  if [[ -e $memory/cpu.max ]]; then echo "$quota" >"$memory/cpu.max"; fi
}

# Lowers the container's limit on processes. It also counts the executor's threads, and up to 16 for our init and for health checks.
limit_processes() {
  [[ -n ${settings[PROCESS_LIMIT]:-} && -e $memory/../pids.max ]] || return 0
  local most limit
  most=$(<"$memory/../pids.max")
  limit=$(($(<"$memory/../pids.current") + 16 + 10#${settings[PROCESS_LIMIT]//[^0-9]/}))
  if [[ $most == max ]] || ((limit < most)); then echo "$limit" >"$memory/../pids.max"; fi
}

# Shows a task its memory limit, by which Java and Node size themselves. With control groups version 2, Mesos sets the limit and the
# reservation above the group that the task sees.
#
# If the task may grow and the agent runs out, the kernel ends its whole container, which the launcher recognises by the dead executor.
# The inner limit is a little lower, so that the task reaches that one first. Then only one process is killed, and Mesos reports the limit.
# https://docs.kernel.org/admin-guide/cgroup-v2.html#memory-interface-files
limit_memory() {
  local limit reserved=0
  [[ -e $memory/memory.max ]] || return 0
  export CDKTF_MESOS_MEMORY_EVENTS=$memory/memory.events
  limit=$(<"$memory/../memory.max")
  if [[ -e $memory/../memory.low ]]; then reserved=$(<"$memory/../memory.low"); fi
  if [[ $limit != max ]] && ((0 < reserved && reserved < limit)); then
    limit=$((limit - 1048576))
    echo 1 >"$memory/../memory.oom.group"
    rank_for_oom "$reserved"
  fi
  echo "$limit" >"$memory/memory.max"
}

# Makes the kernel choose this task before all else, while it uses more than it has reserved: rank_for_oom RESERVED_BYTES
#
# The kernel kills the process with the most memory, to which oom_score_adj adds thousandths of all there is. So the first score ranks
# processes by what they use beyond their reservation, as in Kubernetes. That misses a task with many small processes, hence the loop.
rank_for_oom() {
  local all score
  all=$(<"$memory/../../memory.max")
  if [[ $all == max ]]; then all=$(awk '$1 == "MemTotal:" { printf "%.0f", $2 * 1024 }' /proc/meminfo); fi
  score=$(($1 < all ? 999 - 999 * $1 / all : 0))
  echo "$score" >/proc/self/oom_score_adj
  (follow_usage "$1" "$score" &) </dev/null &>/dev/null
}

# Gives the highest score while the task is beyond its reservation: follow_usage RESERVED_BYTES SCORE_WITHIN. It starts no programs, and
# ends with the container.
follow_usage() {
  local statistics pid score last=$2 pattern=$'\nanon ([0-9]+).*\nshmem ([0-9]+)'
  exec 3<> <(:)
  while ! read -r -t 1 -u 3 && [[ -e $memory/memory.stat ]]; do
    read -r -d '' statistics <"$memory/memory.stat" || true
    [[ $'\n'$statistics =~ $pattern ]] || continue
    score=$((BASH_REMATCH[1] + BASH_REMATCH[2] > $1 ? 1000 : $2))
    if ((score == last)); then continue; fi
    last=$score
    while read -r pid; do echo "$score" >"/proc/$pid/oom_score_adj" || true; done <"$memory/cgroup.procs"
  done
}

# Configures Mesos to set the ulimits and the capabilities, as its last steps. A non-root user has its capabilities by now.
limit_process() {
  local given limit name soft hard limits=''
  if [[ -n ${settings[ADDED_CAPABILITIES]:-} ]]; then
    # A definition can add no others to those of mesos-agent.service.
    change_launch_info '(.bounding_capabilities | objects | .capabilities) += ["AUDIT_WRITE", "SETFCAP" | select(inside($added))]' \
      --arg added "${settings[ADDED_CAPABILITIES]}"
  fi
  if [[ -n ${settings[DROPPED_CAPABILITIES]:-} ]]; then
    change_launch_info '(.bounding_capabilities, .effective_capabilities | objects | .capabilities | arrays) -= ($dropped | split(" "))' \
      --arg dropped "${settings[DROPPED_CAPABILITIES]}"
  fi
  [[ -n ${settings[ULIMITS]:-} ]] || return 0
  read -r -a given <<<"${settings[ULIMITS]}"
  for limit in "${given[@]}"; do
    # Linux has no unlimited number of open files.
    if [[ $limit == nofile=* ]]; then limit=${limit//unlimited/$(</proc/sys/fs/nr_open)}; fi
    [[ $limit =~ ^([a-z]+)=([0-9]+|unlimited):([0-9]+|unlimited)$ ]] || continue
    name=${BASH_REMATCH[1]} soft=${BASH_REMATCH[2]} hard=${BASH_REMATCH[3]}
    try_ulimit "$name" "$hard"
    limits+="{\"type\": \"RLMT_${name^^}\", \"soft\": ${soft/unlimited/-1}, \"hard\": ${hard/unlimited/-1}},"
  done
  change_launch_info '.rlimits.rlimits += $ulimits' --argjson ulimits "[${limits%,}]"
}

# Fails with the fix if the kernel refuses a hard limit, of which Mesos would only name the error: try_ulimit NAME HARD
try_ulimit() {
  local refusal most
  refusal=$(exec prlimit --pid "$BASHPID" "--$1=$2" 2>&1) || true
  [[ -n $refusal ]] || return 0
  most=$(prlimit "--$1" --raw --noheadings --output HARD)
  if [[ $1 == nofile ]] && prlimit "--nofile=$(</proc/sys/fs/nr_open)" true 2>/dev/null; then most=$(</proc/sys/fs/nr_open); fi
  echo "'ulimits.$1' must be at most $most on this agent, got $2; its kernel says: ${refusal##*: }" >&2
  exit 1
}
