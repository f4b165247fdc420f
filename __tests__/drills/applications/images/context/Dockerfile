# Images that behave like those on Docker Hub, made of packages. `build-layout` adds the folder packages.
FROM scratch AS debian
ADD packages/debian.tar /
COPY install-packages /usr/local/bin/
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8
RUN install-packages curl libsqlite3-0

FROM debian AS perl
RUN install-packages perl libicu72 libxml2 ucf

FROM perl AS php
RUN install-packages php-cli php-gd php-mysql php-xml

FROM debian AS python
RUN install-packages python3 python-is-python3 && useradd --create-home app

FROM perl AS mariadb
RUN install-packages mariadb-server && rm -r /var/lib/mysql/* /etc/mysql/mariadb.conf.d/50-server.cnf
COPY mariadb-entrypoint /usr/local/bin/
VOLUME /var/lib/mysql
EXPOSE 3306
ENTRYPOINT ["mariadb-entrypoint"]
CMD ["mariadbd", "--skip-name-resolve"]

FROM php AS wordpress
RUN install-packages apache2 libapache2-mod-php wordpress
RUN cp --recursive --dereference /usr/share/wordpress /usr/src/ && rm /var/www/html/index.html \
  && chown www-data: /var/www/html && chmod 1777 /var/www/html \
  && ln -sf /dev/stdout /var/log/apache2/access.log && ln -sf /dev/stderr /var/log/apache2/error.log
COPY wp-config.php /usr/src/wordpress/
COPY wordpress-entrypoint /usr/local/bin/
WORKDIR /var/www/html
VOLUME /var/www/html
EXPOSE 80
STOPSIGNAL SIGWINCH
ENTRYPOINT ["wordpress-entrypoint"]
CMD ["apache2", "-DFOREGROUND"]

FROM perl AS postgres
RUN mkdir /etc/postgresql-common && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf \
  && install-packages postgresql-15 \
  && rm -r /usr/lib/postgresql/15/lib/bitcode /usr/lib/postgresql/15/lib/llvmjit* /usr/lib/*/libLLVM* /usr/lib/*/libz3*
COPY postgres-entrypoint /usr/local/bin/
ENV PATH=/usr/lib/postgresql/15/bin:$PATH PGDATA=/var/lib/postgresql/data
VOLUME /var/lib/postgresql/data
EXPOSE 5432
STOPSIGNAL SIGINT
ENTRYPOINT ["postgres-entrypoint"]
CMD ["postgres"]

FROM php AS dokuwiki
RUN install-packages php-fpm systemd-standalone-tmpfiles dokuwiki
WORKDIR /var/www/html
# Debian spreads it over three folders. This restores the layout of its authors.
RUN cp -rL /usr/share/dokuwiki/. /var/lib/dokuwiki/data . && cp -rL /etc/dokuwiki conf && rm inc/preload.php \
  && sed -i 's|/var/lib/dokuwiki/data|./data|' conf/dokuwiki.php && cp conf/acl.auth.php.dist conf/acl.auth.php \
  && chown -R www-data: conf data \
  && printf '[global]\npid = /run/fpm.pid\nerror_log = /proc/self/fd/2\n[www]\nlisten = 9000\n' >/etc/php/8.2/fpm/pool.d/zz.conf
EXPOSE 9000
STOPSIGNAL SIGQUIT
CMD ["php-fpm8.2", "--nodaemonize"]

FROM debian AS nginx
RUN install-packages nginx-light
RUN rm -r /etc/nginx/sites-enabled/default /var/www \
  && ln -sf /dev/stdout /var/log/nginx/access.log && ln -sf /dev/stderr /var/log/nginx/error.log
EXPOSE 80
STOPSIGNAL SIGQUIT
CMD ["nginx", "-g", "daemon off;"]

FROM debian AS tiddlywiki
RUN install-packages nodejs && useradd --create-home node
COPY packages/tiddlywiki /usr/local
USER node
EXPOSE 8080

FROM python AS wagtail
ENV PYTHONPATH=/opt/python PATH=/opt/python/bin:$PATH PYTHONUNBUFFERED=1
RUN --mount=type=bind,source=packages/wagtail,target=/mnt \
  mkdir /opt/python && tar -c -C /mnt --exclude='*.po' . | tar -x -C /opt/python && python -m compileall -q -x '/tests?/' /opt/python

FROM python AS small-servers
ENV PYTHONPATH=/opt/python PATH=/opt/python/bin:$PATH PYTHONUNBUFFERED=1
COPY packages/small-servers /opt/python
COPY data-entrypoint /usr/local/bin/

FROM small-servers AS radicale
VOLUME /data
EXPOSE 5232
ENTRYPOINT ["data-entrypoint", "/data"]
CMD ["radicale", "--server-hosts=0.0.0.0:5232", "--storage-filesystem-folder=/data/collections"]

FROM small-servers AS pypiserver
VOLUME /data/packages
EXPOSE 8080
ENTRYPOINT ["data-entrypoint", "/data/packages", "pypi-server"]
