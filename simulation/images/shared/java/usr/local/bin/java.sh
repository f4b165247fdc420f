#!/bin/bash
# Simulates a service in Java. Its command line must have a file to run, and the options that image.json names.
set -euo pipefail
# shellcheck source=../../../../flags/usr/local/lib/need-flags.sh
source /usr/local/lib/need-flags.sh
# shellcheck source=../../../../server/usr/local/lib/serve.sh
source /usr/local/lib/serve.sh

# Services that it calls: those in its options, and those in its domain if it has one.
links() {
  local database queue domain name
  database=$(flag_value --db "$@") queue=$(flag_value --spring.rabbitmq.host "$@") domain=$(flag_value --domain "$@")
  links=()
  if [[ -n $database ]]; then links+=("$STAND_IN_SERVICE-db=$database:27017"); fi
  if [[ -n $queue ]]; then links+=("rabbitmq=$queue:5672"); fi
  if [[ -z $domain ]]; then return; fi
  for name in carts payment shipping user; do links+=("$name=$name.$domain:80"); done
}

main() {
  local links
  if [[ ${1-} != -jar || ! -f ${2-} ]]; then
    echo "Error: Unable to access jarfile ${2-}" >&2
    exit 1
  fi
  need_flags "--port $STAND_IN_OPTIONS" "${@:3}"
  echo "Started with ${JAVA_OPTS-no JAVA_OPTS}"
  links "${@:3}"
  serve "$(flag_value --port "${@:3}")" "$STAND_IN_SERVICE" "${links[@]}"
}

main "$@"
