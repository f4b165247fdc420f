# shellcheck shell=bash
# Prepares a machine's network for Weave. Sourced after node.sh and apt.sh.

# Weave is slower without it. Ubuntu's kernel for AWS includes it; some other kernels of Ubuntu have it in this package.
network_openvswitch() {
  local package
  package=linux-modules-extra-$(uname -r)
  if modprobe --quiet openvswitch || ! grep -qx ID=ubuntu /etc/os-release; then return; fi
  if ! apt_install "$package"; then node_log "Weave will be slower: the kernel has no openvswitch, and $package cannot be installed"; fi
}
