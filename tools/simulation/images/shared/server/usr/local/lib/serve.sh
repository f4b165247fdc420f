#!/bin/bash
# Last step of every stand-in for a service. Sourced.

# Usage: serve PORT SERVICE [NAME=HOST:PORT...]
# Keeps running and answers as that service does. In a rehearsal all tasks of a machine share one network without an
# eth0, where services would take each other's ports. There it opens a port only if each task has an address of its own.
serve() {
  if [[ -n ${STAND_IN_ADDRESS-} ]] || grep --quiet '^ *eth0:' /proc/net/dev; then
    exec node /usr/local/lib/serve.js "$@"
  fi
  exec sleep infinity
}
