#!/bin/bash
# Last part of every stand-in for a service. Sourced.

# Usage: serve PORT SERVICE [NAME=HOST:PORT...]
# Keeps running and answers as that service does. It opens no port in a rehearsal without the tasks' network, where
# services would take each other's ports. With that network, a task has an eth0, or its agent's address in STAND_IN_ADDRESS.
serve() {
  if [[ -n ${STAND_IN_ADDRESS-} ]] || grep --quiet '^ *eth0:' /proc/net/dev; then
    exec node /usr/local/lib/serve.js "$@"
  fi
  exec sleep infinity
}
