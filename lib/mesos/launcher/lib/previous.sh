# shellcheck shell=bash
# The version of a service to which a failed update returns. Sourced after launcher.sh, periods.sh, view.sh and turn.sh; holds functions
# only.
#
# $LAUNCHER_TASKS/NAME.previous has the definition of each copy on a line, with its secrets. It exists from the beginning of an update
# until all copies serve as wanted, so it outlasts several updates that fail or are interrupted.

# Keeps the wanted version before another one is installed, unless none of its copies serves: previous_keep NAME
previous_keep() {
  local name=$1 file=$LAUNCHER_TASKS/$1.previous now leader lacking stages task definitions=()
  view_refresh
  launcher_now now
  read -r _ _ leader _ lacking <"$VIEW" || true
  # A deploy counts a checked task as started after this time.
  stages=$(turn_stages "$name" "$now" "$((CHECKED_SEC < STABLE_SEC ? CHECKED_SEC : STABLE_SEC))")
  if [[ -e $file ]]; then
    previous_is_obsolete <<<"$stages" || return 0
  elif [[ -n $leader && $lacking == 0 && $stages != *" done"* ]]; then
    return
  fi
  while read -r _ task _; do
    if [[ ! -s $LAUNCHER_TASKS/$task.json ]]; then return; fi
    definitions+=("$(<"$LAUNCHER_TASKS/$task.json")")
  done < <(launcher_wanted "$name")
  (umask 077 && printf '%s\n' "${definitions[@]}" >"$file.new")
  mv "$file.new" "$file"
}

# Forgets it once the update is complete. While a deploy changes the service, this does nothing: previous_forget NAME NOW
previous_forget() {
  local name=$1 now=$2
  if [[ ! -e $LAUNCHER_TASKS/$name.previous ]] || ! turn_stages "$name" "$now" | previous_is_obsolete; then return 0; fi
  {
    # A deploy may have begun another update since.
    if flock --nonblock 9 && turn_stages "$name" "$now" | previous_is_obsolete; then rm -f "$LAUNCHER_TASKS/$name.previous"; fi
  } 9>"$LAUNCHER_RUN/$name.service.lock"
}

# Reads the stages of a service, and tells whether all its copies are done.
previous_is_obsolete() {
  local stage obsolete=yes
  while read -r _ stage; do
    if [[ $stage != "done" ]]; then obsolete=''; fi
  done
  [[ -n $obsolete ]]
}

# Whether a task belongs to that version: previous_has TASK
previous_has() {
  grep --quiet --no-messages --fixed-strings "\"task_id\":{\"value\":\"$1\"" "$LAUNCHER_TASKS/${1%-*-*}.previous"
}
