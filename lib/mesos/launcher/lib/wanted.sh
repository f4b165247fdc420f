# shellcheck shell=bash
# Changes what this host wants of a service. Sourced after launcher.sh, record.sh, units.sh and previous.sh; holds functions only.

# The newest task of a copy that this host has with the same definition, or nothing: wanted_installed_task COPY HASH
wanted_installed_task() {
  local copy=$1 hash=$2 task its_hash found=''
  for task in $(launcher_tasks "${copy%-*}"); do
    if [[ ${task%-*} != "$copy" ]]; then continue; fi
    read -r its_hash < <(launcher_labels "$LAUNCHER_TASKS/$task.json")
    if [[ $its_hash == "$hash" ]]; then found=$task; fi
  done
  echo "$found"
}

# Installs COPY.wanted and TASK.json from a directory, and stops what is not needed any more: wanted_install NAME DIRECTORY
wanted_install() {
  local name=$1 directory=$2 file task others=()
  for file in "$directory"/*.{json,wanted}; do
    if [[ -e $file ]]; then install -m 0600 "$file" "$LAUNCHER_TASKS/"; fi
  done
  for task in $(launcher_tasks "$name"); do
    file=$directory/${task%-*}.wanted
    if [[ ! -e $file ]]; then
      rm -f "$LAUNCHER_TASKS/${task%-*}.wanted"
    elif [[ $(<"$file") == "$task "* ]] || wanted_for_now "$task"; then
      continue
    fi
    others+=("$task")
  done
  if ((${#others[@]} > 0)); then "$LAUNCHER_ROOT/bin/stop-task" "${others[@]}"; fi
}

# Whether an earlier task stays until the update comes to its copy: if it serves, or if this host may have to start it again meanwhile.
wanted_for_now() {
  local task=$1
  units_is_enabled "$task" || return 1
  record_tells_well "$task" || record_tells_alone "$task" || { previous_has "$task" && ! record_tells_launching "$task"; }
}

# Starts the units of the tasks that a directory wants.
wanted_start() {
  local tasks
  mapfile -t tasks < <(cut -d ' ' -f 1 "$1"/*.wanted)
  units_start "${tasks[@]}"
}

# Whether a deploy with a later generation has changed the service, or it was removed: wanted_is_later NAME GENERATION
wanted_is_later() {
  local generation any=''
  while read -r _ _ _ generation; do
    if ((generation > $2)); then return; fi
    any=yes
  done < <(launcher_wanted "$1")
  # Units also give up what they want when other masters run something newer.
  [[ -z $any && ! -e $LAUNCHER_TASKS/$1.previous ]]
}
