# shellcheck shell=bash
# Lets users log in with a key, on one more port, and use sudo: add-login.sh PUBLIC_KEY PORT USER…
set -euo pipefail

readonly KEY=$1 PORT=$2
shift 2

for user; do
  # a group may have that name already
  id "$user" &>/dev/null || useradd --create-home --no-user-group --shell /bin/bash --password '*' "$user"
  home=$(getent passwd "$user" | cut -d : -f 6)
  install -d -o "$user" -m 0700 "$home/.ssh"
  echo "$KEY" >"$home/.ssh/authorized_keys"
  chown "$user" "$home/.ssh/authorized_keys"
  # sudo skips files with a dot in their name
  echo "\"$user\" ALL=(ALL) NOPASSWD:ALL" >"/etc/sudoers.d/lab-${user//./_}"
done

if ((PORT != 22)) && [[ ! -e /etc/ssh/sshd_config.d/lab-$PORT.conf ]]; then
  # the lab's own address of the machine leads to port 22
  echo "Port 22" >/etc/ssh/sshd_config.d/lab-22.conf
  echo "Port $PORT" >"/etc/ssh/sshd_config.d/lab-$PORT.conf"
  systemctl restart ssh.service
fi
