# The configuration of HAProxy: https://docs.haproxy.org/2.6/configuration.html. It also works with 2.4, which Ubuntu 22.04 has.
#
# The synth has checked all values. Only a page is free text.

include "routes";

# With gsub, jq 1.6 needs seconds for a page.
def quoted: "\"" + (@uri | split("%") | join("\\x")) + "\"";
def is_guarded: .cidrs != null or .login != null;
# A line has at most 64 words.
def acl($name; $test): range(0; length; 50) as $from | "  acl \($name) \($test) \(.[$from:$from + 50] | join(" "))";

def host_test:
  if .host == null then "" else "{ var(txn.\(if .host | startswith("*") then "wildcard" else "host" end)) -m str \(.host) } " end;

# Many applications ignore the case of a path, and what follows a semicolon.
def test_of:
  if .path == "" then "\(host_test)TRUE"
  elif is_guarded then "\(host_test){ var(txn.path) -i -m str \(.path) } || \(host_test){ var(txn.path) -i -m beg \(.path)/ \(.path); }"
  else "\(host_test){ var(txn.path) -m str \(.path) } || \(host_test){ var(txn.path) -m beg \(.path)/ }" end;

# copies.lua reads the task and the port from it.
def backend_name: "\(.task):\(.port // 0):\(.index)";

def general($paths): "global
  user haproxy
  group haproxy
  # a reload passes its sockets on, and no other program may share them
  stats socket \($paths.run)/private/admin.sock mode 600 level admin expose-fd listeners
  noreuseport
  hard-stop-after 1h
  ssl-default-bind-options ssl-min-ver TLSv1.2
  # for 64 KiB of headers, as logins with large cookies have, and those that are added to them
  tune.bufsize 69632
  tune.maxrewrite 4096
  # with the default, uploads over HTTP/2 are several times slower
  tune.h2.initial-window-size 1048576
  lua-load \($paths.root)/lib/copies.lua

defaults
  mode http
  timeout connect 1s
  # longer than the 60 seconds for which an application load balancer keeps idle connections
  timeout client 75s
  timeout http-keep-alive 75s
  timeout http-request 10s
  timeout server 5m
  timeout tunnel 1h
  retries 5
  option redispatch 1
  retry-on conn-failure empty-response
  # an application may close an idle connection just when the next request comes
  option http-server-close
  option idle-close-on-response

frontend statistics
  bind unix@\($paths.run)/private/statistics.sock mode 600
  stats uri /";

def frontend($router; $paths): "
frontend web
  bind :80
  bind :443 ssl crt-list \($paths.run)/private/certificates.list alpn h2,http/1.1
  acl closes lua.closes -m str yes
  acl own path \($paths.health) \($paths.state)
  http-request return status 503 content-type text/plain string \"This router closes.\\n\" if own closes
  http-request return status 200 content-type text/plain lf-string \"%[lua.checked]\\n\" if { path \($paths.health) }
  http-request return status 200 content-type text/plain lf-string \"router @ID@ %[lua.state]\\n\" if { path \($paths.state) }
  # an application might read another name in it than the router does
  http-request deny deny_status 400 if { req.fhdr(host) -m sub , @ / }
  http-request disable-l7-retry unless METH_GET or METH_HEAD
  http-request set-var(txn.host) req.hdr(host),field(1,:),lower,regsub('[.]$','')
  http-request set-var(txn.wildcard) var(txn.host),regsub('^[^.]+','*')
  http-request set-var(txn.path) path
  http-request set-var(txn.path) path,url_dec,regsub('/+','/',g)
  http-request set-var(txn.client) src
  http-request set-var(txn.scheme) ssl_fc,iif(https,http)",
  ($router.trustedProxies // [] | select(. != []) | acl("proxy"; "src"),
    "  http-request set-var(txn.client) req.hdr_ip(x-forwarded-for,-1) if proxy",
    "  http-request set-var(txn.scheme) str(https) if proxy { req.hdr(x-forwarded-proto) -i https }"),
  "  http-request del-header Forwarded
  http-request set-header X-Forwarded-For %[var(txn.client)]
  http-request set-header X-Real-IP %[var(txn.client)]
  http-request set-header X-Forwarded-Proto %[var(txn.scheme)]
  http-request set-header X-Forwarded-Host %[req.hdr(host)]
  http-request set-header X-Forwarded-Port %[var(txn.scheme),regsub(https,443),regsub(http,80)]";

# Any router can answer any challenge of our account: https://github.com/acmesh-official/acme.sh/wiki/Stateless-Mode
def challenges($thumbprint):
  map(select(.certificate == "automatic").host) | unique | select(. != []) | acl("ordered"; "var(txn.host) -m str"),
  "  http-request return status 200 content-type text/plain lf-string %[path,field(4,/)].\($thumbprint) if ordered { path_reg ^/[.]well-known/acme-challenge/[A-Za-z0-9_-]+$ }";

# An application would read /public/../admin as /admin, and so would get a request that the router has not guarded.
def ambiguous_paths:
  map(select(is_guarded and .path != "") | host_test) | unique[]
  | "  http-request deny deny_status 400 if \(.){ var(txn.path) -m reg '(/[.][.]?(/|;|$)|\\\\|;.*/)' } || \(.)!{ path,url_dec -m found } || \(.){ path -m sub %00 '#' }";

def backend($certified):
  "\nbackend \(backend_name)",
  (select(.cidrs != null) | (.cidrs | acl("allowed"; "var(txn.client) -m ip")), "  http-request deny unless allowed"),
  # Before the certificate has come, visitors would see a warning. But a password must not be sent in clear text even then.
  (select(.certificate != "none" and (.login != null or ($certified[.host] and .redirectTo == null)))
    | "  http-request redirect prefix https://%[var(txn.host)] code 308 unless { var(txn.scheme) -m str https }"),
  (select(.login != null) | "  http-request auth realm \(title | quoted) unless { req.fhdr(authorization),word(2,' '),sha2(256),hex -i \(.login) }"),
  (select(.page != null) | "  http-error status 503 content-type \"text/html; charset=utf-8\" hdr Cache-Control no-store string \(.page | quoted)"),
  if .redirectTo != null then "  http-request redirect prefix \(.redirectTo) code 308" else
    # Mesos checks the health. With all routers asking all replicas, a large cluster would be busy with checks.
    "  server-template copy \(2 * .copies + 2) 0.0.0.0:\(.port) disabled check inter 10m fastinter 1s downinter 1s rise 1 fall 1 observe layer4 error-limit 3 on-error mark-down",
    # For a process that a reload has replaced, once all replicas that it knew are gone; see copies.lua.
    "  http-request set-var(txn.copy) lua.copy if { stopping } { nbsrv eq 0 }
  acl direct var(txn.copy) -m sub :
  http-request set-dst var(txn.copy),field(1,:) if direct
  http-request set-dst-port var(txn.copy),field(2,:) if direct
  use-server direct if direct
  server direct 0.0.0.0 weight 0"
  end;

# Takes the list of routes. $certified has the hosts with a certificate as its keys.
def configuration($router; $paths; $thumbprint; $certified):
  to_entries | map(.value + {index: .key})
  | general($paths), frontend($router; $paths), challenges($thumbprint), ambiguous_paths,
    (.[] | "  use_backend \(backend_name) if \(test_of)"),
    "  default_backend none\n\nbackend none",
    "  http-request return status 404 content-type text/plain string \"No application has this address.\\n\"",
    (.[] | backend($certified));
