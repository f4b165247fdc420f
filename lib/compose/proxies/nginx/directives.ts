/** Reads the pieces of nginx's configuration that people mount into nginx-proxy. */
import { headersProblem } from "../../../task/properties/route-changes";
import { brokenRule } from "../../../task/properties/route-checks";
import type { MountedFile } from "../mounted-files";
import type { ProxyRoute } from "../proxy-rule";
import { GuardRefusal, OWN_LOGIN, type Setting, settingOf } from "../settings";
import { networksFrom } from "../values";

/** Sizes, timeouts and logs, for which the routers have their own generous values. */
const TUNING =
  /^(?:client_\w+|large_client_header_buffers|\w+_timeout|proxy_\w*buffer\w*|proxy_max_temp_file_size|proxy_http_version|server_tokens|gzip_\w+|(?:access|error)_log|server_names_hash_\w+)$/;

/** acme-companion puts the location of its challenges between these lines. */
const CHALLENGES =
  /^## Start of configuration add by letsencrypt container$[^]{0,1000}?^## End of configuration add by letsencrypt container$/m;

interface Directive {
  readonly words: readonly string[];
  readonly origin: Setting;
}

/**
 * The properties of a route after the directives of a file.
 *
 * @param ignore is called for each directive that only tunes nginx
 * @throws Refusal for any other that a route cannot express
 */
export function withDirectives(
  before: ProxyRoute,
  file: MountedFile,
  ignore: (origin: Setting) => void,
): ProxyRoute {
  let result = before;
  const allowed: string[] = [];
  for (const { words, origin } of directivesOf(file)) {
    const [name = "", first = "", second = ""] = words;
    const [, target] = /^(https?:.*)\$request_uri$/.exec(second.replace(/^\$scheme/, "https")) ?? [];
    const headers = { ...result.responseHeaders, [first]: second };
    if (TUNING.test(name)) ignore(origin);
    else if (name === "gzip") result = { ...result, compress: first === "on" };
    else if (name === "allow") allowed.push(first === "all" ? "0.0.0.0/0" : first);
    else if (name === "deny" && first === "all")
      result = { ...result, cidrs: networksFrom(allowed, origin, result.cidrs) };
    else if (name === "add_header" && !second.includes("$") && !headersProblem(headers))
      result = { ...result, responseHeaders: headers };
    else if (name === "return" && /^30[18]$/.test(first) && target && !brokenRule("redirectTo", target))
      result = {
        ...result,
        redirectTo: target,
        redirectOrigin: origin,
        port: undefined,
        taskPath: undefined,
      };
    else
      throw new GuardRefusal(
        origin,
        `the cluster's router cannot carry out this directive of nginx; remove it, or ${OWN_LOGIN} if it needs them`,
      );
  }
  return result;
}

function* directivesOf({ text, tree }: MountedFile): Iterable<Directive> {
  let [words, line]: [string[], number] = [[], 1];
  const rest = text.replace(CHALLENGES, (part) => part.replace(/.+/g, ""));
  for (const [token] of `${rest}\n;`.matchAll(/#.*|"[^"]*"|'[^']*'|[;{}\n]|[^\s;{}]+/g)) {
    line += token.split("\n").length - 1;
    if (!/^[#\n;{}]/.test(token)) words.push(token.replace(/^["']|["']$/g, ""));
    if (!/^[;{}]/.test(token) || words.length === 0) continue;
    const name = /^[a-z_]{1,40}$/.exec(words[0] as string)?.[0] ?? "";
    yield {
      words,
      origin: settingOf(name, tree.value === null ? { ...tree, at: { ...tree.at, line } } : tree),
    };
    words = [];
  }
}
