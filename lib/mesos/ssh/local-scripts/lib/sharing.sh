# shellcheck shell=bash
# The steps of one run of Terraform share their logins, if TERRAFORM_PID names its process. Sourced by ssh.sh; holds functions,
# constants and two variables. It only saves logins: wherever a shared connection is missing, full or gone, ssh logs in by itself.
#
# The sockets are in a folder that only this user can open, and only steps of the same Terraform process use it. So every run checks host
# keys and private keys again.
#
# The command cdktf-mesos lends its own connections. CDKTF_MESOS_SSH_LOGINS names a file with a line for each, with tabs in between:
# SOCKET ADDRESS RECORD USER PORT KEY. Steps neither open nor close those.

# sshd allows 10 sessions on a connection (MaxSessions). A step has one at a time on each machine, and the last may still be closing.
SHARING_STEPS=8

# How long a connection without sessions stays open, in seconds.
SHARING_IDLE_SEC=60

# The folder, which is empty where nothing is shared, and the number of the connection that this step uses on each machine.
sharing_folder='' sharing_group=0

# Gives this step the first free seat. Each seat is a file with the id of its process, and is free again when that has ended.
sharing_begin() {
  # Not in TMPDIR or the home directory: the path of a socket has at most 104 bytes, and network drives have no sockets.
  local folder=/tmp/cdktf-mesos-ssh-$UID-${TERRAFORM_PID:-} seat=0 is_new=''
  if [[ -z ${TERRAFORM_PID:-} ]]; then return; fi
  if [[ ! -e $folder ]] && mkdir -m 700 "$folder" 2>/dev/null; then is_new=yes; fi
  if [[ -L $folder || ! -d $folder || ! -O $folder ]]; then return; fi
  until sharing_claim "$folder/seat-$seat"; do
    if [[ ! -e $folder/seat-$seat ]]; then return; fi
    seat=$((seat + 1))
  done
  sharing_folder=$folder sharing_group=$((seat / SHARING_STEPS))
  # Terraform waits for every process that has its output open.
  if [[ -n $is_new ]]; then sharing_keep </dev/null >/dev/null 2>&1 & fi
}

# Closes the connections and removes the folder when Terraform has ended, or when no step has needed them for a while.
sharing_keep() {
  local socket used=$SECONDS seat
  trap '' HUP INT
  while kill -0 "$TERRAFORM_PID" && ((SECONDS - used <= SHARING_IDLE_SEC)); do
    for seat in "$sharing_folder"/seat-*; do
      if sharing_is_claimed "$seat"; then used=$SECONDS && break; fi
    done
    sleep 0.5
  done
  # A step that is still there keeps its session.
  # Without the proxy, ssh would connect to a host named "any" if the socket closes before it answers.
  for socket in "$sharing_folder"/*.socket; do ssh -F none -o ProxyCommand=false -S "$socket" -O stop any || true; done
  rm -rf "$sharing_folder"
}

# Writes the id of this process to a file, unless a living one has. Two may get a file at once, which costs a login at worst.
sharing_claim() { # FILE
  local status=0
  if sharing_is_claimed "$1"; then return 1; fi
  if [[ ! -s $1 ]]; then set -C; fi
  echo "$$" 2>/dev/null >"$1" || status=1
  set +C
  return "$status"
}

sharing_is_claimed() { # FILE
  local pid
  read -r pid 2>/dev/null <"$1" && kill -0 "$pid" 2>/dev/null
}

# Sets $shared to the command's connection with exactly this login, and fails if there is none.
# shellcheck disable=SC2034 # login_find sets them
sharing_borrow() { # HOST NAME
  local login_name login_user login_port login_key socket host record user port key
  [[ $sharing_group == 0 && -O ${CDKTF_MESOS_SSH_LOGINS:-} && -s $KNOWN_HOSTS/$2 ]] || return 1
  login_find "$2"
  while IFS=$'\t' read -r socket host record user port key; do
    if [[ "$host $record $user $port" != "$1 $2 $login_user ${login_port:-$SSH_PORT}" ]]; then continue; fi
    if [[ -S $socket && -O $socket ]] && sharing_is_same_key "${key/#\~/$HOME}" "${login_key/#\~/$HOME}"; then
      shared=$socket
      return 0
    fi
  done <"$CDKTF_MESOS_SSH_LOGINS"
  return 1
}

sharing_is_same_key() { # FILE FILE
  [[ $1 == "$2" ]] || cmp -s "$1" "$2" 2>/dev/null
}

# Sets $shared, which the caller declares as local, to the socket for a login. It is empty where nothing is shared.
# shellcheck disable=SC2034 # login_find and the caller need them
sharing_find() { # HOST NAME
  local login_name login_user login_port login_key sum
  shared=''
  if [[ -z $sharing_folder || ! -d $sharing_folder ]] || sharing_borrow "$1" "$2"; then return; fi
  login_find "$2"
  # The name is that of the host keys, so a machine that replaces another at its address gets its own connection.
  sum=$(cksum <<<"$1 $2 $login_user ${login_port:-$SSH_PORT} $login_key ${SSH_BASTION:-} ${SSH_BASTION_PORT:-}")
  shared=$sharing_folder/${sum%% *}-$sharing_group.socket
}

# Waits while another step opens the connection: many begin at once, and each would log in. If that fails, all try by themselves.
sharing_await() { # SOCKET
  if [[ -S $1 ]] || sharing_claim "$1.opener"; then return; fi
  while [[ ! -S $1 ]] && sharing_is_claimed "$1.opener"; do sleep 0.05; done
}

# Notes that an ssh has ended, and leaves in its messages what it would have said of a connection of its own.
sharing_end() { # SOCKET SAID
  local text
  if read -r text 2>/dev/null <"$1.opener" && [[ $text == "$$" ]]; then echo nobody 2>/dev/null >"$1.opener" || true; fi
  if [[ -s $2 ]] && grep -Eq '^(unix_listener|muxserver_listen)' "$2"; then
    # It could not create the socket, and has run nothing. The next try shares nothing.
    sharing_folder=''
    : >"$2"
  elif [[ -s $2 ]]; then
    text=$(grep -Ev '^(mux_client_|ControlSocket |Control socket connect)' "$2") || true
    printf '%s' "${text:+$text$'\n'}" >"$2"
  fi
}
