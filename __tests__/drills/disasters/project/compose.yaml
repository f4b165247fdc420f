services:
  web:
    image: example/notes:1
    restart: always
    mem_limit: 64m
    environment:
      DATABASE_URL: postgres://postgres@db/postgres
      PGPASSWORD: ${DB_PASSWORD:?set it in .env}
      VERSION: "1"
    expose:
      - 8000
    volumes:
      - ./pages:/pages
    depends_on:
      - db

  db:
    image: postgres:17
    restart: always
    mem_limit: 256m
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD:?set it in .env}
    expose:
      - 5432
    volumes:
      - db-data:/var/lib/postgresql/data

volumes:
  db-data:
