# Completes a route that has "isExtended" with its secrets, for accept-routes. A wrong secret gives {problem: TEXT}, which does not quote it.

# A line of an htpasswd file, with a hash that the router accepts.
def is_user:
  test("^[!-9;-~]{1,64}:([$](apr1|1)[$][./A-Za-z0-9]{1,8}[$][./A-Za-z0-9]{22}|[$]2[aby][$](0[4-9]|1[0-2])[$][./A-Za-z0-9]{53}|[$][56][$][./A-Za-z0-9]{1,16}[$][./A-Za-z0-9]{43,86}|[{]SHA[}][+/A-Za-z0-9]{27}=)$");

def with_users($text):
  ($text | split("\n") | map(rtrimstr("\r") | select(. != "" and (startswith("#") | not)))) as $lines
  | if ($lines | length | . < 1 or . > 100) or ($lines | all(is_user) | not)
    then .problem = "htpasswd must have 1 to 100 lines USER:HASH, with bcrypt up to cost 12, MD5 or SHA; make them with htpasswd -nB USER"
    # No credentials have this "login".
    else . + {login: "none", users: ($lines | map(split(":")) | reverse | unique_by(.[0]))} end;

def with_headers($kind; secret):
  if .[$kind] == null then . else
    .[$kind] |= with_entries(.value = (.value // ("\($kind)-\(.key)" | secret)))
    | if .[$kind] | to_entries | map(.key + .value) | join("") | length <= 3000 and test("\\A[ -~]*\\z") then .
      else .problem = "\($kind) must be at most 3000 bytes of printable ASCII" end
  end;

def extended($secrets; $number):
  def secret: $secrets["route-\($number)-\(.)"] | @base64d;
  if .hasHashes then with_users("password" | secret) | del(.user) else . end
  | with_headers("requestHeaders"; secret) | with_headers("responseHeaders"; secret)
  | del(.isExtended, .hasHashes);
