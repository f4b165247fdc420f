/** Skims the settings of a proxy that runs as a service. The results give advice, refusals and URLs, and never open anything. */
import { hasPublicName } from "../../task/properties/task-route";
import type { ComposeService } from "../planning/service";
import { imageWithFiles } from "../proxies/built-proxy";
import { MountedFiles } from "../proxies/mounted-files";
import { unlessRefused } from "../proxies/settings";
import type { Project } from "../reading/model";
import { entriesOf, find, plain, type Tree } from "../reading/tree";

/** A host name that a proxy serves. */
export interface ProxySite {
  readonly host: string;
  readonly isHttps: boolean;
}

/** The known facts about a proxy. */
export interface ProxySettings {
  readonly program: string;
  /** Without the names that come from variables, which are secrets. */
  readonly sites: readonly ProxySite[];
  /** Whether it admits or limits visitors by their addresses. */
  readonly hasAddressRules: boolean;
  /** Whether it asks for a login anywhere. */
  readonly hasLogin: boolean;
  /** The `NAME:PORT` of each address in its settings, in lower case. Some are those of services to which it passes requests. */
  readonly addresses: ReadonlySet<string>;
  /** Whether it admits private addresses, and does not read the visitor's address from a header. */
  readonly admitsRouter: boolean;
  /** Whether it orders certificates for which the authority must connect to it. */
  readonly needsChallenge: boolean;
  /** Whether none of its settings are known, because they are only in its image. */
  readonly isUnread: boolean;
}

/** The folders with the settings of each program. */
const FOLDERS: Readonly<Record<string, readonly string[]>> = {
  caddy: ["/etc/caddy"],
  nginx: ["/etc/nginx"],
  openresty: ["/etc/nginx", "/usr/local/openresty/nginx/conf"],
  haproxy: ["/usr/local/etc/haproxy"],
  httpd: ["/usr/local/apache2/conf"],
  traefik: ["/etc/traefik"],
};

const SETTINGS_FILE = /caddyfile[^/]*$|\.(?:caddy|conf|cfg|template|json|ya?ml|toml)$|\/sites-\w+\//i;
const ADDRESS_RULE =
  /\b(?:remote_ip|client_ip|limit_(?:req|conn)_zone|require ip|ip(?:allow|white)list)\b|\b(?:allow|deny|src)[ \t]{1,20}[\da-f]{0,4}[.:]/i;
const LOGIN =
  /\b(?:basic_?auth|forward_?auth|auth_(?:basic|request)(?![\w]|[ \t]{1,20}off)|http-request auth|authtype|ssl_verify_client on)/i;
/** A name with a port, or one that has port 80 because it follows a scheme or a directive that passes requests on. */
const ADDRESS =
  /(?<![\w.-])([a-z][\w.-]{0,252}):(\d{1,5})\b|(?:http:\/\/|\b(?:reverse_proxy(?: [/@*]\S{0,200})?|server|--to)[ \t=]{1,20})([a-z][\w.-]{0,252})(?![\w.:-])/gi;
const PRIVATE_RULE =
  /\b(?:allow|src|remote_ip|client_ip|require ip)\b[^\n;]{0,200}[ \t](?:private_ranges|10\.|192\.168\.|172\.(?:1[6-9]|2\d|3[01])\.)/i;
/** Settings that only write an address into a log or a header: statements of nginx, lines of the others, and the fields of Caddy's log filter. */
const OUTPUT = new RegExp(
  [
    String.raw`\b(?:log_format|add_header|proxy_set_header)\s(?:"[^"\n]{0,2000}"|'[^'\n]{0,2000}'|[^;"']){0,2000};`,
    String.raw`^[ \t]{0,40}(?:(?:error-?)?log-?format(?:-sd)?|customlog|log_append|header_(?:up|down)|(?:request_?)?header)[ \t](?![^\n]{0,500}\b(?:if|unless)\b).*`,
    String.raw`\brequest>\w+`,
  ].join("|"),
  "gim",
);
/** In the other programs, these are only names that a user has chosen, as for a variable. */
const MATCHER_NAME = /\b(?:remote|client)_ip\b/gi;
const MATCHES_BY_NAME = ["caddy", "openresty"];
const READS_HEADER = /\b(?:real_ip_header|trusted_proxies|remoteipheader|set-src)\b/i;
const CADDY_WITHOUT_CHALLENGE =
  /\b(?:local_certs|acme_dns|internal-certs|auto_https (?:off|disable_certs)|tls (?:internal|\/))|^[ \t]{0,20}dns /m;
const ORDERS_CERTIFICATES = /nginx-(?:proxy-manager|certbot)/;
const HOST = /^(?=.{1,253}$)(?:[a-z\d-]{1,63}\.)+[a-z][a-z\d-]{0,62}$/i;
const MOST_SITES = 20;

/** The settings of a service; none unless it runs a well-known proxy. */
export function proxySettingsOf(service: ComposeService, project: Tree): ProxySettings | undefined {
  const program = programOf(service);
  if (program === undefined) return undefined;
  const command = ["entrypoint", "command"].map((key) => writtenText(find(service.tree, key))).join(" ");
  const text = filesOf(service, project, program, command).replace(/(^|\s)#.*/g, "$1");
  const all = `${command}\n${text}`;
  const rules = (MATCHES_BY_NAME.includes(program) ? all : all.replace(MATCHER_NAME, "name")).replace(
    OUTPUT,
    "",
  );
  const sites = program === "caddy" ? caddySites(text, command) : nginxSites(text);
  const mayBePublic = ({ host, isHttps }: ProxySite) =>
    isHttps && (host.includes("$") || (HOST.test(host) && hasPublicName({ host })));
  return {
    program,
    sites: sites.filter(({ host }) => HOST.test(host) && !host.endsWith(".localhost")).slice(0, MOST_SITES),
    hasAddressRules: ADDRESS_RULE.test(rules),
    hasLogin: LOGIN.test(all),
    addresses: addressesIn(all),
    admitsRouter: PRIVATE_RULE.test(rules) && !READS_HEADER.test(rules),
    isUnread: text.trim() === "" && sites.length === 0,
    needsChallenge:
      program === "caddy"
        ? sites.some(mayBePublic) && !CADDY_WITHOUT_CHALLENGE.test(all)
        : /acme-challenge|(?:http|tls)challenge|\bacme_issuer\b|\bMDomain\b/i.test(all) ||
          ORDERS_CERTIFICATES.test(service.keys.image ?? ""),
  };
}

function addressesIn(text: string): Set<string> {
  // With a variable, nginx looks the name up for each request: set $app web; proxy_pass http://$app:3000;
  const values = Map.groupBy(
    text.matchAll(/\bset[ \t]{1,20}\$(\w{1,64})[ \t]{1,20}["']?([\w.:/-]{1,300})/g),
    ([, name]) => name,
  );
  const expanded = text.replace(
    /\$\{?(\w{1,64})\}?(:\d{1,5})?/g,
    (whole, name: string, port: string = "") =>
      values
        .get(name)
        ?.slice(0, MOST_SITES)
        .map(([, , value]) => ` server ${value}${port} `)
        .join("") ?? whole,
  );
  const found = [...expanded.matchAll(ADDRESS)].map(([, name, port = 80, bare]) => `${name ?? bare}:${port}`);
  return new Set(found.map((one) => one.toLowerCase()));
}

function programOf({ keys, name }: ComposeService): string | undefined {
  const built = keys.build && (imageWithFiles(keys.build)?.base ?? name);
  const words = [keys.entrypoint?.[0], keys.command?.[0], keys.image, built].flatMap((text = "") =>
    text.slice(text.lastIndexOf("/") + 1).split(/[-_:@]/, 1),
  );
  return Object.keys(FOLDERS).find((program) => words.includes(program));
}

/** A text or a command as the file has it, without the values of variables. */
function writtenText(tree: Tree | undefined): string {
  if (tree === undefined) return "";
  if (tree.variables?.length) return tree.template ?? "";
  return typeof tree.value === "string" ? tree.value : entriesOf(tree).map(writtenText).join(" ");
}

function filesOf(service: ComposeService, project: Tree, program: string, command: string): string {
  const files = new MountedFiles([service], project, plain(project) as Project);
  const named = /\s(?:--config|-c|-f)[ =](\/\S+)/.exec(command)?.slice(1) ?? [];
  const usual = (FOLDERS[program] ?? []).flatMap((folder) => unlessRefused(() => files.names(folder)) ?? []);
  return [...new Set([...named, ...usual.filter((path) => SETTINGS_FILE.test(path))])]
    .flatMap((path) => unlessRefused(() => files.read(path)) ?? [])
    .map(({ text, tree }) => (tree.value === null ? text : writtenText(tree)))
    .join("\n");
}

/** Addresses come before the outermost blocks. A file with one site may leave its braces out. */
function caddySites(text: string, command: string): ProxySite[] {
  const addresses = /--(?:from|domain)[ =](\S+)/.exec(command)?.slice(1) ?? [];
  let depth = 0;
  for (const line of text.split("\n").map((one) => one.trim())) {
    const words = line.split(/[\s,]+/);
    if (depth === 0 && line !== "" && words[0] !== "import") {
      addresses.push(...words);
      if (!/[{,]$/.test(line)) break;
    }
    depth += Number(line.endsWith("{")) - Number(words[0] === "}");
  }
  return addresses.flatMap((address) => {
    const [, scheme, host, port] = /^(?:(https?):\/\/)?([^/]+?)(?::(80|443))?\/?$/.exec(address) ?? [];
    return host === undefined ? [] : { host, isHttps: scheme !== "http" && port !== "80" };
  });
}

function nginxSites(text: string): ProxySite[] {
  return text.split(/\bserver\s{0,20}\{/).flatMap((block) => {
    const isHttps = /\blisten\s[^;]{0,100}\bssl\b/.test(block);
    const names = /(?<![\w$])server_name\s([^;]{1,2000});/.exec(block)?.[1]?.split(/\s+/) ?? [];
    return names.map((host) => ({ host, isHttps }));
  });
}
