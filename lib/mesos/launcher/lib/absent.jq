# Adds to each copy that runs nowhere how its task ended last, as "last_state", and why it does not run, as "why".
#
# The input is the output of status, $state the answer to /state, and $tasks that to GET_TASKS. $definitions are those of the tasks of
# these copies. $refusals has a line for each that Mesos or AWS refuses: the task and the reason.

def at_most($length): if length > $length then .[:$length] + "…" else . end;

# How a task ended last, or the one that failed to fill its volumes: its state, reason and message, or only the state if mesos-execute
# ended it.
def last_end($task):
  [$tasks[0].get_tasks | (.tasks, .completed_tasks, .unreachable_tasks)[]? | select(.task_id.value == $task
    or (.task_id.value == $task[:-14] + "fill-" + $task[-14:] and .state != "TASK_FINISHED"))]
  | max_by(.statuses[-1].timestamp // 0)
  | if . == null then null
    else ([.statuses[] | select(.reason != "REASON_FRAMEWORK_REMOVED")] | last) as $status
      | if $status.state == .state then $status else {state} end end;

def reason:
  if . == null then empty
  elif (.reason // "") | test("^REASON_(AGENT|SLAVE)_") then "its agent was lost"
  # With version 2 of control groups, the message has no numbers.
  elif .limitation.resources[0].name == "mem" then "Memory limit exceeded: \(.limitation.resources[0].scalar.value) MiB"
  else (.message // .reason // empty) | split("\n")[0] | at_most(200) end;

# The numbers in ranges such as "[80-80, 31000-32000]", as pairs.
def pairs: (. // "") | [scan("(\\d+)-(\\d+)") | map(tonumber)];
def holds($number): any(.[]; .[0] <= $number and $number <= .[1]);

def has_free($need): . as $agent | $need.name as $name
  | if $need.type == "RANGES" then
      ($agent.resources[$name] | pairs) as $all | ($agent.used_resources[$name] | pairs) as $used
      | all($need.ranges.range[]; .begin as $number | ($all | holds($number)) and ($used | holds($number) | not))
    else ($agent.resources[$name] // 0) - ($agent.used_resources[$name] // 0) >= $need.scalar.value - 0.0001 end;

def text: if .name == "cpus" then "\(.scalar.value) CPUs"
  elif .name == "mem" then "\(.scalar.value) MiB"
  elif .name == "ports" then "port \(.ranges.range[0].begin)"
  elif .name == "spread" then "no other copy of it"
  else .name end;

def no_room($needs):
  if any($state[0].slaves[]? | select(.active); . as $agent | all($needs[]; . as $need | $agent | has_free($need))) then empty
  else "no agent has this free: \($needs | map(text) | join(", "))" end;

($refusals | split("\n") | map(select(. != "") | {(split(" ")[0]): sub("^\\S+ "; "")}) | add // {}) as $refused
| map(if .mesos != [] or .unit == "inactive" then . else
  .task as $task | last_end($task) as $last
  | ($definitions | map(select(.task_id.value == $task))[0].resources // []) as $needs
  | .last_state = $last.state
  | .why = ($refused[$task] //
      if .decision | startswith("wait ") then .decision[5:]
      else [($last | reason), no_room($needs)] | join("; ") end)
end)
