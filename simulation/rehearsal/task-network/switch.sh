#!/usr/bin/env bash
# Holds the namespaces of the switch between agents until its input ends.
set -euo pipefail

# /proc is the host's, so this is the process id that the host needs to enter
read -r pid _ </proc/self/stat
echo "ready $pid"
while read -r _; do :; done
