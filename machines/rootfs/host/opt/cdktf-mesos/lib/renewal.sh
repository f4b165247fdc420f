# shellcheck shell=bash
# Gives a live node new files, while its tasks go on. Sourced from the upload, after role.sh and inventory.sh, with the node's ROOT.

# It exists until a renewal has succeeded, and `cdktf-mesos renew` looks for it. It has the checksums of the units from before.
RENEWAL=$INVENTORY/renewal

# A restart of these interrupts Mesos, so they get one only if their definitions have changed.
RENEWAL_UNITS=(zookeeper mesos-master mesos-dns mesos-agent)

# Prints the checksum of a unit's definition, with the agent's resources, and its name.
renewal_checksum() {
  {
    systemctl cat "$1.service" || true
    if [[ $1 == mesos-master || $1 == mesos-agent ]]; then cat "$NODE_ETC/acls.json"; fi
    if [[ $1 == mesos-agent ]]; then grep '^MESOS_RESOURCES=' "$NODE_ETC/facts.env" || true; fi
  } 2>/dev/null | sed '/^#/d' | cksum | sed "s/ .*/ $1/"
}

renewal_checksums() {
  local unit
  for unit in "${RENEWAL_UNITS[@]}"; do renewal_checksum "$unit"; done
}

renewal_spares() {
  grep --quiet --line-regexp --fixed-strings "$(renewal_checksum "$1")" "$RENEWAL"
}

# Installs what the new files need while the old ones are still in place, so a failure leaves a working node.
renewal_begin() {
  [[ -e $NODE_SECRETS/joined ]] || return 0
  if [[ ! -e $RENEWAL ]]; then node_write "$RENEWAL" 0644 renewal_checksums; fi
  node_write "$NODE_ETC/artifacts.json" 0644 cat "$NODE_ROOT/../../etc/cdktf-mesos/artifacts.json"
  (node_lock && bash "$NODE_ROOT/bin/install-node")
  # Mesos refuses an agent that comes back with less memory or fewer CPUs before its next boot.
  touch /run/cdktf-mesos-counted
}

# Tasks keep their links and addresses while Weave's router restarts, and outlive their agent.
renewal_restart() {
  local unit
  [[ -e $RENEWAL ]] || return 0
  systemctl --quiet --no-reload enable "${ROLE_UNITS[@]}"
  systemctl daemon-reload
  systemctl restart weave.service || node_die "Weave does not start with its new files; see: journalctl -u weave"
  for unit in "${ROLE_UNITS[@]}"; do
    if [[ $unit == weave ]] || renewal_spares "$unit"; then continue; fi
    # The old name server answers until the new one has its records.
    if [[ $unit == mesos-dns ]]; then wait_until 120 test -e /run/cdktf-mesos-names/servers || true; fi
    systemctl restart "$unit.service"
  done
  # it may want units that are new
  systemctl start --no-block cdktf-mesos.target
  "$ROOT/bin/node-status" --wait 300
}
