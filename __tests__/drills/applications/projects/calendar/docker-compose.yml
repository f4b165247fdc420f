version: "3"

services:
  proxy:
    image: nginxproxy/nginx-proxy:1.8
    ports:
      - "80:80"
    volumes:
      - /var/run/docker.sock:/tmp/docker.sock:ro

  radicale:
    image: example/radicale:3
    environment:
      - VIRTUAL_HOST=calendar.example.com
      - VIRTUAL_PORT=5232
    volumes:
      - ./config:/etc/radicale:ro
