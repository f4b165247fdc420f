services:
  web:
    image: example/notes:1
    environment:
      DATABASE_URL: postgres://postgres:written-in-the-file@db/postgres
    ports:
      - 8080:8000
    depends_on: [db]

  db:
    image: postgres:15
    environment:
      POSTGRES_PASSWORD: written-in-the-file
    volumes:
      - database:/var/lib/postgresql/data

volumes:
  database:
