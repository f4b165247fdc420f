services:
  web:
    build: .
    command: httpd -f -p 8080 -h /site
    stop_signal: SIGKILL
    healthcheck: { test: "nc 127.0.0.1 8080 </dev/null", interval: 2s }
    depends_on: { seed: { condition: service_completed_successfully } }

  # It finds the database by its short name, and writes the name of its environment into it.
  seed:
    image: postgres:15
    command:
      - psql
      - --host=db
      - --username=blog
      - --command=CREATE TABLE IF NOT EXISTS notes (text text PRIMARY KEY)
      - --command=INSERT INTO notes VALUES ('${NOTE}') ON CONFLICT DO NOTHING
    environment: { PGPASSWORD: "${DB_PASSWORD:?}" }
    depends_on: { db: { condition: service_healthy } }

  db:
    image: postgres:15
    environment: { POSTGRES_USER: blog, POSTGRES_DB: blog, POSTGRES_PASSWORD: "${DB_PASSWORD:?}" }
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: { test: pg_isready --host=127.0.0.1 --username=blog, interval: 2s, retries: 60 }

volumes:
  data:
