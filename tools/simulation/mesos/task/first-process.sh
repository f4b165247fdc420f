#!/usr/bin/env bash
# The first process of a container: runs its command, and ends with its exit code. SIGTERM goes to everything in the container, as from
# Mesos' executor.
set -uo pipefail

mount -t proc proc /proc
"$@" &
task=$!
trap 'kill -TERM -1 2>/dev/null' TERM
wait "$task"
code=$?
while kill -0 "$task" 2>/dev/null; do
  wait "$task"
  code=$?
done
exit "$code"
