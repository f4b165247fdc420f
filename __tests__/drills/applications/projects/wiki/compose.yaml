services:
  nginx:
    image: nginx:1.22
    restart: unless-stopped
    ports:
      - "8080:80"
    volumes:
      - ./nginx.conf:/etc/nginx/conf.d/default.conf
      - html:/var/www/html:ro
    depends_on:
      php:
        condition: service_started
        restart: true

  php:
    image: example/dokuwiki:2022-fpm
    restart: unless-stopped
    volumes:
      - html:/var/www/html
      - ./local.php:/var/www/html/conf/local.php:ro
      - ./users.auth.php:/var/www/html/conf/users.auth.php

volumes:
  html:
