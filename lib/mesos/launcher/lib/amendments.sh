# shellcheck shell=bash
# Amendments: additions to the definitions of a service. They are not part of the hash, so a changed amendment restarts no task. Sourced
# after launcher.sh; holds functions and a filter only.
#
# An amendment is a JSON object in $LAUNCHER_TASKS/NAME.amendment:
#
#   info      replaces fields of the definition
#   user      the task's user if its definition names none, for user.sh
#   restarts  names of the services that restart each time this one has started, for run-task

# Defines amend(AMENDMENT) for jq, which gives the same when it is applied again.
# shellcheck disable=SC2034,SC2016 # used by the scripts that source this file, in which jq has variables
AMEND='def amend($amendment): . * ($amendment.info // {})
  | .labels.labels = [.labels.labels[]? | select(.key != "cdktf-mesos:restarts")]
    + [$amendment.restarts // empty | {key: "cdktf-mesos:restarts", value: .}];
'

# The amendment of a service.
amendment_of() {
  cat "$LAUNCHER_TASKS/$1.amendment" 2>/dev/null || echo '{}'
}
