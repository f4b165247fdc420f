#!/usr/bin/env bash
# Becomes the server, as the user redis and without any capabilities. That needs SETPCAP.
set -euo pipefail

if (($(id -u) == 0)); then
  find . ! -user redis -exec chown redis {} +
  exec setpriv --reuid=redis --regid=redis --clear-groups --nnp --inh-caps=-all --ambient-caps=-all --bounding-set=-all \
    "${BASH_SOURCE[0]}" "$@"
fi
exec "$@"
