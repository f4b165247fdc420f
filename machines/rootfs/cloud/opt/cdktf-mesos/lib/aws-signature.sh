# shellcheck shell=bash
# Signs requests to services of AWS, also before a machine has our programs for Node. Sourced by aws.sh; defines functions only.
#
# `curl --aws-sigv4` cannot do this everywhere: version 7.81, which Ubuntu 22.04 has, leaves out the headers that begin with X-Amz.
# AWS then refuses the credentials of a role, whose session token is in such a header.

# Prints a signed request as settings of curl: aws_signed SERVICE REGION DOMAIN CREDENTIALS TYPE TARGET BODY
#
# The service is the first part of its host name, which for some begins with "api.".
#
# Secrets are in no argument of a program, which others could read.
# @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html
aws_signed() {
  local service=${1#api.} region=$2 host=$1.$2.$3 type=$5 target=$6 body=$7 time day scope signed headers request key part
  local id=${4%% *} secret=${4#* } token=${4##* }
  secret=${secret% *}
  time=$(date --utc +%Y%m%dT%H%M%SZ) day=${time%T*}
  scope=$day/$region/$service/aws4_request
  signed='content-type;host;x-amz-date;x-amz-security-token' headers="content-type:$type
host:$host
x-amz-date:$time
x-amz-security-token:$token"
  if [[ -n $target ]]; then
    signed+=';x-amz-target' headers+="
x-amz-target:$target"
  fi
  request=$(printf 'POST\n/\n\n%s\n\n%s\n%s' "$headers" "$signed" "$(aws_sha256 "$body")")
  key=$(printf 'AWS4%s' "$secret" | od -An -v -tx1 | tr -d ' \n')
  for part in "$day" "$region" "$service" aws4_request "AWS4-HMAC-SHA256
$time
$scope
$(aws_sha256 "$request")"; do
    key=$(aws_hmac "$key" "$part")
  done
  printf '%s\nauthorization: AWS4-HMAC-SHA256 Credential=%s, SignedHeaders=%s, Signature=%s\n' "$headers" "$id/$scope" "$signed" "$key" \
    | sed 's/.*/header = "&"/'
  printf 'url = "https://%s/"\n' "$host"
}

# The hash of a text, in hexadecimal digits.
aws_sha256() {
  printf '%s' "$1" | sha256sum | cut --characters=-64
}

# The HMAC-SHA256 of a text, by a key of up to 64 bytes. Key and result are hexadecimal digits.
# @see https://www.rfc-editor.org/rfc/rfc2104
aws_hmac() {
  local key inner='' outer='' place
  printf -v key '%s%0128d' "$1" 0
  for ((place = 0; place < 128; place += 2)); do
    printf -v inner '%s\\x%02x' "$inner" $((0x${key:place:2} ^ 0x36))
    printf -v outer '%s\\x%02x' "$outer" $((0x${key:place:2} ^ 0x5c))
  done
  inner=$(printf '%b%s' "$inner" "$2" | sha256sum | cut --characters=-64 | sed 's/../\\x&/g')
  printf '%b' "$outer$inner" | sha256sum | cut --characters=-64
}
