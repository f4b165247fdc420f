# Turns /state into the lines of a view, which view.sh describes. $before is the previous view, $now the time.
#
# Units that an earlier release started read this file too, each time they ask, and end the framework of a task with GONE. So it must
# do for both.

(["TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_KILLING", "TASK_UNREACHABLE", "TASK_UNKNOWN"]) as $live
| ($before | split("\n") | map(split(" ")
    | if .[0] == "alone" then {(.[1]): .[2]} elif .[0] == "task" and .[3] != "0" then {(.[2]): .[3]} else empty end) | add // {}) as $gone
| [.slaves[]? | select(.active == false and .deactivated != true).id] as $silent
| def tasks: .tasks[]?, .unreachable_tasks[]?;
  def lives: .state as $state | any($live[]; . == $state);
  # The leader never learns the address of a task that had not started when it lost its mesos-execute, so nobody would find it.
  def stays: lives and any(.statuses[]?; .state == "TASK_RUNNING");
  def well: .state == "TASK_RUNNING" and (.health_check == null or .statuses[-1].healthy == true)
    and (.slave_id as $agent | any($silent[]; . == $agent) | not);
  def hash: [.labels[]? | select(.key == "cdktf-mesos:definition").value][0] // "-";
  # A new leader knows no agent until it has read its registry, and no task either.
  def lacking: if (.slaves // []) + (.recovered_slaves // []) == [] then 1 else .recovered_slaves // [] | length end;
  "view \($now) \(.leader | split("@")[1] | split(":")[0]) \(.elected_time // 0 | floor) \(lacking)",
  (.frameworks[] | select((.connected | not) and any(tasks; stays)) | "alone \(.id) \($gone[.id] // $now)"),
  (.frameworks[] | select(.name == "moving task without a mesos-execute") | "moving \(.id)"),
  (.frameworks[]
    | .id as $framework
    | .connected as $connected
    | tasks
    | select(lives or ($connected | not))
    | ["task", .id, $framework, (if $connected or stays then 0 else $gone[$framework] // $now end), .state,
       (if well then "well" else "-" end), hash, (.statuses[-1].timestamp // $now | floor)]
    | join(" ")),
  ([.frameworks[] | .id as $framework | .tasks[]? | select(lives)
      | (.labels[]? | select(.key == "cdktf-mesos:routes").value) as $routes
      | .statuses[-1] as $last
      | $last.container_status.network_infos[0].ip_addresses[0].ip_address as $address
      | (if .state != "TASK_RUNNING" or $address == null or (.health_check != null and $last.healthy == null) then 0 elif well then 2 else 1 end) as $rank
      | "routed \(.id[:-15]) \($framework) \(.slave_id) \($rank) \($address) \(.statuses[0].timestamp // 0) \($routes)"] as $routed
    | select($routed != []) | $routed[], "size \(.slaves | length) \(.frameworks | length)")
