services:
  web:
    build: .
    command: httpd -f -p 8080 -h /site
    stop_signal: SIGKILL
    volumes: ["./settings:/settings", "avatars:/avatars"]
    env_file: settings/.env
    healthcheck: { test: "nc 127.0.0.1 8080 </dev/null", interval: 2s }
    depends_on:
      migrate: { condition: service_completed_successfully }
      migrate-orders: { condition: service_completed_successfully }

  migrate:
    image: postgres:15
    command: [psql, --host=db, --username=shop, --set=ON_ERROR_STOP=1, --file=/migration.sql]
    environment: { PGPASSWORD: "${DB_PASSWORD:?}" }
    volumes: ["./users.sql:/migration.sql:ro"]
    depends_on: { db: { condition: service_healthy } }

  migrate-orders:
    image: mariadb:10.11
    command: [sh, -c, "mariadb --host=orders --user=shop shop </migration.sql"]
    environment: { MYSQL_PWD: "${DB_PASSWORD:?}" }
    volumes: ["./orders.sql:/migration.sql:ro"]
    depends_on: { orders: { condition: service_healthy } }

  # Without a clean shutdown, it loses its last commits.
  db:
    image: postgres:15
    command: postgres -c synchronous_commit=off -c wal_writer_delay=10s
    environment: { POSTGRES_USER: shop, POSTGRES_DB: shop, POSTGRES_PASSWORD: "${DB_PASSWORD:?}" }
    volumes: ["users:/var/lib/postgresql/data"]
    healthcheck: { test: pg_isready --host=127.0.0.1 --username=shop, interval: 2s, retries: 60 }

  # Its data is in the VOLUME of its image.
  orders:
    image: mariadb:10.11
    environment:
      MARIADB_USER: shop
      MARIADB_DATABASE: shop
      MARIADB_PASSWORD: "${DB_PASSWORD:?}"
      MARIADB_ROOT_PASSWORD: "${DB_PASSWORD:?}-of-root"
    healthcheck: { test: mariadb-admin --host=127.0.0.1 --silent ping, interval: 2s, retries: 60 }

volumes:
  users:
  avatars:
