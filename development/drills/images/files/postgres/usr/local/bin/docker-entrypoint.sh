#!/usr/bin/env bash
# Prepares the data folder as root, creates a database in it as postgres, and becomes the server.
set -euo pipefail

if (($(id -u) == 0)); then
  mkdir -p "$PGDATA" /var/run/postgresql
  chown -R postgres "$PGDATA" /var/run/postgresql
  exec gosu postgres "${BASH_SOURCE[0]}" "$@"
fi
if [[ ! -s $PGDATA/PG_VERSION ]]; then
  chmod 700 "$PGDATA"
  initdb --username=postgres --pwfile=<(echo "$POSTGRES_PASSWORD") --auth=scram-sha-256
  echo "host all all all ${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}" >>"$PGDATA/pg_hba.conf"
fi
exec "$@" -c listen_addresses='*'
