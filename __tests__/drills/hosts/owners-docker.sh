#!/usr/bin/env bash
# Acts as the owner of a host who works with Docker: install | use | describe | reach ADDRESS PORT
set -euo pipefail

install_docker() {
  apt-get update --quiet=2
  DEBIAN_FRONTEND=noninteractive apt-get install --yes --quiet=2 --no-install-recommends docker.io
}

# The image has only links: its container runs the programs of the host.
use() {
  local root
  root=$(mktemp --directory)
  ln --symbolic usr/{bin,lib,lib64} "$root"
  tar --create --directory "$root" . | docker import - owner/app:1
  rm -r "$root"
  docker network create owners
  docker run --detach --name app --restart always --network owners --publish 8088:80 --volume /usr:/usr:ro --volume rows:/rows \
    owner/app:1 /bin/bash -c 'trap exit TERM; [[ -e /rows/first ]] || date >/rows/first; sleep infinity & wait'
  iptables --wait --insert DOCKER-USER --source 203.0.113.0/24 --jump DROP
  until docker exec app test -s /rows/first; do sleep 0.2; done
}

# Lines that begin with "started" change with a boot.
describe() {
  docker ps --all --format 'container {{.Names}} {{.ID}} {{.State}}' | sort
  docker images --format 'image {{.Repository}}:{{.Tag}} {{.ID}}' | sort
  docker network ls --format 'network {{.Name}}' | sort
  docker volume inspect --format 'volume {{.Name}} {{.CreatedAt}}' rows
  docker exec app cat /rows/first
  docker container inspect --format 'started {{.State.StartedAt}}' app
  systemctl show --property=ExecMainStartTimestampMonotonic --value docker.service | sed 's/^/started /'
  dpkg-query --show --showformat 'package ${Package} ${db:Status-Abbrev}\n' docker.io containerd runc iptables
  getent group docker
  find /etc/docker -type f -exec cksum {} +
  sysctl net.ipv4.ip_forward
  iptables --wait --list-rules
  iptables --wait --table nat --list-rules
}

# shellcheck disable=SC2016 # the inner shell expands
case $1 in
  install) install_docker ;;
  use | describe) "$1" ;;
  reach) docker exec app timeout 10 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$2" "$3" ;;
esac
