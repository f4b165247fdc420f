services:
  caddy:
    image: example/tools:1
    command: caddy run --config /etc/caddy/Caddyfile
    restart: unless-stopped
    ports: ["80:80", "443:443"]
    environment: [XDG_DATA_HOME=/data, "VERSION=${VERSION:-1}"]
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", "./pebble.pem:/pebble.pem:ro", "caddy:/data"]
  gitea:
    image: example/tools:1
    user: app
    environment: ["VERSION=${VERSION:-1}"]
    command: sh -c 'cp -n /app.ini /data/app.ini; chmod u+w /data/app.ini; exec gitea -w /data -c /data/app.ini web'
    restart: unless-stopped
    ports: ["2222:2222"]
    volumes: ["gitea:/data", "./app.ini:/app.ini:ro"]
  probe:
    command: probe
    image: example/tools:1
    restart: unless-stopped
volumes: { caddy: {}, gitea: {} }
