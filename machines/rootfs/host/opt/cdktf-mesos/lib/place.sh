# shellcheck shell=bash
# shellcheck disable=SC2034 # sourced, so used elsewhere
# The part of a node's setup that only hosts of your own have. Sourced after node.sh; machines on AWS have another place.sh.

PLACE_PACKAGES=(nftables)
# The owner's may be another, such as sudo-rs or sudo-ldap.
command -v sudo >/dev/null || PLACE_PACKAGES+=(sudo)
# apt must fail rather than remove a package of the owner that conflicts with one of ours.
PLACE_APT_OPTIONS=(--option APT::Get::Remove=false)
PLACE_SYSTEM="this host"

# Systemd's resolver asks whomever this host asks, also a router that has only a link-local address, which configure-node skips.
PLACE_NAME_SERVER=127.0.0.53

# Memory that the system, Mesos and Weave need on an agent, besides an eighth of all, and what a master adds to that.
PLACE_OWN_MIB=1024 PLACE_MASTER_MIB=256

# Sets the address, the zone and the type of this host. Nodes reach each other on Weave's network, also if they are in different
# networks or behind a router. An agent without declared CPUs and memory offers those it finds; count-resources updates them.
place_facts() {
  # shellcheck disable=SC2153 # of node.env
  address=$HOST_ADDRESS zone=none type=host
  if [[ $NODE_ROLE == *agent* ]]; then
    printf 'MESOS_RESOURCES="%s"\n' "$(place_offer)"
  fi
}

# Resources that the agent has offered so far, and the declared ones that it lacks, such as a new format. None may shrink or go, or
# Mesos refuses the agent: https://github.com/apache/mesos/blob/1.11.0/docs/agent-recovery.md
place_offer() {
  local offer declared resource
  offer=$(place_resources "$MESOS_RESOURCES")
  IFS=';' read -ra declared < <(sed -n 's/^MESOS_RESOURCES="\(.*\)"$/\1/p' "$NODE_ETC/node.env")
  for resource in "${declared[@]}"; do
    if [[ ";$offer" != *";${resource%%:*}:"* ]]; then offer+=";$resource"; fi
  done
  echo "$offer"
}

# Declared resources, with the CPUs and memory of this host if none are among them.
place_resources() {
  if [[ $1 == *cpus:* ]]; then echo "$1"; else echo "cpus:$(nproc);mem:$(place_memory);$1"; fi
}

# MiB that tasks may use. A small master holds few tasks, so it keeps no more than a third.
place_memory() {
  local kib mib least
  kib=$(sed -n 's/^MemTotal: *\([0-9]*\) kB$/\1/p' /proc/meminfo)
  mib=$((kib * 7 / 8 / 1024 - PLACE_OWN_MIB))
  if [[ $NODE_ROLE == *master* ]]; then
    mib=$((mib - PLACE_MASTER_MIB)) least=$((kib * 2 / 3 / 1024))
    if ((mib < least)); then mib=$least; fi
  fi
  echo "$mib"
}

# Name servers and search domains of this host, as lines for systemd's resolver: place_resolver_of RESOLV_CONF
place_resolver_of() {
  sed -nE 's/^nameserver[[:space:]]+([^[:space:]]+).*/\1/p' "$1" | head -n 3 | paste -sd ' ' | sed -n 's/^./DNS=&/p'
  sed -nE 's/^(search|domain)[[:space:]]+([^[:space:]].*)/Domains=\2/p' "$1" | tail -n 1
}

# Prints the proxies that /etc/environment sets, in small and in capital letters, as programs differ. sudo may leave them out.
# This host, and the names and addresses of the cluster, are always reached without them.
place_proxies() {
  local line value name direct='' found='' pattern='^[[:space:]]*(export[[:space:]]+)?(https?_proxy|no_proxy|HTTPS?_PROXY|NO_PROXY)=(.*)$'
  while IFS= read -r line || [[ -n $line ]]; do
    [[ $line =~ $pattern ]] || continue
    name=${BASH_REMATCH[2]} value=${BASH_REMATCH[3]}
    if [[ $value =~ ^\"(.*)\"[[:space:]]*$ || $value =~ ^\'(.*)\'[[:space:]]*$ ]]; then value=${BASH_REMATCH[1]}; fi
    if [[ ${name,,} == no_proxy ]]; then
      direct=$value
    else
      found=1
      printf '%s=%s\n' "${name,,}" "$value" "${name^^}" "$value"
    fi
  done < <(cat /etc/environment 2>/dev/null)
  if [[ -z $found ]]; then return; fi
  # a star counts only if it is alone
  if [[ $direct != '*' ]]; then direct=${direct:+$direct,}localhost,127.0.0.1,.weave.local${WEAVE_SUBNET:+,$WEAVE_SUBNET}; fi
  printf '%s=%s\n' no_proxy "$direct" NO_PROXY "$direct"
}

# Downloads of the node go through the proxy. Mesos, which pulls images, reads a file with it.
while IFS= read -r line; do export "${line?}"; done < <(place_proxies)

# There is no other clock to compare with.
place_time() {
  :
}

# The resolver keeps asking the servers it had. One that comes with the node is configured with them.
place_resolver() {
  printf '[Resolve]\n'
  if [[ -s $NODE_STATE/host/resolver ]]; then
    cat "$NODE_STATE/host/resolver"
  elif [[ -s $NODE_STATE/host/resolvers ]]; then # only addresses
    printf 'DNS=%s\n' "$(<"$NODE_STATE/host/resolvers")"
  fi
}

place_joined() {
  :
}
