#!/bin/bash
# Simulates the database image's entrypoint, which refuses to start without a setting for root's password.
set -euo pipefail

main() {
  if [[ -z ${MYSQL_ROOT_PASSWORD-} && -z ${MYSQL_ALLOW_EMPTY_PASSWORD-} ]]; then
    echo "the database is not initialised: neither MYSQL_ROOT_PASSWORD nor MYSQL_ALLOW_EMPTY_PASSWORD is set" >&2
    exit 1
  fi
  exec "$@"
}

main "$@"
