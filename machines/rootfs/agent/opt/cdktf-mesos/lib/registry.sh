# shellcheck shell=bash
# Runs the registry client in registry.js, which asks this file for logins. Sourced; defines functions and paths.

REGISTRY_LOGINS=/etc/cdktf-mesos/secrets/docker.json
REGISTRY_LOCKS=/run/cdktf-mesos-registries
MASTER_OPTIONS=(--config /etc/cdktf-mesos/secrets/curl --noproxy '*')

# See machines/agent/registry/main.ts: registry_client ACTION URL [URL_ON_MASTER]
registry_client() {
  JOIN_SECRET=${JOIN_SECRET:-} /opt/cdktf-mesos-node/node --v8-pool-size=1 "${BASH_SOURCE[0]%/*}/registry.js" "$@" </dev/null
}

# Ends the script. Launchers keep only the first line of a message.
registry_fail() {
  printf %s "${*//$'\n'/ }" >&2
  exit 22
}

# Prints the URL of a file of an image that a deploy has built: registry_on_master REPOSITORY manifests|blobs TAG_OR_DIGEST
# Every master has all such images. Agents ask them in any order, to share the work.
registry_on_master() {
  local path=blobs/${3%.configuration} master url
  if [[ $2 == manifests ]]; then path=manifests/$1:$3; fi
  # shellcheck disable=SC2046 # a list
  for master in $(shuf --echo $(sed -n 's/^MASTERS="\(.*\)"$/\1/p' /etc/cdktf-mesos/node.env)); do
    url=$master:5050/assets/cdktf-mesos-images/$path
    if curl "${MASTER_OPTIONS[@]}" --silent --fail --head --output /dev/null --connect-timeout 2 --max-time 10 "$url"; then
      echo "$url"
      return
    fi
  done
  registry_fail "no master that answers has this version of $1; run cdktf-mesos deploy --repair to upload it again"
}

# Writes a layer to a file, and prints the status as Mesos expects it: registry_download HOST URL FILE [URL_ON_MASTER]
registry_download() {
  local lock=/dev/null options=("${MASTER_OPTIONS[@]}") location=${4:-} authorization='' access family
  if [[ -z $location ]]; then
    # Mesos asks for all layers at once. To save memory, at most eight processes of Node log in to a registry at a time.
    if mkdir -p "$REGISTRY_LOCKS" 2>/dev/null; then lock=$REGISTRY_LOCKS/$1-$((RANDOM % 8)); fi
    {
      flock --wait 60 9 || true
      # The request for the manifest has just renewed the logins.
      access=$(JOIN_SECRET='' registry_client layer "$2")
    } 9>"$lock"
    { read -r location && read -r authorization && read -r family; } < <(printf '%s\n\n\n' "$access")
    options=(${family:+"$family"})
  fi
  # Mesos ends this process if nobody waits for the image any more. curl must end too.
  exec curl "${options[@]}" --silent --show-error --location --connect-timeout 10 --speed-time 60 --retry 3 \
    --header @<(printf %s "$authorization") --output "$3" --write-out '%{http_code}' "$location"
}

# Prints the source of a registry's login, and then the login in the form of Basic authentication: registry_login HOST
# Amazon ECR gives one to machines by their role.
registry_login() {
  local asked=$1 region='' reason='' login
  registry_renew_logins
  if [[ $asked =~ \.dkr\.ecr(-fips)?\.([a-z0-9-]+)\.amazonaws\.com(\.cn)?$ ]]; then
    region=${BASH_REMATCH[2]}
    if login=$(registry_role_login "$region" 2>&1); then
      printf '%s\n' "of this machine's role" "$login"
      return
    fi
    reason=$login
  fi
  login=$(registry_listed_login)
  [[ -n $login || -z $region ]] || registry_fail "the role of this machine gets no login for $asked: $reason"
  printf '%s\n' "in 'registryAuth'" "$login"
}

# Reads the current logins from AWS, where Terraform keeps them for groups that AWS scales. Without an answer, the last ones stay.
registry_renew_logins() {
  local new
  if [[ -z ${JOIN_SECRET:-} ]]; then return; fi
  registry_load_aws
  new=$(mktemp "$REGISTRY_LOGINS.XXXXXX")
  if aws_json secretsmanager secretsmanager.GetSecretValue <<<"{\"SecretId\":\"$JOIN_SECRET\"}" 2>/dev/null \
    | jq --raw-output '.SecretString | fromjson.secrets | [scan("REGISTRY_AUTH_JSON=\"(.*?)\"")[0]][0]
      | if . then @base64d else "{\"auths\":{}}" end' >"$new" 2>/dev/null; then
    mv "$new" "$REGISTRY_LOGINS"
  else
    rm "$new"
  fi
}

# The login in the file that Terraform uploads. Docker Hub has several names.
registry_listed_login() {
  jq --raw-output --arg registry "$asked" 'def host: sub("^https?://"; "") | split("/")[0] | sub("^(.*\\.)?docker\\.io$"; "docker.io");
    [.auths // . | to_entries[] | select((.key | host) == ($registry | host)).value.auth][0] // empty' "$REGISTRY_LOGINS"
}

# A login for Amazon ECR, which lasts 12 hours: registry_role_login REGION
# In a VPC without internet, only the host name with "api." reaches ECR: https://docs.aws.amazon.com/general/latest/gr/ecr.html
# https://docs.aws.amazon.com/AmazonECR/latest/APIReference/API_GetAuthorizationToken.html
registry_role_login() {
  local region=$1
  registry_load_aws && aws_access || return
  # the registry may be in another region than this machine
  # shellcheck disable=SC2034 # for aws_json
  AWS_REGION=$region
  aws_json api.ecr AmazonEC2ContainerRegistry_V20150921.GetAuthorizationToken <<<"{}" \
    | jq --exit-status --raw-output '.authorizationData[0].authorizationToken // (.Message // .message | halt_error(1))'
}

registry_load_aws() {
  local lib=${BASH_SOURCE[0]%/*}
  if [[ ! -e $lib/aws.sh ]]; then
    echo "hosts of your own have no role; set 'registryAuth'"
    return 1
  fi
  # shellcheck source=/dev/null # of machines on AWS
  source "$lib/place.sh"
  # shellcheck source=/dev/null
  source "$lib/aws.sh"
}
