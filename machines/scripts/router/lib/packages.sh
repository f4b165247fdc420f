# shellcheck shell=bash
# Installs the packages of the router from the distribution. Sourced after the node's node.sh; defines a function only.

# Installs programs that the machine lacks: packages_install PROGRAM…, each from the package of its name, or given as PROGRAM:PACKAGE.
#
# The service that such a package brings stays off, as we have our own. One that was there before is the owner's, and stays as it is.
packages_install() (
  local program missing=() node=/opt/cdktf-mesos/lib
  for program; do command -v "${program%:*}" >/dev/null || missing+=("${program#*:}"); done
  if ((${#missing[@]} == 0)); then return; fi
  node_lock
  node_log "installing ${missing[*]}"
  # shellcheck source=/dev/null # of all nodes
  source "$node/apt.sh"
  # On a host of your own, the packages go with the node. It may also need a proxy.
  if [[ -e $node/inventory.sh ]]; then
    # shellcheck source=/dev/null
    source "$node/inventory.sh" && source "$node/place.sh"
    inventory_begin
    trap inventory_end EXIT
  fi
  wait_until 120 apt_install "${missing[@]}" \
    || node_die "cannot install ${missing[*]}: ${apt_reason:-}; the machine needs a way to its distribution's repositories"
  # Offline, as apt_install is, so none has started. Otherwise systemd would reload three times for each.
  for program in "${missing[@]}"; do SYSTEMD_OFFLINE=1 systemctl --quiet disable "$program.service" 2>/dev/null || true; done
)
