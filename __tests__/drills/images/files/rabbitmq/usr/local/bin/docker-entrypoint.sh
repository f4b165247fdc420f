#!/usr/bin/env bash
# Prepares its folders as root, and becomes the server as rabbitmq.
set -euo pipefail

if (($(id -u) == 0)); then
  mkdir -p /var/log/rabbitmq
  chown -R rabbitmq /var/lib/rabbitmq /var/log/rabbitmq
  exec gosu rabbitmq "${BASH_SOURCE[0]}" "$@"
fi
exec "$@"
