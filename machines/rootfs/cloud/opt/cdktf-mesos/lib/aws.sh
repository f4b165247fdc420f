# shellcheck shell=bash
# Requests to the services of AWS that this machine's role may use. Sourced after place.sh.

# shellcheck source=aws-signature.sh
source "${BASH_SOURCE[0]%/*}/aws-signature.sh"

# How long region, domain and credentials are used before they are read again. Credentials are valid for 5 minutes more:
# https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/instance-metadata-security-credentials.html
AWS_ACCESS_SEC=60

# The credentials of this machine's role, as a line for `aws_signed`.
aws_credentials() {
  local role
  role=$(aws_metadata iam/security-credentials/) || return
  aws_metadata "iam/security-credentials/$role" | jq --raw-output '"\(.AccessKeyId) \(.SecretAccessKey) \(.Token)"'
}

# Reads what all requests need. A script with many requests runs it in its own shell, which then remembers it.
aws_access() {
  if ((SECONDS < ${AWS_ACCESS_END:-0})); then return; fi
  AWS_REGION=$(aws_metadata placement/region) && AWS_DOMAIN=$(aws_metadata services/domain) \
    && AWS_CREDENTIALS=$(aws_credentials) && AWS_ACCESS_END=$((SECONDS + AWS_ACCESS_SEC))
}

# Sends a text from standard input to a service, and prints the response: aws_call SERVICE TYPE [TARGET]
aws_call() {
  local body
  body=$(cat) && aws_access || return
  curl --fail-with-body --silent --show-error --connect-timeout 5 --max-time 20 --data-binary @<(printf '%s' "$body") \
    --config <(aws_signed "$1" "$AWS_REGION" "$AWS_DOMAIN" "$AWS_CREDENTIALS" "$2" "${3:-}" "$body")
}

# Sends a JSON document from standard input, and prints the response: aws_json SERVICE ACTION
aws_json() {
  aws_call "$1" application/x-amz-json-1.1 "$2"
}
