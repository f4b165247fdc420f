# shellcheck shell=bash
# Runs mesos-execute. Sourced after launcher.sh; holds functions only.

# Becomes a mesos-execute that runs the definition in a file: execute_as FILE [MASTER]. By default, it follows the leader.
execute_as() {
  local credentials=()
  if [[ -e $LAUNCHER_SECRETS/launcher-secret ]]; then
    credentials=(--principal=launcher "--secret=file://$LAUNCHER_SECRETS/launcher-secret")
  fi
  # mesos-execute connects to the master, also on another machine. Nobody connects to mesos-execute.
  LIBPROCESS_IP=127.0.0.1 exec mesos-execute "--master=${2:-file://$LAUNCHER_ROOT/etc/master}" \
    "--task=file://$1" --checkpoint --no-partition_aware "${credentials[@]}" 2>&1 8>&-
}

# Whether AWS keeps secrets of the definition in a file, which fetch-secrets must add.
execute_needs_secrets() {
  grep --quiet '"type":"REFERENCE"' "$1"
}
