# shellcheck shell=bash
# The configuration of keepalived, by which agents share an address: https://www.keepalived.org/manpage.html. Sourced after router.sh;
# defines functions only.

# Prints the interface, the own address and the prefix length of the network that holds an address; nothing if this host is not in it.
shared_address_link() {
  ip -oneline -4 route show match "$1" scope link | sed -nE 's|^[0-9.]+/([0-9]+) dev ([^ ]+) .*src ([0-9.]+).*|\2 \3 \1|p' | head -n 1
}

# Prints the configuration: shared_address_configuration ADDRESS INTERFACE OWN_ADDRESS PREFIX
#
# The address stays where it is as long as that router answers, because each move ends the connections to it.
shared_address_configuration() {
  local address=$1 interface=$2 own=$3 prefix=$4 peer peers=()
  for peer in $(router_setting '.peers[]'); do
    read -r peer _ < <(getent ahostsv4 "$peer") || continue
    if [[ $peer != "$own" && $peer != 127.* && $(shared_address_link "$peer") == "$interface "* ]]; then peers+=("$peer"); fi
  done
  cat <<CONFIGURATION
global_defs {
  script_user root
  vrrp_version 3
}
vrrp_script router {
  script "/usr/bin/curl --fail --silent --noproxy 127.0.0.1 --max-time 1 --output /dev/null http://127.0.0.1$ROUTER_STATE_PATH"
  interval 1
  timeout 2
  fall 2
  init_fail
}
vrrp_instance cdktf_mesos {
  state BACKUP
  nopreempt
  interface $interface
  virtual_router_id $((${address##*.} % 255 + 1))
  virtual_ipaddress {
    $address/$prefix
  }
  track_script {
    router
  }
CONFIGURATION
  if ((${#peers[@]} > 0)); then
    printf '%s\n' "  unicast_src_ip $own" "  check_unicast_src" "  unicast_peer {" "${peers[@]/#/    }" "  }"
  fi
  echo "}"
}
