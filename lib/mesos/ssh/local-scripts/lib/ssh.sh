# shellcheck shell=bash
# Logging in to a machine as the environment says, with the keys that logins_hold_keys has loaded. Sourced after private-key.sh
# and host-keys.sh; holds functions, constants and an exit code, and settles the path of the key.

# shellcheck source=login-shell.sh
source "${BASH_SOURCE[0]%/*}/login-shell.sh"
# shellcheck source=logins.sh
source "${BASH_SOURCE[0]%/*}/logins.sh"
# shellcheck source=sharing.sh
source "${BASH_SOURCE[0]%/*}/sharing.sh"
# shellcheck source=turns.sh
source "${BASH_SOURCE[0]%/*}/turns.sh"

: "${SSH_USER:?}" "${SSH_PORT:?}" "${SSH_KEY_FILE:?}"

# A destroy gets the key's path of the last deploy. That may have run on another computer, so look where the stack has the key now.
if [[ ! -e ${SSH_KEY_FILE/#\~/${HOME:-}} ]]; then
  if [[ -n ${SSH_KEY_VARIABLE:-} ]]; then SSH_KEY_DECLARED=$(printenv "$SSH_KEY_VARIABLE" || echo "${SSH_KEY_DECLARED:-}"); fi
  SSH_KEY_FILE=${SSH_KEY_DECLARED:-$SSH_KEY_FILE}
fi
logins_read

SSH_COULD_NOT_CONNECT=255

# The user's own configuration, keys and known hosts do not count. sntrup761 takes a tenth of a second of the processor for each login.
SSH_OWN_OPTIONS=(
  -o KexAlgorithms=-sntrup761x25519-sha512*
  -o IdentityFile=none -o GlobalKnownHostsFile=/dev/null
  -o BatchMode=yes -o LogLevel=ERROR -o ConnectTimeout=15
)

# Runs a command of sh on a machine. RECORD is the file with the machine's host keys, if it is not the usual one. What ssh itself says
# goes to $said, and what the login shell prints before the command to $greeting, if that names a file. $shared may name a socket.
ssh_to() { # HOST NAME COMMAND [RECORD]
  local host=$1 name=$2 command=$3 record=${4:-$KNOWN_HOSTS/$2} option status=0 login_name login_user login_port login_key
  login_find "$name"
  local options=(
    -F none -E "$said" -p "${login_port:-$SSH_PORT}" "${SSH_OWN_OPTIONS[@]}" -o ServerAliveInterval=15 -o ServerAliveCountMax=4
  )
  [[ -d $KNOWN_HOSTS ]] || mkdir -p "$KNOWN_HOSTS"
  while IFS= read -r option; do options+=("$option"); done < <(host_key_options "$name" "$record" && login_key_options "$login_key")
  if [[ -n ${SSH_BASTION:-} ]]; then
    options+=(-o "ProxyCommand=$(ssh_proxy_command)")
  fi
  if [[ -n ${shared:-} ]]; then
    options+=(-S "$shared")
    if [[ ${shared%/*} == "$sharing_folder" ]]; then options+=(-o ControlMaster=auto -o "ControlPersist=$SHARING_IDLE_SEC"); fi
  fi
  login_shell_run "${greeting:-/dev/null}" ssh "${options[@]}" "$login_user@$host" "$(login_shell_line "$command")" || status=$?
  if [[ -n ${shared:-} ]]; then sharing_end "$shared" "$said"; fi
  if ((status == SSH_COULD_NOT_CONNECT)) && [[ -s $said && $(host_key_refused_of "$said") == "$name" ]]; then
    host_key_note_way "$name" "$host" "${login_port:-$SSH_PORT}" "$login_user" \
      "${SSH_BASTION:-}" "${SSH_BASTION_PORT:-}" "$bastion_user" "$bastion_key"
  fi
  if ((status == LOGIN_SHELL_RAN_NOTHING)); then
    echo "$name at $host let $login_user log in, but did not run the command; give this user an ordinary login shell: chsh" >>"$said"
  fi
  return "$status"
}

# Standard input for the commands that ssh_again runs: a text, or else a file.
ssh_input='' ssh_input_file=''

ssh_print_input() {
  if [[ -n $ssh_input_file ]]; then cat "$ssh_input_file"; else printf '%s' "$ssh_input"; fi
}

# How long a machine may refuse connections, in seconds.
SSH_REFUSED_SEC=240

# Logs in again where the machine turned the connection away. sshd does so at random, or answers late, when many come at once
# (MaxStartups), and all services start or stop side by side. A firewall may refuse all but a few connections in 30 seconds, and counts
# those too: only a pause helps. A machine that does not answer at all, or is in 'gone', gets one try. What ssh itself says goes to $said.
ssh_again() { # HOST NAME COMMAND [RECORD]
  local tries=5 refused_since='' status shared='' greeting=$said.begin has_begun
  while :; do
    status=0 has_begun=''
    : >"$said"
    # Later steps trust a shared connection, so it must have passed the machine's own record.
    if [[ -z ${4:-} || $4 == "$KNOWN_HOSTS/$2" ]]; then sharing_find "$1" "$2"; fi
    if [[ -n $shared ]]; then sharing_await "$shared"; fi
    if [[ ! -S $shared ]]; then turns_take "$2" 1; fi
    ssh_to "$@" < <(ssh_print_input) || status=$?
    if [[ -e $greeting ]]; then has_begun=yes && rm -f "$greeting"; fi
    if ((status != SSH_COULD_NOT_CONNECT)) || login_is_gone "$2"; then return "$status"; fi
    # If a shared connection breaks, ssh gives no reason. The command may have started anyway, so it must be safe to repeat.
    if [[ -n $shared && -z $has_begun && ! -s $said ]]; then echo "Connection closed" >"$said"; fi
    if grep -q 'Connection refused' "$said"; then
      if ((SSH_REFUSED_SEC == 0)); then
        return "$status"
      elif [[ -z $refused_since ]]; then
        refused_since=$SECONDS
        echo "$2 refuses connections at $1; trying again for $((SSH_REFUSED_SEC / 60)) minutes, as its firewall may limit them" >&2
      elif ((SECONDS - refused_since >= SSH_REFUSED_SEC)); then
        echo "Connection refused, for $((SSH_REFUSED_SEC / 60)) minutes; if its firewall limits connections, have it allow more:" \
          "sudo ufw delete limit ssh; sudo ufw allow ssh" >>"$said"
        return "$status"
      fi
      sleep "$((RANDOM % 30 + 31))"
    else
      tries=$((tries - 1))
      if ((tries == 0)) || ! ssh_was_turned_away "$said"; then return "$status"; fi
      sleep "$((RANDOM % 3 + 1))"
    fi
  done
}

# Nor is the successor of a machine that was replaced asked anything, as what that held has gone with it.
ssh_patiently() { # HOST NAME COMMAND
  local status=0 said successor
  said=$(mktemp)
  ssh_again "$@" || status=$?
  if ! host_key_refused "$said"; then
    cat "$said" >&2
  elif successor=$(host_key_successor "$said" "$1" "$2"); then
    echo "$2 was replaced by $successor, and what it held is gone" >&2
    status=0
  else
    host_key_explain "$said" >&2
  fi
  rm -f "$said"
  return "$status"
}

ssh_was_turned_away() {
  grep -Eq 'kex_exchange_identification|banner exchange|Connection (closed|reset)|Not allowed at this time' "$1"
}

# Name of the bastion's record. Behind a forwarded port there may be another bastion than behind the next.
ssh_bastion_name() {
  printf '%s:%s\n' "$SSH_BASTION" "$SSH_BASTION_PORT"
}

# ProxyJump would not pass our options to the bastion. ssh has the user's own shell run this command, which may be any too.
ssh_proxy_command() {
  local name option
  name=$(ssh_bastion_name)
  printf 'ssh'
  for option in -F none -E "$said" -p "$SSH_BASTION_PORT" "${SSH_OWN_OPTIONS[@]}"; do printf ' %s' "$(shell_word "$option")"; done
  while IFS= read -r option; do printf ' %s' "$(shell_word "$option")"; done \
    < <(host_key_options "$name" "$KNOWN_HOSTS/$name" && login_key_options "$bastion_key")
  printf ' -W %%h:%%p %s\n' "$(shell_word "$bastion_user@$SSH_BASTION")"
}
