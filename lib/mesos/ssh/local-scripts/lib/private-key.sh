# shellcheck shell=bash
# The private key that logs in to the machines. Sourced; holds functions only.
#
# ssh never reads the file itself: it is particular about line ends, blanks and permissions, and takes files beside the key
# (KEY.pub, KEY-cert.pub) and keys of the user's own agent into account. It gets the key from an agent that holds nothing else.
# agent-key.sh handles the keys that cannot be read.

# shellcheck source=agent-key.sh
source "${BASH_SOURCE[0]%/*}/agent-key.sh"
# shellcheck source=key-problems.sh
source "${BASH_SOURCE[0]%/*}/key-problems.sh"
# shellcheck source=key-text.sh
source "${BASH_SOURCE[0]%/*}/key-text.sh"
# shellcheck source=on-exit.sh
source "${BASH_SOURCE[0]%/*}/on-exit.sh"

private_key_path() {
  printf '%s\n' "${1/#\~/$HOME}"
}

# Runs this script again under an agent, and then gives the key to that agent. The agent keeps it in memory only, and ends
# some seconds after the script even if that is killed.
private_key_hold() { # FILE [ARGUMENT]…
  local text said socket
  if [[ ${PRIVATE_KEY_AGENT_OF:-} != "$$" ]]; then
    # OpenSSH 10.1 would put the socket below HOME, which may be read-only, or too long for a socket. Only we can open this one.
    socket=$(mktemp -u /tmp/cdktf-mesos-agent.XXXXXXXXXXXX) || return
    # ssh-agent takes TMPDIR away from what it runs
    PRIVATE_KEY_AGENT_OF=$$ exec ssh-agent -a "$socket" env ${TMPDIR:+"TMPDIR=$TMPDIR"} bash "$0" "${@:2}"
  fi
  text=$(private_key_text "$1") || return
  if ! said=$(printf '%s\n' "$text" | ssh-add - 2>&1); then
    echo "the private key file $1 holds a key that ssh cannot use: $said" >&2
    return 1
  fi
}

# Prints the public half of a key. The agent holds only this key afterwards.
private_key_public() { # FILE
  ssh-add -D 2>/dev/null && private_key_hold "$1" && ssh-add -L
}

# Ends the agent at once, and waits for it, so that no process is left.
private_key_release() {
  if [[ ${PRIVATE_KEY_AGENT_OF:-} != "$$" ]]; then return; fi
  kill "$SSH_AGENT_PID" || true
  while kill -0 "$SSH_AGENT_PID" 2>/dev/null; do command -p sleep 0.01; done
}
