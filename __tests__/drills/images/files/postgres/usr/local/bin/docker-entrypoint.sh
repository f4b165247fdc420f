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
  initdb --username=postgres --pwfile=<(echo "$POSTGRES_PASSWORD") --auth-host=scram-sha-256 --auth-local=trust
  echo "host all all all ${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}" >>"$PGDATA/pg_hba.conf"
  if [[ -d /docker-entrypoint-initdb.d ]]; then
    # only at the socket, so that the server is not healthy yet
    pg_ctl start --options="-c listen_addresses=''"
    for file in /docker-entrypoint-initdb.d/*.sql; do psql --set=ON_ERROR_STOP=1 --file="$file"; done
    pg_ctl stop
  fi
fi
exec "$@" -c listen_addresses='*'
