services:
  redis:
    image: example/queue:1
    command: redis-server --dir /data --appendonly yes --protected-mode no
    restart: unless-stopped
    volumes: ["redis:/data"]
    healthcheck: { test: [CMD, redis-cli, ping], interval: 5s }
  # RQ refuses a second worker with the same name.
  worker: &application
    image: example/queue:1
    command: rq worker --url redis://redis:6379 --name mail
    restart: unless-stopped
    working_dir: /app
    volumes: ["./jobs.py:/app/jobs.py:ro"]
    environment: ["VERSION=${VERSION:-1}"]
    depends_on: { redis: { condition: service_healthy } }
  scheduler:
    <<: *application
    command: python3 jobs.py
volumes: { redis: {} }
