services:
  reverse-proxy:
    image: traefik:v2.11
    command: --providers.docker --providers.docker.exposedByDefault=false
    ports:
      - "80:80"
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock

  tiddlywiki:
    image: example/tiddlywiki:5.3
    command: tiddlywiki /wiki --listen host=0.0.0.0 path-prefix=/notes username=anna password=${LOGIN}
    volumes:
      - ./wiki:/wiki
    healthcheck:
      test: curl -f -u anna:${LOGIN} http://127.0.0.1:8080/notes/status
      interval: 10s
    labels:
      traefik.enable: "true"
      traefik.http.routers.notes.rule: Host(`tools.example.com`) && PathPrefix(`/notes`)
      traefik.http.services.notes.loadbalancer.server.port: 8080

  welcome:
    image: example/tiddlywiki:5.3
    restart: "no"
    command: >
      sh -c 'curl -f -u anna:${LOGIN} -X PUT -H X-Requested-With:TiddlyWiki -d {}
      http://tiddlywiki:8080/notes/recipes/default/tiddlers/welcome-$$(date +%s%N)'
    depends_on:
      tiddlywiki:
        condition: service_healthy
