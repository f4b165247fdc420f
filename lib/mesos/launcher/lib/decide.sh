# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # decide declares the variables that the other functions share
# Decides what the unit of a task does next, given what the leading master knows. Every launcher decides for itself, and all by
# these rules. Sourced after periods.sh; holds functions only, and asks nobody.
#
# A decision is a word, and a reason or arguments:
#
#   wait, standby   look again soon: something must happen first, or the copy runs without this unit
#   start           launch the task
#   go              the launched task is as it should be
#   unlisted        the leader does not know the launched task
#   yield           another launcher runs the copy: end the own mesos-execute, and stand by
#   retire          a newer definition serves: end for good
#   replace TASK…   stop these earlier tasks of the copy on this host: the update has come to it
#   end FRAMEWORK…  end these frameworks: they have lost their mesos-execute, and their task does not run or is not needed

# Reads a view (see view.sh) and sets the variable RESULT to a decision: decide RESULT NAME=VALUE… All of these are needed:
#
#   task, hash, strategy                 the unit's task, the hash of its definition, and START_FIRST or STOP_FIRST
#   wanted, wanted_hash, wanted_since    what this host wants of the copy: task, hash, and the generation that declared it
#   framework                            that of the own mesos-execute, empty if none runs
#   address                              this host's address
#   alone                                not empty if this host is the only launcher
#   now                                  the time
#
# These are for a wanted task during an update, see turn.sh:
#
#   earlier                              other tasks of the copy that this host has
#   awaited                              a copy that must be updated before this one
decide() {
  local task hash strategy wanted wanted_hash wanted_since framework address alone now earlier='' awaited=''
  local "${@:2}"

  # The leader: its address, when it was elected, and how many agents have not registered with it since. Whether this host starts
  # tasks, and whether the leader knows all that run.
  local leader elected lacking leads='' settled=''
  read -r _ _ leader elected lacking || true
  if [[ $leader == "$address" || -n $alone ]]; then leads=yes; fi
  if ((lacking == 0 || now - elected >= SETTLE_SEC)); then settled=yes; fi

  # Tasks of the copy, as decide_sort sorts them:
  local listed='' serves=''  # whether the leader knows the own task, and whether this definition has been healthy for a while
  local same='' different='' # another task of the same definition, and one of another
  local newer='' just_up=''  # a healthy task that replaces this one, and one that has just become healthy
  local rival=''             # a task to which this one must yield, and its framework
  local spare='' ended=''    # frameworks without a mesos-execute: one that runs this definition, and one whose task does not run
  local surplus=()           # frameworks without a mesos-execute that are to end
  decide_sort

  local rule outcome=''
  local rules=(nobody_leads earlier_must_stop surplus_is_left newer_serves)
  if [[ -n $framework ]]; then
    rules+=(rival_runs leader_misses_it all_is_well)
  else
    rules+=(same_runs newer_is_just_up another_comes_first other_must_end agents_are_missing ended_is_left)
    rules+=(this_host_leads another_leads)
  fi
  for rule in "${rules[@]}"; do
    if "decide_if_$rule"; then break; fi
  done
  printf -v "$1" '%s' "$outcome"
}

# Sorts the tasks of the copy, which are the rest of the view, into the variables of decide.
decide_sort() {
  local kind id owner gone well its_hash since steady replaces lone=' ' moving=' ' twin='' replaced=() left=()
  while read -r kind id owner gone _ well its_hash since; do
    case $kind in
      alone) lone+="$id " ;;
      moving) moving+="$id " ;;
      routed) break ;; # these come last, and may be half of the view
    esac
    if [[ $kind != task || ${id%-*} != "${task%-*}" || ! ${id##*-} =~ ^[0-9]{14}$ ]]; then continue; fi
    # A task that has just come up may fail at once. An agent's clock may be ahead.
    steady=''
    if [[ $well == well ]] && ((since > now || now - since >= STABLE_SEC)); then steady=yes; fi
    # A task whose agent is about to go needs a successor, so it does not count.
    if [[ $moving == *" $owner "* && $its_hash == "$hash" && $gone == 0 ]]; then
      left+=("$owner")
      continue
    fi
    if [[ $its_hash == "$hash" && -n $steady ]]; then serves=yes; fi
    if [[ $owner == "$framework" ]]; then
      listed=yes
      continue
    elif ((gone > 0)); then
      ended=$owner
      if ((now - gone >= ORPHAN_SEC)); then surplus+=("$owner"); fi
      continue
    fi

    if [[ $its_hash == "$hash" ]]; then same=$id; else different=$id; fi
    replaces=''
    if decide_is_replaced_by "$its_hash" "${id##*-}"; then replaces=yes; fi
    if [[ -n $replaces && -n $steady ]]; then
      newer=${newer:-$id}
    elif [[ -n $replaces && $well == well ]]; then
      just_up=${just_up:-$id}
    fi

    if [[ $lone == *" $owner "* && $its_hash == "$hash" ]]; then
      if [[ -z $spare ]]; then spare=$owner; else surplus+=("$owner"); fi
    elif [[ $lone == *" $owner "* && -z $replaces ]]; then
      if [[ $task == "$wanted" ]]; then replaced+=("$owner"); fi
    elif [[ $its_hash == "$hash" || $strategy == STOP_FIRST ]]; then
      # Two tasks may run side by side only while one replaces the other.
      if [[ $its_hash == "$hash" ]]; then twin=yes; fi
      if decide_yields_to "${id##*-}" "$owner"; then rival="framework $owner runs $id"; fi
    fi
  done

  # A task goes on without its mesos-execute until something else runs the copy, or has to.
  if [[ -n $spare && (-n $listed || -n $twin || -n $newer) ]]; then surplus+=("$spare"); fi
  if [[ -n $serves || ($strategy == STOP_FIRST && -n $settled && -z $awaited) ]]; then surplus+=("${replaced[@]}"); fi
  if [[ -n $serves || -n $newer ]]; then surplus+=("${left[@]}"); fi
}

# Whether a definition replaces that of this task: what this host wants instead does, and what another host was given later.
decide_is_replaced_by() {
  local its_hash=$1 its_generation=$2 declared=${task##*-}
  if [[ $task == "$wanted" ]]; then
    declared=$wanted_since
  elif [[ $its_hash == "$wanted_hash" ]]; then
    return
  fi
  [[ $its_hash != "$hash" ]] && ((its_generation > declared))
}

# Whether this task ends if it may not run beside another one. Both launchers compare the same values, so exactly one yields.
decide_yields_to() {
  local its_generation=$1 owner=$2 generation=${task##*-}
  ((its_generation > generation)) || { ((its_generation == generation)) && [[ $owner < $framework ]]; }
}

# The rules. Each sets the outcome if it applies.

# Without a leader, nobody knows which tasks run, so nothing may change.
decide_if_nobody_leads() {
  [[ -z $leader ]] && outcome="wait no leading master answers"
}

# The new unit does this, because the old one may run the scripts of an earlier release. Copies only seem to be missing until all
# agents are back.
decide_if_earlier_must_stop() {
  [[ -n $earlier && $strategy == STOP_FIRST && -z $awaited && -n $settled && -z $newer ]] && outcome="replace $earlier"
}

# Mesos keeps a framework without a mesos-execute, and the resources of its task, until somebody ends it. Only the leading host does:
# it also starts the copy again.
decide_if_surplus_is_left() {
  [[ -n $leads ]] && ((${#surplus[@]} > 0)) && outcome="end ${surplus[*]}"
}

# An update is complete for this copy once its new task has stayed healthy for a while.
decide_if_newer_serves() {
  [[ -n $newer ]] && outcome="retire $newer serves"
}

# While the task is launched here:

# Two launchers have started the copy, as when the leader changed.
decide_if_rival_runs() {
  [[ -n $rival ]] && outcome="yield $rival"
}

# The end of a task can be lost when the leader changes. mesos-execute then waits for it forever.
decide_if_leader_misses_it() {
  [[ -z $listed && -n $settled ]] && outcome=unlisted
}

decide_if_all_is_well() {
  outcome=go
}

# While it is not launched here:

# Whoever launched it, one is enough.
decide_if_same_runs() {
  [[ -n $same ]] && outcome="standby $same runs${spare:+ without a mesos-execute}"
}

# This unit will retire in some seconds, unless the new task fails.
decide_if_newer_is_just_up() {
  [[ -n $just_up ]] && outcome="wait $just_up has just come up"
}

# An update changes one copy after another.
decide_if_another_comes_first() {
  [[ -n $awaited ]] && outcome="wait $awaited must be updated first"
}

# Such a service never has two tasks of one copy.
decide_if_other_must_end() {
  [[ -n $different && $strategy == STOP_FIRST ]] && outcome="wait $different must end first"
}

# They may still run the copy.
decide_if_agents_are_missing() {
  [[ -z $settled ]] && outcome="wait $lacking agents have not come back to the new leader"
}

# Its mesos-execute may subscribe again, hear of the end and start the copy itself.
decide_if_ended_is_left() {
  [[ -n $ended ]] && outcome="wait framework $ended has no mesos-execute and no running task"
}

# One host alone starts tasks, so that no copy is started twice.
decide_if_this_host_leads() {
  [[ -n $leads ]] && outcome=start
}

decide_if_another_leads() {
  outcome="standby $leader leads"
}
