# Published ports, and the rules of nftables by which the kernel forwards them: https://www.netfilter.org/projects/nftables/manpage.html
#
# The JSON of a service with published ports also has "ports", each with "port", "protocol" (tcp or udp), "taskPort" and "cidrs".

def task_port: "\(.protocol)/\(.taskPort)";

# The "ADDRESS:PORT" of each replica. While an update changes one port of a task, each replica gets connections at its own.
def targets($replicas; $declared):
  . as $port
  | [$replicas[] | select(.task == $port.task) | .address as $address | .ports
    | if index($port | task_port) then [$port | task_port] else map(select(startswith($port.protocol))) - $declared end
    | select(length == 1) | "\($address):\(.[0] | split("/")[1])"];

# All ports of the input, each with its "task", its "targets", and the "agentPort" at which it arrives. $copies is the file of that name.
def published($router; $copies):
  [$copies | split("\n")[] | split(" ") | select(length == 4) | {task: .[0], address: .[1], ports: (.[2] | split(","))}] as $replicas
  | [inputs | select(. != "") | capture("^(?<task>[^ ]+) (?<json>.*)$") | .task as $task | .json | fromjson | .ports // []
    | map(task_port) as $declared | .[] | .task = $task
    | . + {targets: targets($replicas; $declared), agentPort: ((select(.port == 53) | $router.dnsPort) // .port)}]
  # Two tasks have the same port only during the deploy that moves it.
  | unique_by(.port, .protocol);

# The label of our connections. Unlike a mark, it is one bit, which other programs leave alone.
def own: 97;

# The same as WEAVE_INTERFACES in lib/mesos/node/ports.ts.
def from_weave: "iifname { \"weave\", \"datapath\" }";

def networks: "{ \(.cidrs | join(", ")) }";

# Without a replica, packets are dropped: a client repeats them, and so gets through as soon as there is one.
def arriving:
  "\(.protocol) dport \(.agentPort)" as $port
  | "\($port) ip saddr != \(networks) accept", "\($port) ct label set \(own)",
    (.targets | length as $count | to_entries[] | "\($port) numgen inc mod \($count - .key) 0 dnat to \(.value)"), "\($port) drop";

def chain($name; $hook; rules): "chain \($name) { type \($hook);", rules, "}";

# Takes the list of ports. The kernel changes all rules at once, and remembers the replica of each open connection.
def rules:
  "table ip cdktf_mesos", "flush table ip cdktf_mesos", "table ip cdktf_mesos {",
  # Tasks still reach the agent itself, which has Mesos-DNS on port 53.
  chain("arriving"; "nat hook prerouting priority -110"; "\(from_weave) accept", "fib daddr type != local accept", (.[] | arriving)),
  # The answer must come back through this agent.
  chain("leaving"; "nat hook postrouting priority 90"; "ct label \(own) masquerade"),
  # Ends the open connections of a port or a network that was removed.
  chain("passing"; "filter hook forward priority -10"; "ct label & \(own) != \(own) accept",
    (.[] | "ct protocol \(.protocol) ct original proto-dst \(.agentPort) ct original ip saddr \(networks) accept"),
    "meta l4proto tcp reject with tcp reset", "drop"),
  # A packet that comes too late is not forwarded, and the agent would answer it with a reset: https://github.com/moby/libnetwork/issues/1090
  chain("late"; "filter hook input priority -10"; "ct state new,established,related,untracked accept",
    (.[] | select(.protocol == "tcp") | "tcp dport \(.agentPort) drop", "\(from_weave) tcp sport \(.taskPort) drop")),
  "}";
