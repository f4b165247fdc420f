version: "3.8"

x-app: &app
  image: example/notes:1
  environment:
    REDIS_URL: redis://default:${REDIS_PASSWORD}@redis:6379

x-migrated: &migrated
  migrate:
    condition: service_completed_successfully

services:
  web:
    <<: *app
    restart: unless-stopped
    ports:
      - 8000:8000
    depends_on: *migrated

  worker:
    <<: *app
    restart: unless-stopped
    command: work
    depends_on: *migrated

  migrate:
    <<: *app
    command: migrate
    depends_on:
      redis:
        condition: service_healthy

  redis:
    image: redis:8
    restart: unless-stopped
    command: redis-server --appendonly yes --requirepass ${REDIS_PASSWORD}
    volumes:
      - ./data:/data
    healthcheck:
      test: ["CMD", "redis-cli", "-e", "-a", "${REDIS_PASSWORD}", "ping"]
      interval: 5s
