# Corrects /state of the leading master by what agents know of tasks without a mesos-execute, see agents.sh. $known is its file.

$known[1] as $own
| (["TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_KILLING"]) as $live
| .frameworks |= map(if .connected then . else
    .id as $framework
    | .tasks = [.tasks[]?
      | .state as $state
      | $own["\($framework)/\(.id)"] as $last
      | if $last != null and any($live[]; . == $state) and any(.statuses[]?; .state == "TASK_RUNNING")
          and $last.statuses[-1].timestamp >= .statuses[-1].timestamp
        then .state = $last.state | .statuses += $last.statuses else . end]
  end)
