# shellcheck shell=bash
# Checks of an agent. Sourced after node.sh, services.sh and status.sh.

# An agent has an id as soon as a master has registered it, and keeps it when it restarts. "master_hostname" is missing without a
# master, but also when the master's name cannot be looked up. The metric tells these apart.
agent_detail() {
  local state
  mesos_refuses_strangers "$NODE_ADDRESS:5051" || return
  state=$(mesos_get "$NODE_ADDRESS:5051/state") || return
  if [[ $state != *'"master_hostname"'* && $(mesos_get "$NODE_ADDRESS:5051/metrics/snapshot" | jq '.["slave/registered"] == 0') == true ]]; then
    echo "not registered: it finds no master"
    return 1
  fi
  jq --raw-output 'if (.id // "") == "" then "not registered yet" | halt_error(1) else "registered with \(.master_hostname // "a master")" end' <<<"$state"
}

# Through the resolver of this machine, which tasks on its network use too.
dns_detail() {
  local answer
  answer=$(timeout 5 getent ahostsv4 leader.weave.local) || {
    echo "leader.weave.local has no address"
    return 1
  }
  echo "leader.weave.local is ${answer%% *}"
}

# One master that takes the password, or refuses it, is enough.
agent_check_password() {
  local master words
  for master in ${MASTERS:-}; do
    if words=$(mesos_refuses_us "$master"); then
      status_add password failed "$words"
      return
    fi
    if mesos_answers "$master:5050"; then return; fi
  done
  if words=$("$NODE_ROOT/bin/node-weave" refused); then status_add password failed "$words"; fi
}

agent_checks() {
  status_unit mesos-network echo running
  status_unit mesos-dns dns_detail
  status_unit mesos-agent agent_detail
}
