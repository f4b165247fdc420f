services:
  web7:
    image: nginx
    volumes: [data:/data]
volumes:
  data:
