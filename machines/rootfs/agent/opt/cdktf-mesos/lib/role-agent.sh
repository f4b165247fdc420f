# shellcheck shell=bash
# shellcheck disable=SC2034 # sourced, so used elsewhere
# The parts of an agent: its packages, units, files and secrets. Sourced by role.sh.

ROLE_SETTINGS+=(MESOS_RESOURCES)
# Debian has it as a package of its own, and not on every image. It would remove resolvconf, so we skip it on hosts of your own that have that.
if [[ ! -e /lib/systemd/system/systemd-resolved.service && ! (-e /usr/sbin/resolvconf && -e ${BASH_SOURCE[0]%/*}/inventory.sh) ]]; then
  ROLE_PACKAGES+=(systemd-resolved)
fi
if [[ ! -e /usr/sbin/dnsmasq ]]; then ROLE_PACKAGES+=(dnsmasq-base); fi
ROLE_PROGRAMS+=(mesos-agent)
ROLE_UNITS+=(mesos-network mesos-dns mesos-agent mesos-logs mesos-metrics)
ROLE_OPTIONS+=(REGISTRY_AUTH_JSON)

# The agent wants these directories when it starts, before Weave has filled them.
agent_configure() {
  install -d /opt/cni/bin
  # a machine that is a container itself cannot change it
  sysctl --quiet --load=/etc/sysctl.d/60-cdktf-mesos.conf 2>/dev/null || true
  node_write "$NODE_ETC/cni/weave.conf" 0644 cni_network
}

agent_resolver() {
  printf 'DNS=%s\nDomains=~weave.local\nFallbackDNS=%s\n' "$NODE_ADDRESS" "$NODE_RESOLVERS"
}

# Mesos reads the addresses of a result only up to version 0.2.0.
cni_network() {
  jq --null-input --arg address "$NODE_ADDRESS" '{cniVersion: "0.2.0", name: "weave", type: "weave-net", hairpinMode: true,
    dns: {nameservers: [$address], search: ["mesos-executeinstance.weave.local"]}}'
}
