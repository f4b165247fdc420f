# shellcheck shell=bash
# Requests to a registry, with the login that it wants now. Sourced; holds functions, and the registry and its last answer.

REGISTRY_LOGINS=/etc/cdktf-mesos/secrets/docker.json

# The last answer, without redirects before it, and the URL that gave it.
status='' type='' challenge='' body='' answered=''

# Names the registry and the repository of all requests: registry_open HOST REPOSITORY
registry_open() {
  registry=$1 repository=$2 authorization='' login='' login_origin='' registry_options=() registry_family=()
  # Where the last request ended up, and the name of that registry.
  location='' asked=$1
}

# Sets `url` to a file of an image that a deploy has built: registry_find_on_masters manifests|blobs TAG_OR_DIGEST
# Every master has all such images. Agents ask them in any order, to share the work.
# shellcheck disable=SC2034 # url is for those who source this file
registry_find_on_masters() {
  local path=blobs/$2 master
  if [[ $1 == manifests ]]; then path=manifests/$repository:$2; fi
  registry_options=(--config /etc/cdktf-mesos/secrets/curl --noproxy '*')
  # shellcheck disable=SC2046 # a list
  for master in $(shuf --echo $(sed -n 's/^MASTERS="\(.*\)"$/\1/p' /etc/cdktf-mesos/node.env)); do
    url=$master:5050/assets/cdktf-mesos-images/$path
    if registry_curl --fail --head --output /dev/null --connect-timeout 2 --max-time 10 "$url" 2>/dev/null; then return; fi
  done
  registry_fail "no master that answers has this version of $repository; run cdktf-mesos deploy --repair to upload it again"
}

# Ends the script. Launchers keep only the first line of a message.
registry_fail() {
  printf %s "${*//$'\n'/ }" >&2
  exit 22
}

# Runs curl with the login. In an argument, other users of the machine could read it. The registry names the URL that gives tokens.
registry_curl() {
  curl "${registry_options[@]}" "${registry_family[@]}" --silent --show-error --proto =http,https --connect-timeout 10 \
    --header @<(printf %s "$authorization") "$@"
}

# Gets a text: registry_get URL [CURL_OPTION]…
registry_get() {
  registry_reach "$@"
  [[ $status == 200 ]] || registry_refuses
}

# Writes a layer to a file, and prints the status as Mesos expects it: registry_download URL FILE
registry_download() {
  # The request for the manifest has just renewed the logins.
  JOIN_SECRET='' registry_reach "$1" --head
  # Mesos ends this process if nobody waits for the image any more. curl must end too.
  exec curl "${registry_options[@]}" "${registry_family[@]}" --silent --show-error --location --connect-timeout 10 --speed-time 60 --retry 3 \
    --header @<(printf %s "$authorization") --output "$2" --write-out '%{http_code}' "$location"
}

# Sends a request, and logs in where that is needed: registry_reach URL [CURL_OPTION]…
# A registry may redirect to another one. Both may want a login, and neither gets the other's.
registry_reach() {
  if [[ $asked != "$registry" ]]; then authorization='' login=''; fi
  location=$1 asked=$registry
  registry_ask "$@"
  if [[ $status != 401 ]]; then return; fi
  registry_renew_logins
  if ! registry_has_moved; then
    registry_log_in
    registry_ask "$@"
  fi
  if [[ $status == 401 ]] && registry_has_moved; then
    location=$answered asked=$(registry_host "$answered")
    [[ $1 == http:* || $location == https:* ]] || registry_fail "$registry redirects to $asked, which wants a login without HTTPS"
    registry_log_in
    registry_ask "$location" "${@:2}"
  fi
}

# Whether the last challenge is from another host. Requests to masters carry the cluster's password, so they never move.
registry_has_moved() {
  [[ -n $challenge && ${#registry_options[@]} == 0 && $(registry_host "$answered") != "$(registry_host "$location")" ]]
}

registry_host() {
  local rest=${1#*://}
  echo "${rest%%[/?#]*}"
}

# Sets the answer to a request, which is repeated if the registry is busy or does not answer. curl itself would print each answer.
# Over IPv6, a server may share its rate limit with its neighbours: https://github.com/docker/hub-feedback/issues/2464
registry_ask() {
  local answer pause mark=$'\nanswered by '
  for pause in 1 3 0; do
    if answer=$(registry_curl --include --location --max-time 60 --write-out "$mark%{url_effective}" "${@:2}" "$1" 2>&1); then
      body=${answer%"$mark"*}
      answered=${answer:${#body}+${#mark}}
      registry_read "$body"
      if [[ $status != 429 && $status != 5?? ]]; then return; fi
      if [[ $status == 429 ]]; then registry_family=(--ipv4); fi
    elif ((pause == 0)); then
      registry_fail "$asked does not answer: $(grep --only-matching 'curl: (.*' <<<"$answer" | tail -n 1)"
    else
      # this machine may have no IPv4
      registry_family=()
    fi
    sleep "$pause"
  done
}

# Reads an answer with its headers, and with those of redirects and proxies before it.
# shellcheck disable=SC2034 # type is for those who source this file
registry_read() {
  local head name value
  body=$1
  while [[ $body == HTTP/* ]]; do
    head=${body%%$'\r\n\r\n'*} status='' type='' challenge=''
    while IFS=': ' read -r name value; do
      case ${name,,} in
        http/*) status=${value%% *} ;;
        content-type) type=${value%%;*} ;;
        www-authenticate) if [[ ${challenge,,} != bearer* ]]; then challenge=$value; fi ;;
      esac
    done <<<"${head//$'\r'/}"
    body=${body#*$'\r\n\r\n'}
  done
}

# Fails with the reason that the registry gives.
registry_refuses() {
  local reason
  reason=$(jq --raw-output '(.errors[0] | .message // .code) // .details // empty' <<<"$body" 2>/dev/null) || true
  reason=${reason:-it gives no reason}
  case $status in
    401 | 403)
      [[ -n $login ]] || registry_fail "$asked needs a login, or has no such image: $reason; set 'registryAuth'"
      registry_fail "$asked refuses the login ${login_origin}: $reason"
      ;;
    404) registry_fail "$asked has no such image or tag: $reason" ;;
    *) registry_fail "$asked answers $status: $reason" ;;
  esac
}

# Sets the authorization that the last answer asks for.
registry_log_in() {
  local scope
  registry_find_login
  authorization=${login:+Authorization: Basic $login}
  if [[ ${challenge,,} != bearer* ]]; then return; fi
  scope=$(registry_parameter scope)
  registry_ask "$(registry_parameter realm)" --get --data-urlencode "service=$(registry_parameter service)" \
    --data-urlencode "scope=${scope:-repository:$repository:pull}"
  [[ $status == 200 ]] || registry_refuses
  authorization="Authorization: Bearer $(jq --raw-output '.token // .access_token' <<<"$body")"
}

registry_parameter() {
  sed -nE "s/.*$1=\"([^\"]*)\".*/\1/p" <<<"$challenge"
}

# Sets the login for this registry, in the form of Basic authentication. Amazon ECR gives one to machines by their role.
registry_find_login() {
  local region='' reason=''
  if [[ $asked =~ \.dkr\.ecr(-fips)?\.([a-z0-9-]+)\.amazonaws\.com(\.cn)?$ ]]; then
    region=${BASH_REMATCH[2]} login_origin="of this machine's role"
    if login=$(registry_role_login "$region" 2>&1); then return; fi
    reason=$login
  fi
  login=$(registry_listed_login) login_origin="in 'registryAuth'"
  [[ -n $login || -z $region ]] || registry_fail "the role of this machine gets no login for $asked: $reason"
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
