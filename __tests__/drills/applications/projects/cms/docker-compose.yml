x-django: &django
  build: .
  env_file: .env
  volumes:
    - .:/app

services:
  web:
    <<: *django
    command: gunicorn mysite.wsgi --bind 0.0.0.0:8000 --timeout 120 --preload
    restart: unless-stopped
    ports:
      - "8000:8000"
    depends_on: &migrated
      migrate:
        condition: service_completed_successfully

  worker:
    <<: *django
    command: python manage.py db_worker
    depends_on: *migrated

  migrate:
    <<: *django
    command: sh -c "python manage.py migrate && (python manage.py createsuperuser --noinput --username admin --email admin@example.com || true)"
    depends_on:
      db:
        condition: service_healthy

  collectstatic:
    <<: *django
    command: python manage.py collectstatic --noinput

  db:
    image: postgres:15
    environment:
      - POSTGRES_DB=mysite
      - POSTGRES_USER=mysite
      - POSTGRES_PASSWORD=${DB_PASSWORD}
    volumes:
      - pgdata:/var/lib/postgresql/data/
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -h 127.0.0.1 -U mysite"]
      interval: 10s
      retries: 10

volumes:
  pgdata:
