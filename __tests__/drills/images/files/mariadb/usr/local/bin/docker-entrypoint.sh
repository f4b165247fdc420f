#!/usr/bin/env bash
# Prepares the data folder as root, creates a database in it as mysql, and becomes the server.
set -euo pipefail

if (($(id -u) == 0)); then
  mkdir -p /run/mysqld
  chown -R mysql /var/lib/mysql /run/mysqld
  exec gosu mysql "${BASH_SOURCE[0]}" "$@"
fi
first=()
if [[ ! -d /var/lib/mysql/mysql ]]; then
  mariadb-install-db --skip-test-db --auth-root-authentication-method=normal
  # the server takes one statement a line
  cat >/var/lib/mysql/first.sql <<EOF
ALTER USER root@localhost IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';
CREATE USER root@'%' IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';
GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;
EOF
  first=(--init-file=/var/lib/mysql/first.sql)
fi
exec "$@" "${first[@]}"
