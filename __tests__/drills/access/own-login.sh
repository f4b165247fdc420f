# shellcheck shell=bash
# Moves a machine's SSH server to another port, and allows only a new user with one key: own-login.sh USER PORT PUBLIC_KEY
set -euo pipefail

useradd --create-home --shell /bin/bash --password '*' "$1"
install -d -o "$1" -m 0700 "/home/$1/.ssh"
echo "$3" >"/home/$1/.ssh/authorized_keys"
# A client that offers another key first is turned away.
printf 'Port %s\nAllowUsers %s\nMaxAuthTries 1\n' "$2" "$1" >/etc/ssh/sshd_config.d/own-login.conf
systemctl restart ssh.service
