# shellcheck shell=bash
# The TLS files and settings of Mesos and its clients, if this node gets the key of the cluster's authority. Sourced by join-node.

# One file for all clients: this node's key, its certificate, and the authority's.
TLS_PEM=$NODE_SECRETS/tls.pem

# A Mesos that was built without TLS would ignore tls.env. It also lacks this flag.
require_tls() {
  [[ -n ${TLS_AUTHORITY_KEY:-} ]] && command -v mesos-agent >/dev/null || return 0
  [[ $(mesos-agent --help 2>&1) == *--jwt_secret_key* ]] \
    || node_die "'artifacts.mesos' must be built with TLS, got a Mesos without it; use another one, or set 'tls' to false"
}

# As openssl reads it: one of P-256, which browsers know too, and is always valid if it begins with zeros. It goes through pipes alone.
authority_key() {
  local key=00${TLS_AUTHORITY_KEY:2}
  basenc --base16 --decode <<<"30310201010420${key^^}A00A06082A8648CE3D030107"
}

# Makes a certificate for ten years; one of the same authority that is good for another month stays.
tls_pem() {
  local make=(openssl req -x509 -config /dev/null -days 3650) authority key
  [[ -n ${TLS_AUTHORITY_KEY:-} ]] || return 0
  authority=$("${make[@]}" -key <(authority_key) -subj /CN=mesos -addext basicConstraints=critical,CA:TRUE)
  if openssl verify -CAfile <(echo "$authority") -verify_ip "$NODE_ADDRESS" -attime $(($(date +%s) + 2592000)) "$TLS_PEM" &>/dev/null; then
    cat "$TLS_PEM"
  else
    key=$(openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256)
    echo "$key"
    "${make[@]}" -CA <(echo "$authority") -CAkey <(authority_key) -key <(echo "$key") \
      -subj "/CN=$NODE_ADDRESS" -addext "subjectAltName=IP:$NODE_ADDRESS"
    echo "$authority"
  fi
}

# Executors have no certificate, so they reach their agent through a local socket: see mesos-agent.socket.
tls_env() {
  [[ -n ${TLS_AUTHORITY_KEY:-} ]] || return 0
  printf 'LIBPROCESS_SSL_%s\n' ENABLED=true {KEY,CERT,CA}_FILE="$TLS_PEM" REQUIRE_CLIENT_CERT=true VERIFY_IPADD=true \
    HOSTNAME_VALIDATION_SCHEME=openssl CIPHERS=ECDHE-ECDSA-AES256-GCM-SHA384
  printf 'MESOS_%s\n' HTTP_{COMMAND_EXECUTOR,EXECUTOR_DOMAIN_SOCKETS}=true DOMAIN_SOCKET_LOCATION=systemd:executors
}

# curl's settings for requests to Mesos, as the operator.
curl_config() {
  printf 'user = "operator:%s"\n' "$MESOS_OPERATOR_SECRET"
  [[ -n ${TLS_AUTHORITY_KEY:-} ]] || return 0
  printf '%s = "%s"\n' proto-default https cacert "$TLS_PEM" cert "$TLS_PEM"
}
