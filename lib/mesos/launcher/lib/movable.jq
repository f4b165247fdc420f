# Reads /state of the leading master. Prints the tasks on the agent $agent that may run beside a successor, and for which another agent
# has room. Each line has the task, its framework, and whether Mesos keeps the copies of its service apart.

def setting($key): [.labels[]? | select(.key == $key).value][0];
def starts_first: .state == "TASK_RUNNING" and setting("cdktf-mesos:update") == "START_FIRST";
def amounts: with_entries(select(.value | type == "number"));
def without($used): with_entries(.value -= ($used[.key] // 0));
# Ports and "spread" are ranges, and the same for all copies of a service.
def is_apart: any(.resources[]; type == "string");
def has_room($task): . as $other
  | all($task.resources | amounts | to_entries[]; .value <= ($other.free[.key] // 0) + 0.0001)
    and (($task | is_apart) and any(.services[]; . == $task.name) | not);

[.frameworks[] | .id as $framework | .tasks[]? | select(.state | test("STAGING|STARTING|RUNNING")) | . + {framework: $framework}] as $tasks
| select(any(.slaves[]; .id == $agent and (.active or .deactivated)))
| [.slaves[] | select(.active and .id != $agent) | .id as $id | .used_resources as $used
    | {free: (.resources | amounts | without($used)), services: [$tasks[] | select(.slave_id == $id).name]}] as $others
# Tasks that must stop first will need their room too, and first copies matter most.
| reduce ($tasks | map(select(.slave_id == $agent and setting("cdktf-mesos:definition") != null))
    | sort_by(starts_first, (.id | test("-1-[0-9]{14}$") | not))[]) as $task ({others: $others, movable: []};
  (.others | map(has_room($task)) | index(true)) as $place
  | if $place == null then . else
      .others[$place] |= (.free |= without($task.resources | amounts) | .services += [$task.name])
      | .movable += [$task | select(starts_first)]
    end)
| .movable[] | "\(.id) \(.framework) \(is_apart)"
