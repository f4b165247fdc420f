#!/bin/bash
# Simulates the entrypoint of a database or message queue that keeps running.
set -euo pipefail
# shellcheck source=../../../../server/usr/local/lib/serve.sh
source /usr/local/lib/serve.sh

main() {
  if [[ ${1-} != "$STAND_IN_SERVER" ]]; then
    echo "docker-entrypoint.sh: exec: ${1-}: not found" >&2
    exit 127
  fi
  if [[ -n ${STAND_IN_DATA-} ]]; then mkdir -p "$STAND_IN_DATA"; fi
  echo "$*: ready for connections"
  serve "$STAND_IN_PORT" store
}

main "$@"
