/** The middleware `headers`: https://doc.traefik.io/traefik/middlewares/http/headers/ */
import { headersProblem } from "../../../task/properties/route-changes";
import type { ProxyRoute } from "../proxy-rule";
import { isWritten, orRoutes, Refusal, type Setting, type Settings } from "../settings";

/** The header of each option. A switch has a fixed value. */
const OPTIONS: Readonly<Record<string, readonly [header: string, value?: string]>> = {
  framedeny: ["X-Frame-Options", "DENY"],
  customframeoptionsvalue: ["X-Frame-Options"],
  contenttypenosniff: ["X-Content-Type-Options", "nosniff"],
  browserxssfilter: ["X-XSS-Protection", "1; mode=block"],
  custombrowserxssvalue: ["X-XSS-Protection"],
  contentsecuritypolicy: ["Content-Security-Policy"],
  contentsecuritypolicyreportonly: ["Content-Security-Policy-Report-Only"],
  referrerpolicy: ["Referrer-Policy"],
  permissionspolicy: ["Permissions-Policy"],
  featurepolicy: ["Feature-Policy"],
};

/** The routers redirect to HTTPS by themselves, which covers the options that begin with `ssl`. */
const KNOWN = new RegExp(
  `^(?:${Object.keys(OPTIONS).join("|")}|custom(?:request|response)headers|sts(?:seconds|includesubdomains|preload)|forcestsheader|` +
    "ssl(?:redirect|temporaryredirect|host|forcehost|proxyheaders)|hostsproxyheaders|addvaryheader)(?:$|\\.)",
);

/**
 * The headers of a route after this middleware.
 *
 * @throws Refusal for options that do more than set a header
 */
export function withHeaders(before: ProxyRoute, options: Settings, host: string | undefined): ProxyRoute {
  const cors = options.find(/^accesscontrol/);
  if (cors !== undefined)
    throw new Refusal(
      cors,
      "the cluster's router does not answer for CORS; let the application do that, or set fixed headers with customresponseheaders",
    );
  options.only(KNOWN);
  const forced = options.flag("sslforcehost") ? options.get("sslhost") : undefined;
  if (forced !== undefined && forced.value.toLowerCase() !== host)
    throw orRoutes(forced, "it redirects to another host; write that with redirectregex");
  const custom = (key: string) => options.below(key).all.filter((one) => one.key !== "");
  // People set the last two for WebSockets, which work without them.
  const request = custom("customrequestheaders").filter(({ key }) => !/^(?:connection|upgrade)$/i.test(key));
  const response = [...custom("customresponseheaders"), ...securityHeaders(options)];
  // Visitors see the headers of answers anyway, but those of requests may be keys.
  const secret = [
    ...request.filter(({ key }) => !/^x-forwarded-(?:proto|port|ssl|host)$/i.test(key)),
    ...[...request, ...response].filter((one) => !isWritten(one.value, one)),
  ];
  const values = (all: readonly Setting[]) =>
    Object.fromEntries(all.map(({ key, value }) => [key, value.replace(/\s+/g, " ").trim()]));
  const checked = (headers: Record<string, string>) => {
    const problem = headersProblem(headers);
    if (problem !== undefined) throw new Refusal(options.first as Setting, `${problem}; correct it`);
    return Object.keys(headers).length > 0 ? headers : undefined;
  };
  return {
    requestHeaders: checked({ ...before.requestHeaders, ...values(request) }),
    // An answer passes the middlewares in reverse order.
    responseHeaders: checked({ ...values(response), ...before.responseHeaders }),
    secretHeaders: [...(before.secretHeaders ?? []), ...secret.map(({ key }) => key)],
  };
}

function securityHeaders(options: Settings): Setting[] {
  const headers = Object.entries(OPTIONS).flatMap(([name, [key, fixed]]) => {
    const option = options.get(name);
    return option?.value && (fixed === undefined || options.flag(name))
      ? [{ ...option, key, value: fixed ?? option.value }]
      : [];
  });
  const seconds = options.get("stsseconds");
  if (seconds === undefined || Number(seconds.value) === 0) return headers;
  const parts = [
    `max-age=${seconds.value}`,
    options.flag("stsincludesubdomains") && "includeSubDomains",
    options.flag("stspreload") && "preload",
  ];
  return [
    ...headers,
    { ...seconds, key: "Strict-Transport-Security", value: parts.filter(Boolean).join("; ") },
  ];
}
