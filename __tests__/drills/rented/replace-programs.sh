# shellcheck shell=bash
# Gives a host uutils as its coreutils, sudo-rs as its sudo, and resolvconf in place of systemd-resolved:
# replace-programs.sh URL_OF_REPOSITORIES NAME_SERVER
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive

printf 'deb [trusted=yes] %s/debian ./\n' "$1"/{next,stable} >/etc/apt/sources.list.d/owner.list
apt-get update
apt-get install --yes --purge --no-install-recommends rust-coreutils sudo-rs resolvconf

# The lab leaves out the RSA key, which an upgrade of sshd would add.
ssh-keygen -A

# as ifupdown does when a link comes up
systemctl start resolvconf
echo "nameserver $2" | resolvconf -a eth0.inet
ln -sf ../run/resolvconf/resolv.conf /etc/resolv.conf

for program in /usr/lib/cargo/bin/{coreutils/*,sudo}; do
  name=/usr/bin/${program##*/}
  [[ -e $name ]] || name=/usr/sbin/${program##*/}
  # Other packages own kill, hostname and a few more.
  grep -qFx "$name" /var/lib/dpkg/info/{coreutils,sudo}.list || continue
  dpkg-divert --local --rename "$name"
  coreutils ln -s "$program" "$name"
done
