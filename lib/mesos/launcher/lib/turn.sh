# shellcheck shell=bash
# The order in which an update changes the copies of a service. Sourced after launcher.sh, periods.sh and view.sh; holds functions only,
# and asks nobody.
#
# Every launcher finds the same order by itself, so an update goes on when its deploy is interrupted or another master leads. A copy is
#
#   done      if its wanted version has been healthy for a while, and no other is left
#   begun     if its wanted version has been launched, or nothing else can run it
#   missing   if it still has an earlier version, which does not serve
#   serving   if that serves
#
# Missing copies come before serving ones: to change them takes nothing away.

# Prints each wanted copy of a service, with one of those words, in the order of their numbers: turn_stages NAME NOW [STABLE_SEC]
turn_stages() {
  local name=$1 now=$2 stable=${3:-$STABLE_SEC} copy task hash kind id gone well since stage lines=()
  local -A tasks=() hashes=() own=() other=()
  while read -r copy task hash _; do
    tasks[$copy]=$task hashes[$copy]=$hash
  done < <(launcher_wanted "$name")
  while read -r kind id _ gone _ well hash since; do
    copy=${id%-*}
    if [[ $kind != task || $gone != 0 || -z ${hashes[$copy]-} ]]; then continue; fi
    if [[ $hash != "${hashes[$copy]}" ]]; then
      if [[ $well == well ]]; then other[$copy]=serving; else other[$copy]=${other[$copy]-missing}; fi
    elif [[ $well == well ]] && ((since > now || now - since >= stable)); then
      own[$copy]="done"
    else
      own[$copy]=${own[$copy]-begun}
    fi
  done <"$VIEW"
  for copy in "${!tasks[@]}"; do
    stage=${own[$copy]-${other[$copy]-}}
    if [[ $stage == "done" && -n ${other[$copy]-} ]]; then stage=begun; fi
    if [[ -z $stage ]]; then
      turn_others id "${tasks[$copy]}"
      if [[ -n $id ]]; then stage=missing; else stage=begun; fi
    fi
    lines[${copy##*-}]="$copy $stage"
  done
  if ((${#lines[@]} > 0)); then printf '%s\n' "${lines[@]}"; fi
}

# Sets a variable to the other tasks of the same copy that this host has a definition of: turn_others RESULT TASK
turn_others() {
  local file others=()
  for file in "$LAUNCHER_TASKS/${2%-*}"-??????????????.json; do
    file=${file##*/} file=${file%.json}
    if [[ $file != "$2" && ${file#"${2%-*}-"} =~ ^[0-9]{14}$ ]]; then others+=("$file"); fi
  done
  printf -v "$1" '%s' "${others[*]-}"
}

# Reads the stages of a service. Prints a copy that must be done before this one may change, or nothing: turn_awaited COPY
#
# One copy changes alone until it has shown that the version works. After that, a tenth of all copies may, rounded up.
turn_awaited() {
  local asking=$1 copy stage count=0 at_once=1 proven='' free='' begun=() missing=() serving=() queue
  while read -r copy stage; do
    count=$((count + 1))
    case $stage in
      "done") proven=yes ;;
      begun) begun+=("$copy") ;;
      missing) missing+=("$copy") ;;
      serving) serving+=("$copy") ;;
    esac
    if [[ $copy == "$asking" && ($stage == "done" || $stage == begun) ]]; then free=yes; fi
  done
  if [[ -n $free ]]; then return; fi
  if [[ -n $proven ]]; then at_once=$(((count + 9) / 10)); fi
  queue=("${begun[@]}" "${missing[@]}" "${serving[@]}")
  if [[ " ${queue[*]:0:at_once} " != *" $asking "* ]]; then echo "${queue[0]-}"; fi
}

# Whether the view has a task of a definition: turn_sees HASH
turn_sees() {
  local hash
  while read -r _ _ _ _ _ _ hash _; do
    if [[ $hash == "$1" ]]; then return; fi
  done <"$VIEW"
  return 1
}

# Whether the view has a task of a copy with another definition. Without a process, as every unit asks every few seconds:
# turn_sees_other COPY HASH
turn_sees_other() {
  local kind id hash
  while read -r kind id _ _ _ _ hash _ && [[ $kind != routed ]]; do
    if [[ $kind == task && ${id%-*} == "$1" && $hash != "$2" ]]; then return; fi
  done <"$VIEW"
  return 1
}
