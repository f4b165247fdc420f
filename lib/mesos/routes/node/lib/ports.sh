# shellcheck shell=bash
# Has the kernel forward the published ports of an agent to their replicas. Sourced after router.sh; holds functions and paths only.

# The ports that the kernel forwards, as `published` of ports.jq lists them. It exists from the first port on.
PORTS=$ROUTER_RUN/private/ports
ports_loaded=''

# Brings the rules in line with the routes and the replicas, also if a reload of the host's firewall has removed them.
ports_load() {
  local routes=$ROUTER_RUN/private/routes ports
  [[ -e $PORTS || $(<"$routes") == *'"ports":['* ]] || return 0
  # shellcheck disable=SC2016 # jq expands these
  ports=$(router_jq 'include "ports"; published($settings[0]; $copies)' --compact-output --rawfile copies "$ROUTER_RUN/copies" <"$routes") || return
  if [[ $ports == "$ports_loaded" ]] && nft list chain ip cdktf_mesos leaving &>/dev/null; then return; fi
  jq --raw-output -L "$ROUTER_ROOT/lib" 'include "ports"; rules' <<<"$ports" | nft --file - || return
  printf '%s\n' "$ports" >"$PORTS.new" && mv "$PORTS.new" "$PORTS" && ports_forget_flows || return
  ports_loaded=$ports
}

# The kernel sends a flow to the same place for as long as its packets come. So it must forget those whose replica no longer serves: all
# of UDP, and those of TCP that are not open yet.
ports_forget_flows() {
  local flows
  flows=$({ conntrack --dump --proto udp && conntrack --dump --proto tcp --state SYN_SENT; } 2>/dev/null) || return
  # It fails for flows that have ended meanwhile.
  ports_stale_flows <<<"$flows" | xargs --no-run-if-empty -L 1 conntrack --delete &>/dev/null || true
}

# Reads flows, and prints the options of conntrack that select the stale ones.
ports_stale_flows() {
  awk 'FILENAME == ARGV[1] { if ($2 != "lo" && $2 != "weave") { sub("/.*", "", $4); own[$4] } next }
    FILENAME == ARGV[2] { published[$1, $2]; for (at = 3; at <= NF; at++) serves[$1, $2, $at]; next }
    {
      # source, destination and their ports, first of the request and then of the answer
      count = 0
      for (at = 2; at <= NF; at++) if (sub(/^(src|dst|sport|dport)=/, "", $at)) part[++count] = $at
      if (!(part[2] in own) || !(($1, part[4]) in published) || ($1, part[4], part[5] ":" part[7]) in serves) next
      options = "--proto " $1 " --orig-dst " part[2] " --orig-port-dst " part[4] " --reply-src " part[5] " --reply-port-src " part[7]
      if (!seen[options]++) print options ($1 == "tcp" ? " --state SYN_SENT" : "")
    }' <(ip -oneline -4 address) <(jq --raw-output '.[] | "\(.protocol) \(.agentPort) \(.targets | join(" "))"' "$PORTS") -
}
