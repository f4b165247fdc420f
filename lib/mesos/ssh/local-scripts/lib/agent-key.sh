# shellcheck shell=bash
# Keys that only the user's ssh-agent can use. Sourced by private-key.sh; holds functions, and remembers that agent.

# private_key_hold starts another agent, also for the scripts that this one runs.
if [[ -z ${PRIVATE_KEY_AGENT_OF:-} ]]; then export USER_AUTH_SOCK=${SSH_AUTH_SOCK:-}; fi

AGENT_KEY_PUBLIC='(ssh|ecdsa|sk)-[a-z0-9@.-]+ AAAA[0-9A-Za-z+/=]+'

# Whether a file is a key with a passphrase or a public key, or only FILE.pub exists.
agent_key_is() { # FILE
  local path=${1/#\~/$HOME} text
  if [[ ! -e $path ]]; then path+=.pub; fi
  [[ -f $path && -r $path ]] || return 1
  text=$(private_key_flat "$path")
  private_key_is_locked "$text" || [[ $text != *'PRIVATE KEY-----'* && $text =~ $AGENT_KEY_PUBLIC ]]
}

# Prints the path of the public key by which ssh and Terraform choose among the agent's keys.
agent_key_identity() { # FILE
  printf '%s\n' "$HOME/.cdktf-mesos/public-keys/${1//\//+}.pub"
}

# Writes that file, or fails with a command that helps.
agent_key_hold() { # FILE
  local public identity
  public=$(agent_key_find "$1") || {
    agent_key_explain "$1" >&2
    return 1
  }
  identity=$(agent_key_identity "$1")
  mkdir -p "${identity%/*}"
  printf '%s\n' "$public" >"$identity.$$"
  mv "$identity.$$" "$identity"
}

# Prints the socket of an agent that has a key, or else USER_AUTH_SOCK. Our commands give Terraform an agent with only the keys that the
# code names now, because Terraform forwards it. Our scripts forward nothing, so they may also ask the user's other agents.
agent_key_socket() { # FILE
  local socket
  while IFS= read -r socket; do
    if USER_AUTH_SOCK=$socket agent_key_find "$1" >/dev/null; then break; fi
  done <<<"$USER_AUTH_SOCK"$'\n'"${CDKTF_MESOS_USER_AGENTS:-}"
  printf '%s\n' "${socket:-$USER_AUTH_SOCK}"
}

# Prints the agent's public key for a file.
agent_key_find() { # FILE
  local path=${1/#\~/$HOME} known kind blob comment
  known=$(agent_key_known "$path")
  while read -r kind blob comment; do
    if [[ $blob != AAAA* ]]; then continue; fi
    # ssh-add names a key in PEM form after its file
    if [[ $known == *"$(agent_key_hex "$blob")"* || (-z $known && $comment -ef $path) ]]; then
      echo "$kind $blob"
      return
    fi
  done < <(SSH_AUTH_SOCK=$USER_AUTH_SOCK ssh-add -L 2>/dev/null)
  return 1
}

# Prints bytes that contain the public half of a key, if that is known. OpenSSH's form does not encrypt it.
agent_key_known() { # PATH
  local file text openssh='BEGIN OPENSSH PRIVATE KEY-----([A-Za-z0-9+/= ]+)'
  for file in "$1" "$1.pub"; do
    if [[ ! -f $file ]]; then continue; fi
    text=$(private_key_flat "$file")
    if [[ $text =~ $openssh ]]; then
      agent_key_hex "${BASH_REMATCH[1]// /}"
      return
    elif [[ $text =~ $AGENT_KEY_PUBLIC ]]; then
      agent_key_hex "${BASH_REMATCH[0]#* }"
      return
    fi
  done
}

agent_key_hex() { # BASE64
  printf '%s\n' "$1" | base64 --decode 2>/dev/null | private_key_hex
}

agent_key_explain() { # FILE
  local path=${1/#\~/$HOME} status=0 add other word
  word="'$(printf %s "${path%.pub}" | sed "s/'/'\\\\''/g")'"
  add="ssh-add $word"
  other=$(ssh -G any 2>/dev/null | sed -n 's/^identityagent //p') || true
  other=${other/#\~/$HOME}
  SSH_AUTH_SOCK=$USER_AUTH_SOCK ssh-add -l >/dev/null 2>&1 || status=$?
  if ((status == 2)); then add="eval \"\$(ssh-agent)\" && $add"; fi
  if [[ -S $other ]] && USER_AUTH_SOCK=$other agent_key_find "$1" >/dev/null; then
    echo "the key $1 is in the agent that IdentityAgent names, which Terraform does not read; run: export SSH_AUTH_SOCK='$other'"
  elif [[ ! -f ${path%.pub} || $(private_key_flat "${path%.pub}") != *'PRIVATE KEY-----'* ]]; then
    echo "the key $1 is not in your ssh-agent, and only its public half is on disk;" \
      "unlock the agent that has it, and set SSH_AUTH_SOCK to its socket, until this lists the key: ssh-add -L"
  elif [[ -z $(agent_key_known "$path") ]]; then
    echo "the key $1 is not in your ssh-agent, or cannot be recognized there; run: $add && ssh-keygen -y -f $word >$word.pub"
  else
    echo "the key $1 is not in your ssh-agent; run: $add"
  fi
}
