# shellcheck shell=bash
# Works with a repository in Amazon ECR through the AWS CLI. Sourced after builder.sh; holds functions and constants only.
#
# ECR_ACCOUNT, ECR_REGION and ECR_REPOSITORY name the repository. ECR_PROFILE is the profile of the cluster's AWS provider, if it has one.
# ECR_ROLES is the number of roles that the provider assumes, one after the other.

: "${ECR_ACCOUNT:?}" "${ECR_REGION:?}" "${ECR_REPOSITORY:?}"

# The images pushed last stay in any case: the new one, and three before it.
readonly ECR_NEWEST_KEPT=4
# The most that one request can delete.
readonly ECR_BATCH=100

ecr_cli() {
  AWS_PAGER='' aws "$@" --region "$ECR_REGION" --output text ${ECR_PROFILE:+--profile "$ECR_PROFILE"} </dev/null
}

# Continues with the credentials of one of the provider's roles.
ecr_assume() { # INDEX
  local role=ECR_ROLE_$1 session=ECR_SESSION_$1 external=ECR_EXTERNAL_ID_$1 identity=ECR_SOURCE_IDENTITY_$1 keys
  if [[ -z ${!role:-} ]]; then return 0; fi
  keys=$(ecr_cli sts assume-role "--role-arn=${!role}" "--role-session-name=${!session:-cdktf-mesos}" \
    ${!external:+"--external-id=${!external}"} ${!identity:+"--source-identity=${!identity}"} \
    --query 'Credentials.[AccessKeyId,SecretAccessKey,SessionToken]') || return
  # A here-string would be a temporary file.
  read -r AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN < <(printf '%s\n' "$keys")
  export AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN
  unset ECR_PROFILE AWS_SECURITY_TOKEN
}

# Runs a command of `aws ecr`, in a subshell so that no builder gets credentials. The demo shop gives its keys to Terraform as variables.
ecr_aws() (
  if [[ -n ${TF_VAR_access_key:-} && -n ${TF_VAR_secret_key:-} ]]; then
    export AWS_ACCESS_KEY_ID=$TF_VAR_access_key AWS_SECRET_ACCESS_KEY=$TF_VAR_secret_key
    if [[ -n ${TF_VAR_session_token:-} ]]; then export AWS_SESSION_TOKEN=$TF_VAR_session_token; else unset AWS_SESSION_TOKEN; fi
  fi
  # Credentials that cannot assume a role may still have the right to the repository. Each request names its account.
  for ((index = 0; index < ${ECR_ROLES:-0}; index++)); do ecr_assume "$index" || break; done
  ecr_cli ecr "$@"
)

ecr_ask() { # COMMAND ARGUMENT…
  ecr_aws "$@" --registry-id "$ECR_ACCOUNT" --repository-name "$ECR_REPOSITORY"
}

# Whether the repository has a tag. Ends the script if that cannot be found out.
ecr_has() { # TAG
  local said
  if ! command -v aws >/dev/null; then
    echo "pushing an image to Amazon ECR needs the AWS CLI on this computer; install it, and deploy again" >&2
    exit 1
  fi
  if said=$(ecr_ask describe-images --image-ids "imageTag=$1" 2>&1); then return; fi
  if [[ $said == *ImageNotFoundException* ]]; then return 1; fi
  echo "$ECR_REPOSITORY: the AWS CLI cannot read the repository; give it credentials for the account $ECR_ACCOUNT, and deploy again:" >&2
  echo "$said" >&2
  exit 1
}

# Pushes a built image, with a login that is only in a new private folder: ecr_push IMAGE FOLDER
#
# `docker login` would store it in the user's configuration or keychain. printf is built into bash, so no process has it as an argument.
# shellcheck disable=SC2154 # builder.sh sets builder
ecr_push() {
  local image=$1 folder=$2 own=${DOCKER_CONFIG:-${HOME:-}/.docker} login context='' status=0
  login=$({ printf AWS: && ecr_aws get-login-password; } | tr -d '\r\n' | base64 | tr -d '\r\n') || return
  mkdir -m 0700 "$folder" || return
  # Docker's configuration also says where its engine is, as with Docker Desktop.
  if [[ ${builder##*/} == docker && -d $own/contexts ]]; then
    context=$("$builder" context show 2>/dev/null) || context=''
    ln -s "$own/contexts" "$folder/contexts"
  fi
  printf '{"auths":{"%s":{"auth":"%s"}},"currentContext":"%s"}\n' "${image%%/*}" "$login" "$context" >"$folder/config.json"
  DOCKER_CERT_PATH=${DOCKER_CERT_PATH:-$own} DOCKER_CONFIG=$folder REGISTRY_AUTH_FILE=$folder/config.json \
    "$builder" push "$image" </dev/null >&2 || status=$?
  rm -rf "$folder"
  return "$status"
}

# Deletes the versions that are neither among the newest nor in a list of tags, one a line. Tags that are no hashes are not ours.
ecr_prune() { # KEPT_TAGS
  local tags tag old=()
  tags=$(ecr_ask describe-images --query "sort_by(imageDetails, &imagePushedAt)[:-$ECR_NEWEST_KEPT].imageTags[]") || return
  for tag in $tags; do
    if [[ $tag =~ ^[0-9a-f]{16}$ && $1 != *"$tag"* ]]; then old+=("imageTag=$tag"); fi
  done
  if ((${#old[@]} == 0)); then return; fi
  old=("${old[@]:0:ECR_BATCH}")
  ecr_ask batch-delete-image --image-ids "${old[@]}" >/dev/null || return
  echo "$ECR_REPOSITORY: deleted old versions: ${old[*]#imageTag=}" >&2
}
