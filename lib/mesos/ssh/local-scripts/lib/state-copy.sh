# shellcheck shell=bash
# Marks the masters' copy of the state as outdated, before the first login of an apply. Sourced by logins.sh; holds functions only.
#
# A resource could not do this: it would be a change in every plan, and would come after the removals.

# Fails if this apply must not change the cluster.
state_copy_mark() {
  state_copy_run mark
}

# Runs an action of guard-masters on the local state, unless this apply has marked the copy, or the command cdktf-mesos takes care of it.
state_copy_run() { # ACTION
  local file others clusters masters workspace=${TF_WORKSPACE:-} lock run
  if [[ -n ${CDKTF_MESOS_STATE_GUARDED:-} || ! -f state-copy ]]; then return; fi
  # state-copy.ts writes it into the folder of the stack
  { read -r file && read -r others && read -r clusters && read -r masters; } <state-copy
  if [[ -z $workspace ]]; then workspace=$(cat "${TF_DATA_DIR:-.terraform}/environment" 2>/dev/null) || true; fi
  if [[ ${workspace:=default} != default ]]; then file=$others/$workspace/terraform.tfstate; fi
  lock=${file%/*}/.${file##*/}.lock.info masters=${masters:-$LOGINS_HOSTS}
  # Without Terraform's lock, the state is elsewhere.
  if [[ ! -f $lock ]]; then return; fi
  run="$(sed -En 's/.*"ID": *"([^"]+)".*/\1/p' "$lock") $masters"
  if grep -qsxF "$run" "$file.pending"; then return; fi
  STATE_FILE=$file STATE_LOCK=$lock STATE_RUN=$run STATE_KEY=$workspace@${PWD##*/} CLUSTER_NAME=$clusters \
    SSH_HOSTS=$masters SSH_BASTION=$LOGINS_BASTION bash "${BASH_SOURCE[0]%/*}/../bin/guard-masters" "$1" </dev/null
}
