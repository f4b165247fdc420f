# shellcheck shell=bash
# Whether what artifacts have brought can be run here. Sourced after node.sh and role.sh.

# Which libraries a program lacks, or that it cannot be run here at all; what it thinks of --help is its own affair.
check_program() {
  local program=$1 missing words status=0
  command -v "$program" >/dev/null || node_die "'artifacts.mesos' must bring $program, got none"
  missing=$(ldd "$(command -v "$program")" 2>/dev/null | sed -n 's/^\s*\(\S*\) => not found.*/\1/p') || true
  [[ -z $missing ]] || node_die "$program lacks libraries: ${missing//$'\n'/ };" \
    "'artifacts.mesos' must be built for this distribution"
  # by bash: timeout would hand a program for another processor to sh
  words=$(timeout 30 bash -c "exec $program --help" 2>&1 </dev/null) || status=$?
  ((status < 126)) || node_die "$program does not run: ${words%%$'\n'*}, exit code $status;" \
    "'artifacts.mesos' must be built for this distribution"
}

check_programs() {
  local program
  for program in "${ROLE_PROGRAMS[@]}"; do check_program "$program"; done
  [[ -z ${ROLE_NO_NODE:-} ]] || find_node >/dev/null || node_die "$ROLE_NO_NODE"
}

# Prints the first Node that our units can run. They may not enter home folders or start a snap.
find_node() {
  local node
  while read -r node; do
    [[ ! $(readlink -f "$node") =~ ^/(home|root)/|/snap ]] || continue
    if [[ $("$node" --version 2>&1 </dev/null) =~ ^v([0-9]+)\.([0-9]+) ]] && ((BASH_REMATCH[1] * 1000 + BASH_REMATCH[2] >= 12022)); then
      echo "$node"
      return
    fi
  done < <(type -ap node)
  return 1
}
