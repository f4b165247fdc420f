# shellcheck shell=bash
# shellcheck disable=SC2034 # sourced, so used elsewhere
# The part of a node's setup that only machines on AWS have. Sourced after node.sh; hosts of your own have another place.sh.

# Security updates install themselves.
PLACE_PACKAGES=(unattended-upgrades)

# The property to change if the system cannot be used.
PLACE_SYSTEM="'image'"

AWS_METADATA=http://169.254.169.254/latest

aws_token() {
  curl --fail --silent --max-time 5 --request PUT --header "X-aws-ec2-metadata-token-ttl-seconds: 60" "$AWS_METADATA/api/token"
}

# A response of the metadata service; nothing if it has none.
aws_metadata() {
  local token
  token=$(aws_token) && curl --fail --silent --max-time 5 --header "X-aws-ec2-metadata-token: $token" "$AWS_METADATA/meta-data/$1"
}

must_know() {
  aws_metadata "$1" || node_die "the metadata service does not say $1"
}

# Sets the address, the zone and the type of this machine.
place_facts() {
  wait_until 60 aws_token >/dev/null \
    || node_die "the metadata service at 169.254.169.254 does not answer; is it turned off?"
  address=$(must_know local-ipv4)
  zone=$(must_know placement/availability-zone)
  type=$(must_know instance-type)
}

# Prints the time by the metadata service.
place_time() {
  timeout 5 bash -c 'exec 3<>/dev/tcp/169.254.169.254/80 && printf "HEAD / HTTP/1.0\r\n\r\n" >&3 && cat <&3' 2>/dev/null \
    | tr -d '\r' | sed -n 's/^[Dd]ate: //p'
}

# Some images have the resolver listen for names of neighbours, to all the network.
place_resolver() {
  printf '[Resolve]\nLLMNR=no\nMulticastDNS=no\n'
  each_role resolver
}

# Each service of a deploy logs in several times, and a greeting can take longer than the login.
place_joined() {
  chmod -x /etc/update-motd.d/* 2>/dev/null || true
}
