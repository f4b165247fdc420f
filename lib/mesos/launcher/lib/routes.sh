# shellcheck shell=bash
# The routes of services, and what masters tell the routers. Sourced after launcher.sh; holds functions only.
#
# The stack with the cluster installs the router, whose lib/router.sh describes the shared files. $LAUNCHER_TASKS/NAME.routes has the line
# of a service. It is no part of the definition, so other routes restart no task.

if [[ -e /opt/cdktf-mesos/router/lib/router.sh ]]; then
  # shellcheck source=../../routes/node/lib/router.sh
  source /opt/cdktf-mesos/router/lib/router.sh
fi

# The routes of all services, or of all but one: routes_lines [NAME]
routes_lines() {
  local file
  for file in "$LAUNCHER_TASKS"/*.routes; do
    if [[ -e $file && $file != "$LAUNCHER_TASKS/${1:-}.routes" ]]; then printf '%s\n' "$(<"$file")"; fi
  done
}

# Writes NAME.routes to the directory of a claimed upload, or fails if its routes cannot work: routes_prepare NAME DIRECTORY
routes_prepare() {
  local name=$1 directory=$2 other
  grep --quiet --fixed-strings "$LAUNCHER_ROUTES_LABEL" "$directory/definition" || return 0
  [[ -n ${ROUTER_ROOT:-} ]] || launcher_die "$name has routes, but this cluster has no router; set 'router' of the cluster, and deploy its stack first"
  other=$(grep --files-with-matches --no-messages --fixed-strings '{"begin":80,"end":80}' "$LAUNCHER_TASKS"/*.json | head -n 1) || true
  other=${other##*/} other=${other%-*-*}
  [[ -z $other || $other == "$name" ]] || launcher_die "$name has routes, but the task $other has port 80 in 'hostPorts'; give it a route instead"
  routes_lines "$name" | "$ROUTER_ROOT/bin/accept-routes" "$name" "$directory/routes" "$directory/secrets" >"$directory/$name.routes"
}

# Gives a service the routes in a directory; none if there are none: routes_install NAME [DIRECTORY]
routes_install() {
  local own=$LAUNCHER_TASKS/$1.routes new=${2:+$2/$1.routes}
  if [[ ! -e $own && ! -e $new ]]; then return; fi
  {
    flock 5
    if [[ -e $new ]]; then install -m 0600 "$new" "$own"; else rm "$own"; fi
    if [[ -z ${ROUTER_ROOT:-} ]]; then return; fi
    routes_share
    launcher_install_unit mesos-routes.service
    systemctl --quiet --no-reload enable --now mesos-routes.service
  } 5>"$LAUNCHER_RUN/routes.lock"
}

# Offers the routes to the routers, and lists the names that need a certificate.
routes_share() {
  local routes
  routes=$(routes_lines)
  router_share routes "$routes"
  # shellcheck disable=SC2016 # jq expands $settings
  router_jq 'routes($settings[0]) | map(select(.certificate == "automatic").host) | unique[]' <<<"$routes" >"$ROUTER_SHARED/names.new"
  mv "$ROUTER_SHARED/names.new" "$ROUTER_SHARED/names"
}

# Tells the routers that there are no routes, and removes the unit.
routes_uninstall() {
  local now
  if [[ ! -e /etc/systemd/system/mesos-routes.service ]]; then return; fi
  systemctl --quiet --no-reload disable --now mesos-routes.service
  rm -f /etc/systemd/system/mesos-routes.service "$LAUNCHER_ROUTES"/{lag,names,leads}
  launcher_now now
  if [[ ! -d $LAUNCHER_ROUTES/public ]]; then return; fi
  echo "$((now + 1)) 3 - - -" >"$LAUNCHER_ROUTES/index"
  mv "$LAUNCHER_ROUTES/index" "$LAUNCHER_ROUTES/public/index"
}
