# shellcheck shell=bash
# The user, port and key of each machine and of the bastion. Sourced by ssh.sh; holds functions, and reads the environment.
#
# host-keys.ts writes these variables. Empty fields mean SSH_USER, SSH_PORT and SSH_KEY_FILE; a blank in KEY is written as %20.
#
#   SSH_HOSTS           ADDRESS/RECORD or ADDRESS/RECORD/NAME/USER/PORT/KEY for each machine
#   SSH_DECLARED_HOSTS  NAME/ADDRESS/USER/PORT/KEY as the code has them now. They override SSH_HOSTS, which a destroy has from the state
#   SSH_BASTION         ADDRESS or ADDRESS/USER/KEY
#
# Afterwards, SSH_HOSTS and SSH_BASTION have their short forms.

# shellcheck source=state-copy.sh
source "${BASH_SOURCE[0]%/*}/state-copy.sh"

readonly LOGINS_HOSTS=${SSH_HOSTS:-} LOGINS_BASTION=${SSH_BASTION:-}

# RECORD/NAME/USER/PORT/KEY for each machine, each after a blank.
logins=''

logins_read() {
  local entries entry address record name login declared=" ${SSH_DECLARED_HOSTS:-}" short=''
  read -r -a entries <<<"$LOGINS_HOSTS"
  for entry in ${entries[@]+"${entries[@]}"}; do
    IFS=/ read -r address record name login <<<"$entry"
    name=${name:-$address}
    if [[ $declared == *" $name/"* ]]; then
      entry=${declared#*" $name/"}
      IFS=/ read -r address login <<<"${entry%% *}"
    fi
    short+=" $address/$record" logins+=" $record/$name/$login"
  done
  SSH_HOSTS=${short# }
  IFS=/ read -r SSH_BASTION bastion_user bastion_key <<<"$LOGINS_BASTION"
  bastion_user=${bastion_user:-$SSH_USER} bastion_key=${bastion_key//%20/ }
  bastion_key=${bastion_key:-$SSH_KEY_FILE}
}

# Sets login_name, login_user, login_port and login_key, which callers declare as local. The port is empty unless the machine has its own.
login_find() { # RECORD
  local entry=''
  if [[ $logins == *" $1/"* ]]; then entry=${logins#*" $1/"}; fi
  # shellcheck disable=SC2034 # for callers
  IFS=/ read -r login_name login_user login_port login_key <<<"${entry%% *}"
  login_user=${login_user:-$SSH_USER} login_key=${login_key//%20/ }
  login_key=${login_key:-$SSH_KEY_FILE}
}

# Prints the name by which 'gone' knows a machine.
login_name_of() { # RECORD
  local login_name login_user login_port login_key
  login_find "$1"
  echo "$login_name"
}

login_is_gone() { # RECORD
  [[ " ${GONE_HOSTS:-} " == *" $(login_name_of "$1") "* ]]
}

# Prints where a machine answers. Machines with ports of their own may share an address.
login_place() { # ADDRESS RECORD
  local login_name login_user login_port login_key
  login_find "$2"
  echo "$1${login_port:+ port $login_port}"
}

# Prints the keys that are needed besides SSH_KEY_FILE, one a line.
logins_other_keys() {
  local machine login_name login_user login_port login_key
  for machine in $SSH_HOSTS; do
    login_find "${machine#*/}"
    if [[ $login_key != "$SSH_KEY_FILE" ]]; then printf '%s\n' "$login_key"; fi
  done
  if [[ $bastion_key != "$SSH_KEY_FILE" ]]; then printf '%s\n' "$bastion_key"; fi
}

# The file with the public half of each key, once the agent holds several: PRIVATE_FILE, and then PUBLIC_FILE.
login_keys=()

# The keys that the user's own agents have: FILE, and then SOCKET.
login_agent_keys=()

# Gives all readable keys to an agent, and finds the others in the user's. That starts the script again, so it needs the script's arguments.
logins_load_keys() { # [ARGUMENT]…
  local key keys=() public socket
  while IFS= read -r key; do
    if agent_key_is "$key"; then
      socket=$(agent_key_socket "$key")
      USER_AUTH_SOCK=$socket agent_key_hold "$key" || return
      login_agent_keys+=("$key" "$socket")
    else
      private_key_require "$key" || return
      keys+=("$key")
    fi
  done < <(printf '%s\n' "$SSH_KEY_FILE" && logins_other_keys)
  if ((${#keys[@]} == 0)); then return; fi
  SSH_HOSTS=$LOGINS_HOSTS SSH_BASTION=$LOGINS_BASTION private_key_hold "${keys[0]}" "$@" || return
  if ((${#keys[@]} == 1)); then return; fi
  mkdir -p "$KNOWN_HOSTS/.keys"
  for key in "${keys[@]}"; do
    public=$KNOWN_HOSTS/.keys/$(cksum <<<"$key" | tr -c '0-9\n' -).pub
    private_key_public "$key" >"$public.$$" || return
    mv "$public.$$" "$public"
    login_keys+=("$key" "$public")
  done
  for key in "${keys[@]}"; do private_key_hold "$key" || return; done
}

# The same for a script that is about to change machines.
logins_hold_keys() { # [ARGUMENT]…
  logins_load_keys "$@"
  state_copy_mark
}

# Fails unless the user's agent has the keys that Terraform will ask it for, which connection.ts decides. Terraform itself would keep trying.
logins_require_agent() {
  local machine login_name login_user login_port login_key needs_all=''
  if [[ -n $SSH_BASTION ]] && agent_key_is "$bastion_key"; then
    agent_key_hold "$bastion_key" || return
    needs_all=yes
  fi
  for machine in $SSH_HOSTS; do
    login_find "${machine#*/}"
    if [[ -n $needs_all ]] || agent_key_is "$login_key"; then agent_key_hold "$login_key" || return; fi
  done
}

# Prints options by which ssh offers only this key, one a line: a server may end the connection, or ban you, after a few wrong ones.
login_key_options() { # KEY
  local index
  for ((index = 0; index < ${#login_agent_keys[@]}; index += 2)); do
    if [[ ${login_agent_keys[index]} != "$1" ]]; then continue; fi
    printf '%s\n' -o IdentitiesOnly=yes -o "IdentityFile=\"$(agent_key_identity "$1")\"" -o "IdentityAgent=\"${login_agent_keys[index + 1]}\""
    return
  done
  for ((index = 0; index < ${#login_keys[@]}; index += 2)); do
    if [[ ${login_keys[index]} != "$1" ]]; then continue; fi
    printf '%s\n' -o IdentitiesOnly=yes -o "IdentityFile=\"${login_keys[index + 1]}\""
    return
  done
}
