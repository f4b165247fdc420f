# Functions for lines "SERVICE JSON" of routes. machines/runtime/router/routes.ts reads the JSON, and must order routes in the same way.

# The kind of certificate that a route gets with the settings of the cluster.
def certificate($router):
  if $router.behindHttps or .host == null then "none"
  elif .certificate == "automatic" and (.isPublic or $router.acmeServer != null | not) then "none"
  else .certificate end;

# The only networks whose visitors pass a route, or null.
def networks($router): if .hasDefaultCidrs then $router.defaultCidrs // .cidrs else .cidrs // $router.defaultCidrs end;

# All routes of the input, each with its "task" and "copies" (its number of replicas), in the order in which the router tries them.
def routes($router):
  [inputs | select(. != "") | capture("^(?<task>[^ ]+) (?<json>.*)$") | .task as $task | .json | fromjson | .copies as $copies
    | .routes[] | . + {task: $task, copies: $copies, certificate: certificate($router)}]
  | sort_by(if .host == null then 2 elif .host | startswith("*") then 1 else 0 end, .host, -(.path | length));

def title: (.host // "*") + .path;
