# shellcheck shell=bash
# Checks of a master. Sourced after node.sh, services.sh and status.sh.

node_use zookeeper

# A leader answers with its own address, the others with the leader's.
master_detail() {
  local leader
  mesos_refuses_strangers "$NODE_ADDRESS:5050" || return
  leader=$(mesos_get "$NODE_ADDRESS:5050/redirect" --output /dev/null --write-out '%{redirect_url}') || true
  if [[ ! $leader =~ //([0-9.]+) ]]; then
    echo "no leader yet; $(quorum)"
    return 1
  fi
  leader=${BASH_REMATCH[1]}
  # ZooKeeper also elects a master that cannot read the registry, in which Mesos keeps its agents. Only a registry that was read has a size.
  # https://github.com/apache/mesos/blob/1.11.0/src/master/registrar.cpp
  has_metric "$leader" registry_size_bytes "the leader $leader cannot read the registry" || return
  has_metric "$NODE_ADDRESS" log/recovered "this master has no copy of the registry yet" || return
  echo "the leader is $leader"
}

# Whether a metric of a master's registry is above 0: has_metric MASTER NAME PROBLEM
has_metric() {
  [[ $(mesos_get "$1:5050/metrics/snapshot" | jq ".[\"registrar/$2\"] > 0") == true ]] && return
  echo "$3; $(quorum), and all in a new cluster"
  return 1
}

quorum() {
  echo "$MESOS_QUORUM of $(wc -w <<<"$MASTERS") masters must be up"
}

# A server without a majority serves no clients, so name the missing servers.
zookeeper_detail() {
  local master silent=()
  if zookeeper_mode "$NODE_ADDRESS"; then return; fi
  # This does not end the wait: when the passwords are changed, one master gets them first.
  if "$NODE_ROOT/bin/node-weave" refused; then return 1; fi
  for master in $MASTERS; do
    [[ -n $(zookeeper_ask "$master" srvr) ]] || silent+=("$master")
  done
  echo "serves nobody; $(quorum), no answer from ${silent[*]:-none}"
  return 1
}

master_checks() {
  status_unit zookeeper zookeeper_detail
  status_unit mesos-master master_detail
}
