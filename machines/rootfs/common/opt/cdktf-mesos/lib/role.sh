# shellcheck shell=bash
# shellcheck disable=SC2034 # sourced, so used elsewhere
# The parts of every node. The file of each of its roles adds to these lists, so they need no settings. Sourced after node.sh.

ROLE_PACKAGES=(curl jq ca-certificates iptables libapr1 libatomic1 libcurl4 libsasl2-modules libsvn1 libunwind8)
ROLE_ARTIFACTS=(mesos)
ROLE_UNITS=(weave mesos-reboots)
ROLE_SECRETS=(WEAVE_PASSWORD MESOS_AGENT_SECRET MESOS_OPERATOR_SECRET)
ROLE_OPTIONS=(TLS_AUTHORITY_KEY)

# The master comes first, as an agent waits for one.
for role in master agent; do
  # shellcheck source=/dev/null
  if [[ -e ${BASH_SOURCE[0]%.sh}-$role.sh ]]; then ROLES+=("$role") && source "${BASH_SOURCE[0]%.sh}-$role.sh"; fi
done
: "${ROLES[0]:?this machine has no file of a role}"

# Calls the function ROLE_PHASE of each role that has one: each_role PHASE
each_role() {
  local role
  for role in "${ROLES[@]}"; do
    if declare -F "${role}_$1" >/dev/null; then "${role}_$1"; fi
  done
}
