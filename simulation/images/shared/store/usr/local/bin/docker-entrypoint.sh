#!/bin/bash
# Simulates the entrypoint of a database or message queue that keeps running.
set -euo pipefail
# shellcheck source=../../../../server/usr/local/lib/serve.sh
source /usr/local/lib/serve.sh

main() {
  if [[ ${1-} == -* ]]; then set -- "$STAND_IN_SERVER" "$@"; fi
  if [[ ${1-} != "$STAND_IN_SERVER" ]]; then exec "$@"; fi
  # Redis saves each change only if it is asked to.
  if [[ $* == "redis-server "*"--appendonly yes"* ]]; then export STAND_IN_DATA=/data; fi
  # the real image has this folder, also for another user or with a read-only root
  if [[ -n ${STAND_IN_DATA-} ]]; then mkdir -p "$STAND_IN_DATA" 2>/dev/null || true; fi
  echo "$*: ready for connections"
  serve "$STAND_IN_PORT" store
}

main "$@"
