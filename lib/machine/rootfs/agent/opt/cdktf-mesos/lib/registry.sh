# shellcheck shell=bash
# Connects scripts to the registry client in registry.js, and finds its logins. Sourced; holds functions and the last answer.
# `deploy --pull` calls registry_open and registry_get.

REGISTRY_LOGINS=/etc/cdktf-mesos/secrets/docker.json
REGISTRY_LOCKS=/run/cdktf-mesos-registries

type='' body=''

# Names the registry and the repository of all requests: registry_open HOST REPOSITORY
registry_open() {
  registry=$1 repository=$2 master_options=()
  # How the last file was reached: its URL, the header with the login, and curl's option for IPv4.
  location='' authorization='' family=''
}

# Sets `url` to a file of an image that a deploy has built: registry_find_on_masters manifests|blobs TAG_OR_DIGEST
# Every master has all such images. Agents ask them in any order, to share the work.
# shellcheck disable=SC2034 # url is for those who source this file
registry_find_on_masters() {
  local path=blobs/$2 master
  if [[ $1 == manifests ]]; then path=manifests/$repository:$2; fi
  master_options=(--config /etc/cdktf-mesos/secrets/curl --noproxy '*')
  # shellcheck disable=SC2046 # a list
  for master in $(shuf --echo $(sed -n 's/^MASTERS="\(.*\)"$/\1/p' /etc/cdktf-mesos/node.env)); do
    url=$master:5050/assets/cdktf-mesos-images/$path
    if curl "${master_options[@]}" --silent --fail --head --output /dev/null --connect-timeout 2 --max-time 10 "$url"; then return; fi
  done
  registry_fail "no master that answers has this version of $repository; run cdktf-mesos deploy --repair to upload it again"
}

# Ends the script. Launchers keep only the first line of a message.
registry_fail() {
  printf %s "${*//$'\n'/ }" >&2
  exit 22
}

# Sets `body` to a text, and `type` to its format: registry_get URL [--header HEADER]
registry_get() {
  if ((${#master_options[@]} == 0)); then
    registry_request "$@"
  else
    body=$(curl "${master_options[@]}" --silent --show-error --fail --connect-timeout 10 --max-time 60 --retry 2 --retry-connrefused "$1") \
      || exit 22
  fi
}

# Writes a layer to a file, and prints the status as Mesos expects it: registry_download URL FILE
registry_download() {
  local lock=/dev/null
  location=$1
  if ((${#master_options[@]} == 0)); then
    # Mesos asks for all layers at once. To save memory, at most eight processes of Node log in to a registry at a time.
    if mkdir -p "$REGISTRY_LOCKS" 2>/dev/null; then lock=$REGISTRY_LOCKS/$registry-$((RANDOM % 8)); fi
    {
      flock --wait 60 9 || true
      # The request for the manifest has just renewed the logins.
      JOIN_SECRET='' registry_request "$1" --head
    } 9>"$lock"
  fi
  # Mesos ends this process if nobody waits for the image any more. curl must end too.
  exec curl "${master_options[@]}" ${family:+"$family"} --silent --show-error --location --connect-timeout 10 --speed-time 60 --retry 3 \
    --header @<(printf %s "$authorization") --output "$2" --write-out '%{http_code}' "$location"
}

# Runs the client, which prints the reason if it fails. The dot keeps the line ends after a body, which count for its digest.
# shellcheck disable=SC2034 # type and body are for those who source this file
registry_request() {
  local lib=${BASH_SOURCE[0]%/*} node answer field=$'([^\n]*)\n'
  # shellcheck source=/dev/null # of all nodes
  node=$(source "$lib/programs.sh" && find_node) || node=node
  answer=$(printf '%s\n' "$location" "$authorization" "$family" \
    | JOIN_SECRET=${JOIN_SECRET:-} "$node" --v8-pool-size=1 "$lib/registry.js" "$repository" "$@" && echo .) || exit 22
  [[ $answer =~ ^$field$field$field$field ]]
  location=${BASH_REMATCH[1]} authorization=${BASH_REMATCH[2]} family=${BASH_REMATCH[3]} type=${BASH_REMATCH[4]}
  body=${answer:${#BASH_REMATCH[0]}:-1}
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
