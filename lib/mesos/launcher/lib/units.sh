# shellcheck shell=bash
# Starts and stops the units of tasks. A task that starts does not wait for its last failures. Sourced after launcher.sh; holds
# functions only.
#
# systemd needs no reload to start or stop what a template defines. One would take a second on a small machine, and each service of a
# deploy would cause one.

units_start() {
  local units
  mapfile -t units < <(launcher_unit "$@")
  units_forget_failures "$@"
  systemctl --quiet --no-reload enable --now "${units[@]}"
}

units_restart() {
  local units
  mapfile -t units < <(launcher_unit "$@")
  units_forget_failures "$@"
  systemctl --quiet --no-reload enable "${units[@]}"
  systemctl restart "${units[@]}"
}

units_stop() {
  local units
  # Without the template systemctl would fail, and there is nothing to stop.
  if (($# == 0)) || [[ ! -e /etc/systemd/system/mesos-task@.service ]]; then return; fi
  mapfile -t units < <(launcher_unit "$@")
  units_forget_failures "$@"
  systemctl --quiet --no-reload disable --now "${units[@]}"
  systemctl reset-failed "${units[@]}" 2>/dev/null || true # fails if no unit had failed
}

# Whether the unit of a task starts at a boot: it was not stopped by hand. Without a process, as units ask every few seconds.
units_is_enabled() {
  local link=/etc/systemd/system/multi-user.target.wants/mesos-task@$1.service
  [[ -e $link || -L $link ]]
}

units_forget_failures() {
  local task
  for task in "$@"; do rm -f "$LAUNCHER_RUN/$task/rest"; done
}
