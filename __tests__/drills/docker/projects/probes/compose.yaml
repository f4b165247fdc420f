# Few services, each with many keys. keys.test.ts checks that none is missing.
name: shop
include: [more/compose.yaml]

services:
  traefik:
    image: traefik:3
    command:
      - --providers.docker.exposedByDefault=false
      - --providers.docker.network=shop_default
      - --entrypoints.web.address=:80
      - --global.checkNewVersion=false
    ports: ["80:80"]
    volumes: [/run/private-docker/docker.sock:/var/run/docker.sock:ro]

  # Keeps the events of the others, and forwards requests to them.
  hub:
    image: example/probe:1
    restart: always
    networks: [default, back]
    ports: ["7100:8000", "127.0.0.1:7101:8000"]
    labels:
      traefik.enable: "true"
      traefik.http.routers.hub.rule: Host(`hub.example.com`)
      traefik.http.services.hub.loadbalancer.server.port: "8000"

  # Shows the defaults. It takes longer to shut down than its successor needs to start.
  plain:
    image: example/probe:1
    expose: [8000]
    environment: { PROBE: plain, VERSION: $VERSION, LINGER: 20 }
    stop_grace_period: 1m

  tuned:
    extends: { file: more/base.yaml, service: base }
    platform: linux/amd64
    restart: unless-stopped
    init: false
    entrypoint: [probe, from entrypoint]
    command: one "two words" '$$HOME' ''
    user: app:audio
    working_dir: /seeded
    hostname: tuned-host
    container_name: tuned-container
    extra_hosts: ["printer:192.0.2.5"]
    links: ["plain:linked"]
    networks: [default, back]
    depends_on:
      store: { condition: service_healthy, restart: true }
    env_file: tuned.env
    environment:
      PROBE: tuned
      LINGER: 600
      OVERRIDDEN: environment
      PROJECT: $COMPOSE_PROJECT_NAME
      EMPTY: ""
      SIGNS: "a $$b %{c} \"d\" ü\nsecond line"
      DEFAULTED: ${NOT_SET:-fallback}
    secrets: [from-file]
    configs: [{ source: from-file, target: /etc/from-file }]
    volumes_from: [store] # Compose 2.40 would ignore a ":ro" here
    read_only: true
    tmpfs: ["/scratch:size=8m,mode=1770,uid=1000", /tmp]
    shm_size: 16m
    ulimits: { nofile: { soft: 1000, hard: 2000 }, core: 0 }
    security_opt: ["no-new-privileges:true"]
    cpus: 1.5
    pids_limit: 500
    mem_limit: 200m
    mem_reservation: 100m
    stop_signal: SIGQUIT
    stop_grace_period: 20s

  store:
    image: example/probe:1
    restart: always
    init: true
    environment: { PROBE: store, VERSION: $VERSION, LINGER: 2 }
    networks: { back: { aliases: [database] } }
    cpu_quota: 75000
    cpu_period: 50000
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE, NET_BIND_SERVICE]
    secrets: [{ source: from-variable, target: token, uid: "1000", gid: "1000", mode: 0440 }]
    configs: [from-variable, inline]
    volumes:
      - data:/data
      - seeded:/seeded
      - { type: volume, source: bare, target: /etc/skel, volume: { nocopy: true } }
      - ./site:/site
      - ./health.sh:/health.sh:ro
    healthcheck: { test: [CMD, sh, /health.sh], interval: 4s, timeout: 5m, retries: 3, start_period: 10m }
    depends_on:
      migrate: { condition: service_completed_successfully }

  migrate:
    image: example/probe:1
    command: sh -c 'sleep 2; date +%s.%N >>/data/migrations'
    volumes: [data:/data]
    deploy: { mode: replicated-job }

  # The store is healthy only after this has run.
  unlock:
    image: example/probe:1
    restart: on-failure
    command: busybox wget -qO- --post-data 'date +%s.%N >>/data/unlocked' http://store:8000/sh
    networks: [back]
    depends_on: [store]

  web:
    image: example/probe:1
    restart: always
    environment: { PROBE: web, VERSION: $VERSION, MIGRATION_SEC: $MIGRATION_SEC }
    label_file: web.labels
    deploy:
      replicas: 2
      labels:
        traefik.http.routers.swarm.rule: Host(`swarm.example.com`)
      resources:
        limits: { memory: 150m, cpus: "1.25", pids: 400 }
        reservations: { memory: 80m, cpus: "0.125" }

  built:
    image: example/built:1
    pull_policy: build
    build: { context: built, dockerfile: Buildfile, target: chosen, args: { WORD: argument } }
    restart: "no"
    init: true
    network_mode: bridge
    volumes: [./note.txt:/note.txt:ro]

  setup:
    image: example/probe:1
    profiles: [tools]
    command: cat /same/schema
    volumes: [same-data:/same]

networks: { back: { internal: true } }

volumes:
  data: { name: shared-data }
  same-data: { name: shared-data }
  seeded: { driver: local }
  bare: {}

secrets:
  from-file: { file: secret.txt }
  from-variable: { environment: TOKEN }

configs:
  from-file: { file: config.txt }
  from-variable: { environment: GREETING }
  inline: { content: "$GREETING, inline" }
