FROM scratch AS base
ADD packages/debian.tar /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN useradd --create-home --uid 1000 --password '*' --groups audio,video app \
 && install -d -o app -g app /data /seeded /run/sshd && chown root: /run/sshd && echo image >/seeded/file \
 && echo 'app ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/app \
 && gosu app sh -c 'ssh-keygen -q -t ed25519 -N "" -f ~/.ssh/id_ed25519 && cp ~/.ssh/id_ed25519.pub ~/.ssh/authorized_keys'

FROM base AS probe
COPY probe /usr/local/bin/
ENV FROM_IMAGE=image OVERRIDDEN=image
CMD ["probe"]

FROM base AS traefik
COPY packages/traefik /usr/local/bin/
ENTRYPOINT ["traefik"]

FROM base AS gitea
RUN apt-get update && apt-get install --yes caddy git && apt-get clean
COPY packages/gitea probe /usr/local/bin/

FROM base AS queue
RUN apt-get update && apt-get install --yes python3-rq redis-server && apt-get clean
