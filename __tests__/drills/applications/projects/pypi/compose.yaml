services:
  server:
    image: example/pypiserver:2.4
    restart: on-failure
    command: run -a . -P . --disable-fallback --welcome /data/welcome.txt /data/packages
    ports:
      - 8080:8080
    volumes:
      - ./packages:/data/packages
      - ./welcome.txt:/data/welcome.txt
