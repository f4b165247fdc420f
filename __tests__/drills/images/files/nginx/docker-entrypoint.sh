#!/usr/bin/env bash
# Writes the logs to the output of the container, and becomes the server.
set -euo pipefail

mkdir -p /var/log/nginx
ln -sf /dev/stdout /var/log/nginx/access.log
ln -sf /dev/stderr /var/log/nginx/error.log
exec "$@"
