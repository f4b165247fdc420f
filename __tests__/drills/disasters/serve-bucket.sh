#!/usr/bin/env bash
# Runs SeaweedFS as an S3 server: serve-bucket.sh FOLDER ADDRESS PORT. Its only account has the keys in AWS_ACCESS_KEY_ID and
# AWS_SECRET_ACCESS_KEY.
#
# Start it in the lab's network, and with mounts of its own: it keeps its data and its Unix sockets in /tmp.
set -euo pipefail

cd "$1"
mount -t tmpfs bucket /tmp
exec ./weed server -dir=/tmp -ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=64 -volume.max=32 \
  -s3 -s3.ip.bind="$2" -s3.port="$3" -s3.port.iceberg=0
