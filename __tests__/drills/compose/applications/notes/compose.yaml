services:
  proxy:
    image: nginx:1.29
    restart: always
    ports:
      - "80:80"
    volumes:
      - ./proxy/nginx.conf:/etc/nginx/nginx.conf:ro
    depends_on:
      - app

  app:
    build: ./app
    restart: always
    environment:
      - DATABASE_URL=postgres://notes@db/notes
      - PASSWORD_FILE=/run/secrets/app-password
    secrets:
      - app-password
    expose:
      - 8000
    depends_on:
      db:
        condition: service_healthy

  db:
    image: postgres:17
    restart: always
    shm_size: 128mb
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD:?set it in .env}
    secrets:
      - app-password
    ports:
      - "5432:5432"
    volumes:
      - db-data:/var/lib/postgresql/data
      - ./db/initdb.d:/docker-entrypoint-initdb.d
    healthcheck:
      test: ["CMD-SHELL", "PGPASSWORD=$$POSTGRES_PASSWORD psql -h 127.0.0.1 -U postgres -c 'SELECT 1'"]
      interval: 5s
      timeout: 20s
      retries: 5

volumes:
  db-data:

secrets:
  app-password:
    file: ./db/password.txt
