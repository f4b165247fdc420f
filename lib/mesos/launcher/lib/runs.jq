# Turns answers to GET_TASKS into lines for the records of jobs, which runs.sh describes. $of is "leader" or "agents".
#
# A master counts a task as killed or lost while its processes may still run, so its own statuses do not count. An agent lists a task as
# completed once they have ended, with the last state that it has heard of.

def setting($key): [.labels.labels[]? | select(.key == $key).value][0];
def lives: test("STAGING|STARTING|RUNNING|KILLING");

.get_tasks // {} | to_entries[]
| ($of == "agents" and (.key | . == "terminated_tasks" or . == "completed_tasks")) as $over
| .value[]
| select(setting("cdktf-mesos:job") != null and (.task_id.value | test("-[0-9]+-[0-9]{14}$")))
| [.statuses[]? | select(.source != "SOURCE_MASTER" or .state == "TASK_ERROR")] as $own
| ($own[-1] // {state: "TASK_STAGING", timestamp: now}) as $last
| ($last.state | lives) as $lived
| [.task_id.value,
   (if $over and $lived then "TASK_KILLED" else $last.state end),
   (([$own[] | select(.state == "TASK_RUNNING")][0] // $own[0] // $last).timestamp | floor),
   (if $lived and ($over | not) then 0 else $last.timestamp | floor end),
   setting("cdktf-mesos:definition"), .agent_id.value, .framework_id.value,
   ([($last.message // empty | gsub("[[:cntrl:]]+"; " ")[:500]), ($last.reason // empty | "(\(.))")] | join(" "))]
| map(tostring) | join("\t")
