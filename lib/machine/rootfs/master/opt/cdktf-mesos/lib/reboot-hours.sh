# shellcheck shell=bash
# The hours in which reboots may begin. Sourced after node.sh.

# The time zone of this machine's region on AWS, whose machines all have UTC. Nothing for other machines, which have their own.
hours_zone() {
  case ${NODE_ZONE:-} in
    us-east-* | us-gov-east-* | ca-central-*) echo America/New_York ;;
    us-west-* | us-gov-west-*) echo America/Los_Angeles ;;
    ca-west-*) echo America/Edmonton ;;
    mx-central-*) echo America/Mexico_City ;;
    sa-east-*) echo America/Sao_Paulo ;;
    eu-west-[12]*) echo Europe/London ;;
    eu-* | eusc-*) echo Europe/Berlin ;;
    af-south-*) echo Africa/Johannesburg ;;
    il-central-*) echo Asia/Jerusalem ;;
    me-south-*) echo Asia/Riyadh ;;
    me-central-*) echo Asia/Dubai ;;
    ap-south-*) echo Asia/Kolkata ;;
    ap-northeast-*) echo Asia/Tokyo ;;
    ap-southeast-[24]*) echo Australia/Sydney ;;
    ap-southeast-6*) echo Pacific/Auckland ;;
    ap-southeast-[37]*) echo Asia/Bangkok ;;
    ap-* | cn-*) echo Asia/Singapore ;;
  esac
}

# The C library takes UTC for a zone that it does not have, which may be the middle of the day.
hours_has_zone() {
  [[ -z $1 || $1 == UTC || -f /usr/share/zoneinfo/$1 ]]
}

# Whether the clocks of a zone show a time within hours like 22:00-04:00: hours_include HOURS ZONE SECONDS_SINCE_1970
hours_include() {
  local from=${1%-*} to=${1#*-} now
  if [[ -n $2 ]]; then TZ=$2 printf -v now '%(%H%M)T' "$3"; else printf -v now '%(%H%M)T' "$3"; fi
  from=$((10#${from/:/})) to=$((10#${to/:/})) now=$((10#$now))
  ((from < to ? from <= now && now < to : from <= now || now < to))
}
