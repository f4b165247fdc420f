services:
  proxy:
    image: nginx:1.27
    ports: ["80:80"]
    volumes: ["./nginx.conf:/etc/nginx/conf.d/default.conf:ro"]
    depends_on: [blog]
  blog:
    image: ghost:5
    environment:
      url: https://blog.example.com
      database__client: mysql
      database__connection__host: db
      database__connection__user: root
      database__connection__password: ${DB_PASSWORD:-change-me}
      database__connection__database: ghost
    volumes: ["content:/var/lib/ghost/content"]
    depends_on:
      db: { condition: service_healthy }
  db:
    image: mysql:8.4
    environment:
      MYSQL_ROOT_PASSWORD: ${DB_PASSWORD:-change-me}
    ports: ["3306:3306"]
    volumes: ["./data:/var/lib/mysql"]
    healthcheck:
      test: mysqladmin ping --host 127.0.0.1 --silent
volumes:
  content:
