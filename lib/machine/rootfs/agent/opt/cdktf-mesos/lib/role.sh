# shellcheck shell=bash
# shellcheck disable=SC2034,SC2016 # sourced, so used elsewhere; jq expands $ENV
# What an agent is made of: its artifacts, units, files and secrets. Sourced after node.sh.

ROLE_SETTINGS=(MESOS_RESOURCES)
ROLE_PACKAGES=(curl jq ca-certificates iptables libapr1 libcurl4 libsasl2-modules libsvn1 libunwind8)
# Debian has it as a package of its own, and not on every image.
if [[ ! -e /lib/systemd/system/systemd-resolved.service ]]; then ROLE_PACKAGES+=(systemd-resolved); fi
if [[ ! -e /usr/sbin/dnsmasq ]]; then ROLE_PACKAGES+=(dnsmasq-base); fi
# The error for a machine that cannot get Node. A role without it boots anyway.
ROLE_NO_NODE="an agent needs Node 12.22 or newer, outside of home folders and snaps; put one at /usr/local/bin/node"
ROLE_ARTIFACTS=(mesos)
ROLE_PROGRAMS=(mesos-agent)
ROLE_UNITS=(weave mesos-reboots mesos-network mesos-dns mesos-agent mesos-logs mesos-metrics)
ROLE_OTHER_UNIT=mesos-master.service
# Only agents of earlier releases use the last one, but all get the same secrets.
ROLE_SECRETS=(WEAVE_PASSWORD MESOS_AGENT_SECRET MESOS_OPERATOR_SECRET MESOS_DNS_SECRET)
ROLE_OPTIONS=(REGISTRY_AUTH_JSON TLS_AUTHORITY_KEY)

# The agent wants these directories when it starts, before Weave has filled them.
role_configure() {
  install -d /opt/cni/bin
  # a machine that is a container itself cannot change it
  sysctl --quiet --load=/etc/sysctl.d/60-cdktf-mesos.conf 2>/dev/null || true
  node_write "$NODE_ETC/cni/weave.conf" 0644 cni_network
}

role_resolver() {
  printf 'DNS=%s\nDomains=~weave.local\nFallbackDNS=%s\n' "$NODE_ADDRESS" "$NODE_RESOLVERS"
}

# Mesos reads the addresses of a result only up to version 0.2.0.
cni_network() {
  jq --null-input --arg address "$NODE_ADDRESS" '{cniVersion: "0.2.0", name: "weave", type: "weave-net", hairpinMode: true,
    dns: {nameservers: [$address], search: ["mesos-executeinstance.weave.local"]}}'
}

role_join() {
  secret weave weave printf 'WEAVE_PASSWORD="%s"\n' "$WEAVE_PASSWORD"
  secret agent-credential.json mesos-agent jq --null-input '{principal: "agent", secret: $ENV.MESOS_AGENT_SECRET}'
  secret http-credentials.json mesos-agent jq --null-input \
    '{credentials: [{principal: "operator", secret: $ENV.MESOS_OPERATOR_SECRET}]}'
  secret curl '' curl_config
  secret tls.pem mesos-agent tls_pem
  secret tls.env mesos-agent tls_env
  secret docker.json '' registry_auth
  if [[ -n ${NODE_SPOT:-}${SCALING_GROUP:-} ]]; then systemctl --quiet --no-reload enable mesos-notices; fi
  if [[ -n ${TASK_LOG_GROUP:-} ]]; then systemctl --quiet --no-reload enable mesos-cloudwatch; fi
}

# An agent without accounts gets an empty list of them.
registry_auth() {
  if [[ -n ${REGISTRY_AUTH_JSON:-} ]]; then base64 --decode <<<"$REGISTRY_AUTH_JSON"; else echo '{"auths":{}}'; fi
}
