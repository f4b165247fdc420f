services:
  peers:
    image: example/probe:1
    scale: 2
    restart: "no"
    environment: { PROBE: peers, VERSION: $VERSION, LINGER: 2 }
    deploy:
      endpoint_mode: dnsrr
      update_config: { order: start-first }
      restart_policy: { condition: any }
