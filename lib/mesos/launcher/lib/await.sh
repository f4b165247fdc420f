# shellcheck shell=bash
# shellcheck disable=SC2034 # results, for wait-service
# When a service counts as started. Sourced after periods.sh; holds functions and their results only, and asks nobody.

# Set by await_look.
leader=''            # address of the leading master, empty if none answers
runs=''              # names what runs, empty while anything is lacking
runs_since=0         # when the last of it entered its state
orphans=()           # frameworks without a mesos-execute that run a copy which is not wanted any more: no launcher ends them
declare -gA lacks=() # what is wrong, by copy

# Set by await_verdict.
verdict=''      # done, late or again
awaited=''      # what has to keep running
awaited_since=0 # since when it has

# Compares a view of a service with what is wanted: await_look NAME NOW "TASK HASH"… <VIEW
await_look() {
  local name=$1 now=$2 want task copy elected lacking kind id owner gone state well hash since lone=' '
  local -A wanted=() found=() extra=()
  runs='' runs_since=0 lacks=() orphans=()
  for want in "${@:3}"; do
    task=${want% *}
    wanted[${task%-*}]=${want#* }
  done

  read -r _ _ leader elected lacking || true
  if [[ -n $leader ]] && ((lacking > 0 && now - elected < SETTLE_SEC)); then
    lacks["the leading master"]="lacks $lacking agents, which may come back with tasks it does not know"
  fi
  while read -r kind id owner gone state well hash since; do
    if [[ $kind == alone ]]; then lone+="$id "; fi
    if [[ $kind != task || ! $id =~ ^$name-[0-9]+-[0-9]{14}$ ]]; then continue; fi
    copy=${id%-*}
    if [[ -z ${wanted[$copy]-} ]]; then
      lacks[$copy]="is still there, and not wanted"
      if [[ $gone != 0 || $lone == *" $owner "* ]]; then orphans+=("$owner"); fi
    elif ((gone == 0)) && [[ $hash == "${wanted[$copy]}" && ${found[$copy]-} != *" well" ]]; then
      found[$copy]="$state $well"
      runs+="$owner/$id/$since "
      if ((since > runs_since)); then runs_since=$since; fi
    else
      extra[$copy]=$id
    fi
  done

  for copy in "${!wanted[@]}"; do
    case ${found[$copy]-} in
      *" well") if [[ -n ${extra[$copy]-} ]]; then lacks[$copy]="runs, but ${extra[$copy]} is still there"; fi ;;
      "TASK_RUNNING -") lacks[$copy]="is TASK_RUNNING and not healthy" ;;
      "") if [[ -n $leader ]]; then lacks[$copy]="is not running"; else lacks[$copy]="is unknown, as no leading master answers"; fi ;;
      *) lacks[$copy]="is ${found[$copy]% *}" ;;
    esac
  done
  if ((${#lacks[@]} > 0)); then runs=''; fi
}

# Whether a wait is over: await_verdict NOW DEADLINE RUNS SINCE, the last two as await_look sets them. The same must run for
# STABLE_SEC. If it began before the deadline, it is given that time.
await_verdict() {
  local now=$1 deadline=$2 runs=$3 since=$4
  verdict=again
  if [[ $runs != "$awaited" ]]; then
    awaited=$runs
    awaited_since=$((since < now ? since : now)) # an agent's clock may be ahead
    if ((now >= deadline)); then verdict=late; fi
  fi
  if [[ -z $runs ]]; then
    if ((now >= deadline)); then verdict=late; fi
  elif [[ $verdict == again ]] && ((now - awaited_since >= STABLE_SEC)); then
    verdict="done"
  fi
}
