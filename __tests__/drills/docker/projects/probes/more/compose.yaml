services:
  peers:
    image: example/probe:1
    scale: 2
    restart: "no"
    environment: { PROBE: peers, VERSION: $VERSION, LINGER: 2 }
    healthcheck: { test: "busybox wget -qO- http://127.0.0.1:8000", interval: 10s, start_period: 5m }
    deploy:
      endpoint_mode: dnsrr
      update_config: { order: start-first }
      restart_policy: { condition: any }
