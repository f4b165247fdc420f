#!/usr/bin/env bash
# Refuses root, and a node that knows no other and is not meant to be alone, as Elasticsearch does.
set -euo pipefail

fail() {
  echo "$*" >&2
  exit 78
}

(($(id -u) != 0)) || fail "can not run elasticsearch as root"
env | grep --quiet --line-regexp 'discovery.type=single-node' || fail "the default discovery settings are unsuitable for production use"
exec "$@"
