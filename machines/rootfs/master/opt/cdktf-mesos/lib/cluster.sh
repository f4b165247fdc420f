# shellcheck shell=bash
# Checks of the whole cluster, from a master. Each prints its details. Sourced after services.sh.

if [[ -e $NODE_ROOT/lib/aws.sh ]]; then node_use place aws; fi

cluster_masters() {
  local wanted=$1 master known silent=()
  for master in $MASTERS; do
    mesos_answers "$master:5050" || silent+=("$master")
  done
  if ((${#silent[@]} > 0)); then
    echo "no answer from ${silent[*]}"
    return 1
  fi
  known=$(wc -w <<<"$MASTERS")
  echo "$known of $wanted answer: $MASTERS"
  ((known == wanted))
}

# Queries the leader: the other masters redirect to it.
cluster_query_leader() {
  local path=$1 master
  for master in $MASTERS; do
    if mesos_get "$master:5050$path" --location-trusted; then return; fi
  done
  return 1
}

# Weave's mesh shows which machines have no agent.
cluster_agents() {
  local wanted=$1 more=$2 slaves report
  slaves=$(cluster_query_leader /slaves) || {
    echo "no master leads"
    return 1
  }
  report=$(weave_report) || report={}
  jq --null-input --raw-output --argjson wanted "$wanted" --argjson more "$more" --argjson slaves "$slaves" --argjson report "$report" \
    --arg masters "$MASTERS" --arg subnet "${WEAVE_SUBNET:-}" '
    [$slaves.slaves[] | select(.active) | .hostname] | sort as $agents
    | [$report.Router.Connections[]? | .Address | split(":")[0]] - $agents - ($masters | split(" ")) | unique as $others
    | "\($agents | length) of \($wanted) are registered: \($agents | join(" "))"
      + if $others == [] or $subnet != "" then "" else "; without an agent that is registered: \($others | join(" "))" end
    | if ($agents | length) == $wanted or ($more and ($agents | length) > $wanted) then . else halt_error(1) end'
}

# Each machine must be connected to all others. Between hosts of your own, others may pass the packets on.
cluster_mesh() { # AGENTS_AND_MASTERS MORE
  local wanted more=$2 both
  both=$(cluster_query_leader /slaves | jq --arg masters "$MASTERS" '($masters | split(" ")) as $all | $all - ($all - [.slaves[].hostname]) | length') || true
  wanted=$(($1 - ${both:-0}))
  weave_report | jq --raw-output --argjson wanted "$wanted" --argjson more "$more" --arg subnet "${WEAVE_SUBNET:-}" '
    (.Router.Peers // []) as $peers
    | ($peers | map({(.Name): .NickName}) | add // {}) as $names
    | [$peers[] | {from: .NickName, to: (($names | keys) - [.Name] - [.Connections[]? | select(.Established) | .Name])}
      | select(.to != [] and $subnet == "")] as $gaps
    | "\($peers | length) of \($wanted) machines: \([$names[]] | sort | join(" "))"
      + ($gaps | map("; \(.from) is not connected to \(.to | map($names[.]) | join(" "))") | join(""))
    | if (($peers | length) == $wanted or ($more and ($peers | length) > $wanted)) and $gaps == [] then . else halt_error(1) end'
}

# Takes back the addresses that Weave had given to machines that are gone for good, once all that are declared are there. A machine
# that comes back after that can never connect again.
#
# Where AWS adds machines, nobody knows how many there must be, and one that is only rebooting is missing too: AWS must say that it
# is gone.
cluster_take_ranges_back() {
  local more=$1 peer name
  while read -r peer name; do
    if "$more" && [[ -n $name ]] && ! cluster_is_gone "$name"; then
      node_log "$name is not connected, but may come back: Weave keeps its addresses"
      continue
    fi
    "$NODE_ROOT/bin/node-weave" rmpeer "$peer" >&2
  done < <(cluster_missing_peers)
}

# Routers that own addresses and are not connected: name, and name of the host. A host that is connected under another name was
# replaced, so it has no name here.
cluster_missing_peers() {
  weave_report | jq --raw-output '[.Router.Peers[]?.NickName] as $connected
    | [.IPAM.Entries[]? | select(.IsKnownPeer | not)] | unique_by(.Peer)[]
    | (.Nickname // "") as $name
    | "\(.Peer) \(if $name == "" then "unknown" elif $connected | index($name) then "" else $name end)"'
}

# Whether AWS has no machine with this name in the VPC. It has named them after their private address or their id.
cluster_is_gone() {
  local name=$1 mac vpc answer
  [[ $name =~ ^(ip(-[0-9]+){4}|i-[0-9a-f]+)$ ]] || return
  mac=$(aws_metadata mac) && vpc=$(aws_metadata "network/interfaces/macs/$mac/vpc-id") || return
  answer=$(cluster_machines_query "$name" "$vpc" | aws_call ec2 application/x-www-form-urlencoded) || return
  [[ $answer == *"</DescribeInstancesResponse>"* && $answer != *"<instanceId>"* ]]
}

# @see https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeInstances.html
cluster_machines_query() {
  local name=$1 vpc=$2 state number=0
  printf 'Action=DescribeInstances&Version=2016-11-15&Filter.1.Name=vpc-id&Filter.1.Value.1=%s' "$vpc"
  printf '&Filter.2.Name=private-dns-name&Filter.2.Value.1=%s.*&Filter.3.Name=instance-state-name' "$name"
  for state in pending running stopping stopped; do
    number=$((number + 1))
    printf '&Filter.3.Value.%s=%s' "$number" "$state"
  done
}
