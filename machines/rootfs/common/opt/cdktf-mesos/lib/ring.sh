# shellcheck shell=bash
# Weave's ring: which router gives out which addresses. Sourced after node.sh and services.sh.
#
# Routers refuse each other permanently if their rings were created separately. A single master makes one as soon as it gives
# itself an address, so one that replaces another must first take over the ring that the agents know.

# Agents of the cluster when this machine joined; receive-files writes it.
RING_AGENTS=/run/cdktf-mesos-agents

# A node's name among routers, in the form of a hardware address. Weave's own would be the same on cloned machines, and only one of them
# would connect. A master's name stays when the machine is replaced, and with it the origin of a ring that no agent was there to hand
# over.
ring_name() {
  # shellcheck disable=SC2086 # four numbers
  printf '0a:57:%02x:%02x:%02x:%02x' ${NODE_ADDRESS//./ }
}

ring_is_known() {
  weave_report | jq --exit-status '.IPAM.Entries // [] | length > 0' >/dev/null
}

# Those of some addresses where a router answers.
ring_routers() {
  local agent
  for agent; do
    # shellcheck disable=SC2016 # the inner shell expands
    if timeout 3 bash -c 'exec 3<>"/dev/tcp/$0/6783"' "$agent" 2>/dev/null; then echo "$agent"; fi &
  done
  wait
}

# Adds or removes peers of the Weave router: ring_peers connect|forget HOST…
ring_peers() {
  local hosts=("${@:2}")
  weave_ask POST "/$1" "${hosts[@]/#/-dpeer=}"
}

ring_take_over() {
  local agents=() routers=()
  if [[ ! -s $RING_AGENTS ]] || ring_is_known; then return; fi
  read -ra agents <"$RING_AGENTS"
  mapfile -t routers < <(ring_routers "${agents[@]}")
  if ((${#routers[@]} == 0)); then return; fi
  node_log "asking ${routers[*]} for the ring of addresses"
  ring_peers connect "${routers[@]}"
  wait_until 60 ring_is_known || node_log "no agent knows a ring"
  ring_peers forget "${routers[@]}"
}
