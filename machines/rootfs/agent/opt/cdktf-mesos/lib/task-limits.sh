# shellcheck shell=bash
# Limits the swap and the processes of containers. Sourced by mesos-containerizer and prepare-agent; defines functions.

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
