#!/usr/bin/env bash
# Tries on an agent what an intruder may try, with one of its passwords or with none, and prints the answers.
set -euo pipefail

readonly SECRETS=/etc/cdktf-mesos/secrets

# Prints NAME:PASSWORD of an account on this machine; nothing for "nobody".
account() {
  case $1 in
    agent) jq --raw-output '"agent:" + .secret' "$SECRETS/agent-credential.json" ;;
    operator) sed -n 's/^user = "\(.*\)"$/\1/p' "$SECRETS/curl" ;;
  esac
}

# Asks a master to change something, and prints the HTTP status.
change() {
  local name=$1 url=$2 body=$3 given config
  given=$(account "$name")
  config=$(mktemp)
  sed /^user/d "$SECRETS/curl" >"$config"
  if [[ -n $given ]]; then printf 'user = "%s"\n' "$given" >>"$config"; fi
  curl --silent --output /dev/null --max-time 10 --write-out '%{http_code}' --config "$config" \
    --header 'Content-Type: application/json' --data "$body" "$url" || true
}

# Tries to run a task that would end at once.
execute() {
  local name=$1 master=$2 given flags
  given=$(account "$name")
  flags=("--master=$master:5050" --name=drill --command=true "--resources=cpus:0.01;mem:1")
  if [[ -n $given ]]; then flags+=("--principal=$name" "--secret=${given#*:}"); fi
  timeout 10 mesos-execute "${flags[@]}" 2>&1 || true
}

# Starts a second agent, which knows no secret. With the usual launcher and runtime folder, it would end the containers of the first as orphans.
stranger() {
  local master=$1 seconds=$2 directory
  directory=$(mktemp --directory)
  # shellcheck source=/dev/null # of the node
  source /etc/cdktf-mesos/facts.env
  timeout "$seconds" mesos-agent "--master=$master:5050" "--ip=$NODE_ADDRESS" --hostname=stranger --port=5059 \
    "--work_dir=$directory" "--runtime_dir=$directory/run" --launcher=posix \
    --no-systemd_enable_support "--resources=cpus:1;mem:64" 2>&1 || true
  rm -rf "$directory"
}

# The intruder has the agent's certificate.
set -a
# shellcheck source=/dev/null # of the node
source <(grep ^LIBPROCESS_ "$SECRETS/tls.env")
set +a

"$@"
