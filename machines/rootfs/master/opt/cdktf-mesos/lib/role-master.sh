# shellcheck shell=bash
# shellcheck disable=SC2034 # sourced, so used elsewhere
# The parts of a master: its artifacts, units, files and secrets. Sourced by role.sh.

ROLE_SETTINGS+=(MASTER_ID)
ROLE_ARTIFACTS=(zooKeeper "${ROLE_ARTIFACTS[@]}")
ROLE_PROGRAMS+=(mesos-master mesos-execute)
ROLE_UNITS+=(zookeeper mesos-master)
ROLE_SECRETS+=(ZOOKEEPER_SECRET MESOS_LAUNCHER_SECRET)

master_configure() {
  node_write "$NODE_ETC/zoo.cfg" 0644 zoo_cfg
  node_write /var/lib/zookeeper/myid 0644 echo "$MASTER_ID"
  sysctl --quiet --ignore --pattern=^net --load=/etc/sysctl.d/60-cdktf-mesos.conf
}

# Another list or quorum than the other masters' is nothing that waiting cures.
master_checks_before_secrets() {
  local words
  if words=$("$NODE_ROOT/bin/check-ensemble" 2>&1); then
    status_add ensemble ok "no master says otherwise"
  else
    status_add ensemble failed "$words"
  fi
}

# One master alone has no list of servers.
zoo_cfg() {
  cat "$NODE_ROOT/lib/zoo.cfg"
  if [[ $MASTERS == *' '* ]]; then ensemble_servers | sed 's/^\([0-9]*\)=\(.*\)/server.\1=\2:2888:3888/'; fi
}

# A line ID=ADDRESS for each master.
ensemble_servers() {
  local master id=0
  for master in $MASTERS; do
    id=$((id + 1))
    echo "$id=$master"
  done
}
