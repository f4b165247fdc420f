services:
  proxy:
    image: nginx:1.29
    ports: ["8080:80"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]
    depends_on: [app]
  app:
    image: example/node:1
    command: [node, /server.js]
    volumes: ["./server.js:/server.js:ro"]
  pool:
    image: postgres:17
    user: postgres
    entrypoint: [/usr/sbin/pgbouncer, /etc/pool.ini]
    volumes: ["./pool.ini:/etc/pool.ini:ro"]
    networks: [default, data]
  db:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: written-in-the-file
    networks: [data]

networks:
  data:
