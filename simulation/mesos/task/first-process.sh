#!/usr/bin/env bash
# The first process of a container: runs its command as Mesos' executor does, and ends with its exit code.
#
# It also stands for the `mesos-containerizer launch` that is process 1 under the real Mesos: root with all capabilities, on the agent's files.
set -uo pipefail

# Sends SIGTERM to the command, and to all that can be reached from there by children and sessions, which include process groups.
# https://github.com/apache/mesos/blob/1.11.0/3rdparty/stout/include/stout/os/posix/killtree.hpp
# shellcheck disable=SC2317,SC2329 # the trap calls it
signal_tree() {
  local -A reached=([$task]=yes) sessions=()
  local file line pid parent session count=0
  while ((${#reached[@]} + ${#sessions[@]} > count)); do
    count=$((${#reached[@]} + ${#sessions[@]}))
    for file in /proc/[0-9]*/stat; do
      read -r line <"$file" || continue
      pid=${line%% *}
      read -r _ parent _ session _ <<<"${line##*) }"
      [[ -n ${reached[$pid]:-}${reached[$parent]:-}${sessions[$session]:-} ]] || continue
      reached[$pid]=yes
      # that of this process began outside the container
      if ((session > 0)); then sessions[$session]=yes; fi
    done
  done
  kill -TERM "${!reached[@]}"
}

# This argument is only there to be read.
if [[ $1 == --task_environment=* ]]; then shift; fi

# It starts without this, because `exec` would take it for the task's.
export PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/bin

mount -t proc proc /proc
setsid "$@" &
task=$!
# Unlike Mesos, bash would report a killed command in its output.
exec 2>/dev/null
trap signal_tree TERM
while kill -0 "$task"; do wait "$task"; done
# The last wait may have ended for the signal, and the command during the trap.
wait "$task"
