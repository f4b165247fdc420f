/** Warns of services that need more of a proxy than its routes. They start without it, and fail later. */
import { isWithin } from "../../private/file-kind";
import { aliasesOf } from "../planning/network";
import type { ComposeService } from "../planning/service";

/** The paths at which proxies write their certificates and logs. */
const OUTPUT = /cert|acme|letsencrypt|\/logs?(?:\/|$)/;

/** The host of a URL or of `HOST:PORT`, or a whole value. */
const HOST = /(?<=\/\/|@)[\w.-]+|(?<![\w.-])[\w.-]+(?=:\d)|^[\w.-]+$/g;

/** @param proxies the proxies and their companions, which do not run */
export function reportProxyUsers(
  proxies: readonly ComposeService[],
  running: readonly ComposeService[],
): void {
  if (proxies.length === 0) return;
  const names = new Set(proxies.flatMap((proxy) => aliasesOf(proxy, running)));
  const outputs = proxies
    .flatMap(({ keys }) => keys.volumes ?? [])
    .flatMap(({ source, target, read_only }) => (source && !read_only && OUTPUT.test(target) ? source : []));
  for (const service of running) {
    for (const { path, text } of textsOf(service)) {
      if (text.match(HOST)?.some((host) => names.has(host.toLowerCase())))
        service.warn(
          path,
          "has a name of the proxy, which does not run; if the service connects to it, use the name and port of the service behind it",
        );
    }
    service.keys.volumes?.forEach(({ source = "", target }, index) => {
      if (outputs.some((output) => isWithin(source, output)))
        service.warn(
          ["volumes", index],
          `${target} gets no certificates or logs from the proxy, which does not run; if the service needs them, supply them yourself or skip it`,
        );
    });
  }
}

/** A word alone in a command is more often a program than a host, and the variables for nginx-proxy only declare routes. */
function textsOf({ keys, variables }: ComposeService): { path: string[]; text: string }[] {
  const values = variables
    .filter(([name]) => !/^(?:VIRTUAL|LETSENCRYPT)_/.test(name))

    .map(([name, text]) => ({ path: ["environment", name], text }));
  const commands = (["entrypoint", "command"] as const).map((key) => ({
    path: [key],
    text: JSON.stringify(keys[key] ?? []),
  }));
  return [...values, ...commands];
}
