# shellcheck shell=bash
# Copies this host's interfaces and firewall into a network namespace, and sends packets through the copy. Sourced after node.sh.
#
# The host's own rules are only read, and no packet leaves the namespaces. They end with the script that made them.

# Namespaces: the copy of this host, its other networks, and Weave's network.
COPY_HOST='' COPY_OUTSIDE='' COPY_WEAVE=''

# All interfaces of the copy have this address, so they need no ARP.
COPY_MAC=02:00:00:00:00:01

# Text of all rules that were copied, and the variants of iptables that have some.
COPY_RULES=''
COPY_IPTABLES=()

# The rule that dropped the last packet: `request|answer PROGRAM FAMILY TABLE CHAIN TEXT`.
COPY_BLOCKER=''

declare -gA copy_counted=() copy_placed=()

# Whether this host has a rule that could block something.
copy_is_needed() {
  {
    nft list ruleset | sed -E '/^table (inet|ip) cdktf_mesos(_addresses)? /,/^}/d'
    if copy_has_legacy; then iptables-legacy-save; fi
  } 2>&1 | copy_without_weave | grep -Ei 'drop|reject' >/dev/null
}

# Leaves Weave's own rules out of a listing of iptables or nft. They drop our packets, which are not encrypted, and nobody may open them.
# Weave also brings a newer iptables, whose ports and marks 1.8.7 does not list.
copy_without_weave() {
  local chain='WEAVE(-EXPOSE|-CANARY|-IPSEC-(IN|OUT)(-MARK)?)?'
  sed -E "/^\tchain $chain \{/,/^\t\}/d; /(^:|^-A | -j |jump )$chain( |$)/d; /127.0.0.1.*(Weave Net control port| 6784 fib )/d
    /^-A OUTPUT ! -p esp -m policy --dir out --pol none (-m mark --mark 0x20000\S+ )?-j DROP$/d; /!= esp .* & 0x00020000 == .* drop$/d"
}

# Asking iptables for legacy tables would create them.
copy_has_legacy() {
  [[ -n $(cat /proc/net/ip_tables_names 2>/dev/null) ]]
}

# Runs a command in a namespace: copy_in NAMESPACE COMMAND…
copy_in() {
  nsenter --net="${1:?}" "${@:2}"
}

# Creates a namespace, and puts its path into a variable. An open file keeps it alive.
copy_namespace() {
  local holder pid file
  exec {holder}< <(exec unshare --net bash -c 'echo $$; exec sleep 600')
  read -r -u "$holder" pid || return
  exec {file}<"/proc/$pid/ns/net" {holder}<&-
  kill "$pid"
  printf -v "$1" %s "/proc/$$/fd/$file"
}

# Fails if the kernel or a rule does not allow a copy: copy_create ADDRESS_ON_WEAVE/LENGTH
copy_create() {
  copy_namespace COPY_HOST && copy_namespace COPY_OUTSIDE && copy_namespace COPY_WEAVE && copy_links "$1" \
    && copy_firewall && copy_weave_rules "$1" && copy_trace
}

# Each interface becomes a pair, whose other end has the same name.
copy_links() {
  local name names up="address $COPY_MAC arp off up"
  mapfile -t names < <(ip -json link | jq --raw-output '.[].ifname // empty | select(test("^(lo$|weave$|veth)") | not)')
  {
    echo "link set lo up"
    for name in "${names[@]}"; do echo "link add name $name $up type veth peer name $name netns $COPY_OUTSIDE"; done
    echo "link add name weave $up type veth peer name weave netns $COPY_WEAVE"
    echo "address add $1 dev weave"
    ip -json -4 address | jq --raw-output '.[] | .ifname as $name | select($name | strings | test("^(lo$|weave$|veth)") | not)
      | .addr_info[] | "address add \(.local)/\(.prefixlen) dev \($name)"'
  } | copy_in "$COPY_HOST" ip -batch - || return
  {
    echo "link set lo up"
    printf "link set dev %s $up\n" "${names[@]}"
  } | copy_in "$COPY_OUTSIDE" ip -batch - || return
  printf '%s\n' "link set lo up" "link set dev weave $up" | copy_in "$COPY_WEAVE" ip -batch - || return
  copy_in "$COPY_HOST" bash -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
}

# Loads rules into the copy: copy_load TEXT COMMAND…
copy_load() {
  set -- "$(copy_without_weave <<<"$1")" "${@:2}"
  COPY_RULES+=$1$'\n'
  copy_in "$COPY_HOST" "${@:2}" <<<"$1"
}

# nft cannot load all that iptables has written, and the other way round.
copy_firewall() {
  local family table text
  COPY_IPTABLES=(iptables-nft)
  if command -v ipset >/dev/null; then copy_load "$(ipset save)" ipset restore || return; fi
  while read -r _ family table; do
    [[ $family =~ ^(ip|inet)$ && ! $table =~ ^cdktf_mesos(_addresses)?$ ]] || continue
    if [[ $family == ip && $table =~ ^(filter|nat|mangle|raw|security)$ ]] \
      && text=$(iptables-nft-save --table "$table" 2>&1) && [[ $text != *incompatible* ]]; then
      copy_load "$(grep -v '^#' <<<"$text")" iptables-nft-restore || return
    else
      # only its owner, such as firewalld, could change the table
      text=$(nft list table "$family" "$table" 2>/dev/null | sed -E '/^\tflags .*owner/d') && copy_load "$text" nft --file - || return
    fi
  done < <(nft list tables)
  copy_has_legacy || return 0
  COPY_IPTABLES+=(iptables-legacy)
  copy_load "$(iptables-legacy-save | grep -v '^#')" iptables-legacy-restore
}

# The rules that come with Weave when it starts. They are in front of all other rules of iptables for forwarding.
copy_weave_rules() {
  local program
  for program in "${COPY_IPTABLES[@]}"; do
    copy_in "$COPY_HOST" "$program" --wait -I FORWARD -i weave -j ACCEPT || return
    copy_in "$COPY_HOST" "$program" --wait -I FORWARD -o weave -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT || return
    copy_counted[$program]=$(copy_drops "$program")
  done
  # from "weave expose"
  copy_in "$COPY_HOST" iptables-nft --wait -I FORWARD -o weave -d "$1" -j ACCEPT || return
  copy_in "$COPY_HOST" iptables-nft -t nat -A POSTROUTING -s "$1" ! -d "$1" -j MASQUERADE
}

# Turns on the kernel's tracing of packets. Errors of ICMP are of no interest.
copy_trace() {
  local tries
  copy_in "$COPY_HOST" nft --file - <<'RULES' || return
table ip cdktf_mesos {
  chain arriving {
    type filter hook prerouting priority -1000
    ip protocol icmp drop
    meta nftrace set 1
  }
  chain leaving {
    type filter hook output priority -1000
    ip protocol icmp drop
    meta nftrace set 1
    ip daddr 127.0.0.1 drop
  }
}
RULES
  exec {copy_events}< <(exec setpriv --pdeathsig KILL nsenter --net="$COPY_HOST" nft monitor trace)
  for ((tries = 0; tries < 300; tries++)); do
    copy_mark
    if read -r -t 0.1 -u "$copy_events"; then return; fi
  done
  return 1
}

# Forwards a port to a task, as the router does: copy_publish PROTOCOL PORT ADDRESS
copy_publish() {
  copy_in "$COPY_HOST" nft --file - <<RULES
add chain ip cdktf_mesos published { type nat hook prerouting priority -110; }
flush chain ip cdktf_mesos published
add rule ip cdktf_mesos published iifname != "weave" $1 dport $2 dnat to $3
RULES
}

# Puts a packet with a new port into the trace.
copy_mark() {
  copy_marks=$((${copy_marks:-20000} + 1))
  copy_in "$COPY_HOST" bash -c "echo >/dev/udp/127.0.0.1/$copy_marks" 2>/dev/null || true
}

# Puts an address behind an interface of the copy: copy_place INTERFACE ADDRESS
copy_place() {
  local side=$COPY_OUTSIDE
  if [[ $1 == weave ]]; then side=$COPY_WEAVE; fi
  [[ ${copy_placed[$side]:-} != "$*" ]] || return 0
  copy_in "$side" ip -batch - <<<"address flush dev lo"$'\n'"address add $2/32 dev lo"$'\n'"route replace default dev $1"
  copy_in "$COPY_HOST" ip route replace "$2" dev "$1"
  copy_placed[$side]=$*
}

# Succeeds unless a rule drops a packet or its answer: copy_passes NAMESPACE SOURCE DESTINATION PROTOCOL PORT
#
# Nothing listens in the copy. So the answer to TCP is a reset, which a firewall counts as part of the connection.
copy_passes() {
  local line traced='' program dropped=request
  # bash can neither send other protocols nor connect without waiting; every Debian and Ubuntu has this part of Perl
  # shellcheck disable=SC2016
  copy_in "$1" perl -MSocket=:DEFAULT,SOCK_NONBLOCK -e '
    my ($from, $to, $protocol, $port) = @ARGV;
    my $type = {tcp => SOCK_STREAM, udp => SOCK_DGRAM}->{$protocol} // SOCK_RAW;
    socket(S, AF_INET, $type | SOCK_NONBLOCK, $type == SOCK_RAW ? $protocol : 0);
    bind(S, sockaddr_in(0, inet_aton($from)));
    connect(S, sockaddr_in($port, inet_aton($to))) and send(S, "\1" x 32, 0)' "${@:2}"
  copy_mark
  COPY_BLOCKER=''
  while read -r -t 30 -u "$copy_events" line && [[ $line != *" ip daddr 127.0.0.1 "*" udp dport $copy_marks "* ]]; do
    if [[ $line == *" ip saddr $3 ip daddr "* ]]; then dropped=answer; fi
    [[ -z $traced && $line != *" ip cdktf_mesos "* ]] || continue
    if [[ $line =~ ^trace\ id\ [^\ ]+\ ([^\ ]+\ [^\ ]+\ [^\ ]+)\ (rule\ (.*)\ \(verdict\ drop\)|(policy\ drop)) ]]; then
      traced="nft ${BASH_REMATCH[1]} ${BASH_REMATCH[3]}${BASH_REMATCH[4]}"
    fi
  done
  # legacy rules are not in the trace, and people know the others in the words of iptables
  for program in "${COPY_IPTABLES[@]}"; do
    if [[ -n $traced || $program == iptables-legacy ]]; then copy_find_counted "$program"; fi
  done
  COPY_BLOCKER=${COPY_BLOCKER:-$traced}
  [[ -n $COPY_BLOCKER ]] || return 0
  # such a rule sends an answer itself
  if [[ $COPY_BLOCKER == *tcp[\ -]reset* ]]; then dropped=request; fi
  COPY_BLOCKER="$dropped $COPY_BLOCKER"
  return 1
}

# The rules and policies of iptables that drop packets, each as `COUNTER TABLE CHAIN TEXT`.
copy_drops() {
  copy_in "$COPY_HOST" "$1-save" --counters 2>/dev/null | awk '
    /^\*/ { table = substr($0, 2) }
    /^:/ && $2 == "DROP" { chain = substr($1, 2); print $3, table, chain, "-P", chain, "DROP" }
    /^\[/ && / -j (DROP|REJECT)( |$)/ { $1 = $1 " " table " " $3; print }'
}

# Takes the rule of iptables whose counter has changed, if there is one.
copy_find_counted() {
  local now changed
  now=$(copy_drops "$1")
  changed=$(grep --max-count=1 --invert-match --line-regexp --fixed-strings --file=<(echo "${copy_counted[$1]}") <<<"$now") || true
  copy_counted[$1]=$now
  if [[ -n $changed ]]; then COPY_BLOCKER="$1 ip ${changed#* }"; fi
}
