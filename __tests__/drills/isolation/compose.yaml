# `main.ts` gives each service its command.
x-probe: &probe
  image: weaveworksdemos/front-end:0.3.12
  expose: [7001, 7002]

services:
  front:
    <<: *probe
    networks: [outer]
  api:
    <<: *probe
    networks: [outer, inner]
  store:
    <<: *probe
    networks: [inner]

networks:
  outer:
  inner:
