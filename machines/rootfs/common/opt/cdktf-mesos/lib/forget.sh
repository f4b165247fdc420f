# shellcheck shell=bash
# Removes the services and files of a node, and leaves its programs. Sourced after role.sh.

# Tasks outlive the agent's process. A machine that has received no secrets has no units yet.
forget_services() {
  [[ -e /etc/systemd/system/cdktf-mesos.target ]] || return 0
  systemctl kill --signal=SIGKILL mesos-agent.service 2>/dev/null || true
  systemctl disable --quiet --now mesos-launcher.service 2>/dev/null || true
  systemctl stop cdktf-mesos.target "${ROLE_UNITS[@]}" '*sync@mesos-tasks.*' 'mesos-aliases*' 'mesos-dns@*'
  # Only now: the unit that syncs the journal would start it again, which cancels its stop.
  systemctl stop '*@mesos-tasks.*'
  systemctl disable --quiet cdktf-mesos.target "${ROLE_UNITS[@]}"
  nft list tables 2>/dev/null | sed -En 's/^table \w+ cdktf_mesos_(task_|addresses|masters)/delete &/p' | nft --file - 2>/dev/null || true
}

# Unmounts file systems of containers, the innermost first.
forget_mounts() {
  findmnt --list --noheadings --output TARGET | { grep '^/var/lib/mesos/' || true; } | tac | xargs --no-run-if-empty umount --lazy
}

# Removes directories with all that is in them. One that is a disk of its own stays, as it was when it was new.
forget_directories() {
  local directory
  for directory; do
    if mountpoint --quiet "$directory"; then
      find "$directory" -mindepth 1 -maxdepth 1 ! -name lost+found -exec rm -rf {} +
    else
      rm -rf "$directory"
    fi
  done
}

# All but settings and scripts, without which this could not be tried again after a failure.
forget_files() {
  local unit
  for unit in cdktf-mesos.target "${ROLE_UNITS[@]/%/.service}"; do rm -f "/etc/systemd/system/$unit"; done
  rm -rf /etc/systemd/system/mesos-*
  rm -rf "$NODE_STATE"/{reboots,steps,verdict.json} /run/{mesos-reboots,cdktf-mesos-{aliases,names,protection}}
  rm -f /etc/sysctl.d/60-cdktf-mesos.conf /etc/systemd/network/10-cdktf-mesos.link
  rm -f /etc/apt/apt.conf.d/60cdktf-mesos /etc/needrestart/conf.d/cdktf-mesos.conf
  rm -f /etc/ssh/sshd_config.d/10-cdktf-mesos.conf
  forget_directories /var/lib/{mesos,weave}
  rm -f /usr/local/bin/weave
  rm -rf /var/lib/zookeeper/{myid,version-2} /opt/cni/bin/weave-net /etc/systemd/resolved.conf.d/cdktf-mesos.conf
  rmdir /opt/cni/bin 2>/dev/null || true
  rm -rf /etc/systemd/journald@mesos-tasks.conf /var/log/journal/*.mesos-tasks
}

forget_scripts() {
  rm -rf "$NODE_ETC" /opt/cdktf-mesos
}
