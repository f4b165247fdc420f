#!/usr/bin/env bash
# Runs a command in the sandbox that uses the host's network, and so needs the host's files for names again: with-host-names.sh COMMAND…
set -euo pipefail

for file in hosts resolv.conf nsswitch.conf; do
  # a host may lack one of them, which the sandbox then has not replaced
  if [[ -e /etc/$file ]]; then umount "/etc/$file"; fi
done
exec "$@"
