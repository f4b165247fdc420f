# shellcheck shell=bash
# Host keys of machines: a file in the form of known_hosts for each, by its name. Sourced; holds functions and constants only.
#
# A machine's name is its instance id, so that one that was replaced is another; its address where it has none. Hosts of your own
# have both in their name. One that has a name of its own has that in place of the address, so its record moves with it.

KNOWN_HOSTS=$HOME/.cdktf-mesos/known_hosts.d

# First line of a record that holds all keys of its machine. The address at which it was recorded follows.
# shellcheck disable=SC2034 # check-host-keys writes and looks for it
ALL_KEYS='# all host keys, as the machine told them'

# The kinds of key in the order in which Terraform asks for them.
# @see https://github.com/golang/crypto/blob/master/ssh/common.go
KEY_KINDS=ecdsa-sha2-nistp256,ecdsa-sha2-nistp384,ecdsa-sha2-nistp521,rsa-sha2-512,rsa-sha2-256,ssh-ed25519

# Prints options by which ssh wants a key that is recorded, or, where there is none, records the one it is shown.
# One a line: no file may have a line break in its name.
host_key_options() { # NAME FILE
  printf '%s\n' -o "HostKeyAlias=$1" -o "UserKnownHostsFile=\"$2\""
  if [[ -s $2 ]]; then
    printf '%s\n' -o StrictHostKeyChecking=yes
  else
    printf '%s\n' -o StrictHostKeyChecking=accept-new -o "HostKeyAlgorithms=$KEY_KINDS"
  fi
}

# Whether ssh refused a machine for its key, by what it said.
host_key_refused() { # SAID
  grep -q 'Host key verification failed' "$1"
}

# The machine that ssh refused, by what it said; it may be the bastion.
host_key_refused_of() { # SAID
  sed -En 's/^.*ost key (is known )?for (.*)( has changed)? and you have requested.*/\2/p' "$1" | sed 's/ has changed$//'
}

# Tells which machine it was, what that may mean and what helps.
host_key_explain() { # SAID
  local name owner
  name=$(host_key_refused_of "$1")
  echo "$name has a different host key than the recorded one; nothing was sent to it."
  if owner=$(host_key_owner "$1"); then
    echo "The key is that of $owner: if the two have exchanged their addresses, give each its own again."
  else
    echo "It was replaced, or its keys were regenerated, or somebody is intercepting your connection."
  fi
  echo "To check the new key and accept it, run: npx cdktf-mesos accept-host-key $name"
}

# Notes the way to a refused machine for accept-host-key, because a deploy that has failed may leave no output with it.
host_key_note_way() { # NAME ADDRESS PORT USER [BASTION PORT USER KEY]
  mkdir -p "$KNOWN_HOSTS/.refused"
  printf '%s\n' "${@:2}" >"$KNOWN_HOSTS/.refused/$1"
}

# The machine whose key was shown, if that is recorded: host_key_owner SAID
host_key_owner() {
  local shown record
  shown=$(tr -d '\r' <"$1" | sed -En 's/^(SHA256:[A-Za-z0-9+/]+)\.$/\1/p' | tail -n 1)
  for record in "$KNOWN_HOSTS"/*; do
    if [[ -n $shown ]] && ssh-keygen -lf "$record" 2>/dev/null | grep -qF " $shown "; then
      echo "${record##*/}"
      return
    fi
  done
  return 1
}

# The machine that has taken the place of the one that was refused: its key was recorded at the same address. One that was recorded at
# another address still belongs to its cluster, and the two have only exchanged their addresses.
host_key_successor() { # SAID HOST NAME
  local owner heading
  [[ $(host_key_refused_of "$1") == "$3" ]] || return 1
  owner=$(host_key_owner "$1") || return 1
  read -r heading <"$KNOWN_HOSTS/$owner"
  case $heading in
    "$ALL_KEYS at $(login_place "$2" "$3")") ;;
    "$ALL_KEYS at "*) return 1 ;;
    # A record may have no address. But hosts of your own have theirs as name, and instances in a cloud an id.
    *) [[ $owner != *.* ]] || return 1 ;;
  esac
  echo "$owner"
}

was_just_seen() { # HOST NAME
  [[ -n $(find "$KNOWN_HOSTS/$2" -mmin -10 2>/dev/null) ]] && grep -qxF "$ALL_KEYS at $(login_place "$1" "$2")" "$KNOWN_HOSTS/$2"
}

all_were_just_seen() {
  local machine
  if [[ -n ${SSH_BASTION:-} ]] && ! was_just_seen "$SSH_BASTION" "$(ssh_bastion_name)"; then return 1; fi
  for machine in $SSH_HOSTS; do was_just_seen "${machine%%/*}" "${machine#*/}" || return 1; done
}
