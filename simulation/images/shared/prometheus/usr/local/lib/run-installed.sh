#!/bin/bash
# Runs a program of Prometheus that is installed on the host. Sourced.
# shellcheck source=../../../../server/usr/local/lib/serve.sh
source /usr/local/lib/serve.sh

# Usage: run_installed PROGRAM PORT [ARGUMENT...]
# Runs it only where tasks have a network, as `serve` does. Without the program, a
# server takes its place that passes its health check and has no metrics.
run_installed() {
  local program=$1 port=$2
  shift 2
  if [[ ! -x $program ]]; then
    echo "$program is not installed on this computer"
    serve "$port" monitoring
  fi
  if [[ -n ${STAND_IN_ADDRESS-} ]]; then exec "$program" "$@" "--web.listen-address=$STAND_IN_ADDRESS:$port"; fi
  if grep --quiet '^ *eth0:' /proc/net/dev; then exec "$program" "$@"; fi
  exec sleep infinity
}
