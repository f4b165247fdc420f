/** Gives the settings of Traefik 1 the names of its successors: https://doc.traefik.io/traefik/v1.7/configuration/backends/docker/ */
import { listOf, orRoutes, Refusal, type Setting, Settings } from "../settings";

type Renaming = readonly (readonly [RegExp, string])[];

const STATIC: Renaming = [
  [/^(?:docker\.)?constraints$/i, "providers.docker.constraints"],
  [/^docker\b/i, "providers.docker"],
  [/^acme\./i, "certificatesresolvers.acme.acme."],
  [/^(entrypoints\.[^.]+)\.redirect\.entrypoint$/i, "$1.http.redirections.entrypoint.to"],
];

/** The settings of a frontend or an entry point that are middlewares. Any other becomes one of an unknown kind, and so is refused. */
const MIDDLEWARES: Renaming = [
  [/^auth\.basic$/i, "basicauth.users"],
  [/^auth\.(basic|digest|forward)\./i, "$1auth."],
  [/^whitelist\.?/i, "ipallowlist."],
  [/^redirect\.entrypoint$/i, "redirectscheme.scheme"],
  [/^redirect\./i, "redirectregex."],
];

const SERVICE: Renaming = [
  [/^port$/i, "server.port"],
  [/^protocol$/i, "server.scheme"],
  [/^backend\.loadbalancer\.stick(?:y|iness)/i, "sticky"],
  [/^(?:frontend|backend)\./i, ""],
];

function renamed(setting: Setting, renaming: Renaming): Setting {
  const found = renaming.find(([old]) => old.test(setting.key));
  return found ? { ...setting, key: setting.key.replace(...found) } : setting;
}

function within(section: string, settings: readonly Setting[]): Setting[] {
  return settings.map((one) => ({ ...one, key: `${section}.${one.key}` }));
}

/** The settings of the proxy itself. The guards of an entry point become a middleware of the file provider. */
export function staticFromV1(given: readonly Setting[]): { fixed: Settings; dynamic: Settings } {
  const all = new Settings(given.flatMap(entryPointFlag).map((one) => renamed(one, STATIC)));
  const unknown = all.find(/^(?:frontends\.|file\.(?:filename|directory)|providers\.docker\.constraints)/);
  if (unknown !== undefined)
    throw new Refusal(
      unknown,
      "of Traefik 1, only entry points and labels are read; remove it, or give the services the property routes",
      "all routes",
    );
  const [fixed, dynamic]: [Setting[], Setting[]] = [all.all, []];
  const defaults = all.list("defaultentrypoints").map((name) => name.toLowerCase());
  for (const [name, point] of all.below("entrypoints").sections()) {
    const set = (key: string, value: string) =>
      fixed.push({ ...(point.first as Setting), key: `entrypoints.${name}.${key}`, value });
    const guards = point.all.filter(
      ({ key, value }) => value !== "" && /^(?:auth|whitelist|compress|redirect)/i.test(key),
    );
    const authority = point.find(/^(?:ca|tls\.clientca)/);
    dynamic.push(...within(`http.middlewares.${name}`, middleware(guards)));
    if (authority !== undefined)
      dynamic.push({ ...authority, key: "tls.options.default.clientauth.cafiles" });
    if (middleware(guards).length > 0) set("http.middlewares", `${name}@file`);
    if (point.below("tls").first !== undefined) set("http.tls", "true");
    if (defaults.length > 0 ? defaults.includes(name) : name === "http") set("asdefault", "true");
  }
  return { fixed: new Settings(fixed), dynamic: new Settings(dynamic) };
}

/** Splits a flag like `--entryPoints='Name:http Address::80 Redirect.EntryPoint:https'`. */
function entryPointFlag(flag: Setting): Setting[] {
  if (flag.key.toLowerCase() !== "entrypoints" || flag.value === "") return [flag];
  const words = (flag.value.match(/[^\s'"]+/g) ?? []).map((word) => {
    const [key = "", ...rest] = word.split(":");
    return { ...flag, key, value: rest.join(":") || "true" };
  });
  return within(`entrypoints.${new Settings(words).get("name")?.value}`, words);
}

function middleware(settings: readonly Setting[]): Setting[] {
  const hasPattern = settings.some(({ key }) => /^redirect\.regex$/i.test(key));
  return settings.flatMap((one) => {
    if (/^redirect\.permanent$/i.test(one.key) && !hasPattern) return [];
    if (/^redirect\.entrypoint$/i.test(one.key)) return renamed({ ...one, value: "https" }, MIDDLEWARES);
    if (!/^headers\.custom(?:request|response)headers$/i.test(one.key)) return renamed(one, MIDDLEWARES);
    return one.value.split("||").map((header) => {
      const [name = "", ...rest] = header.split(":");
      return { ...one, key: `${one.key}.${name.trim()}`, value: rest.join(":").trim() };
    });
  });
}

/**
 * The routers, services and middlewares for the labels of a service, which are given without `traefik.`.
 *
 * @param id a name that no other service has
 * @throws Refusal if a rule cannot be read
 */
export function labelsFromV1(labels: Settings, id: string): Settings {
  const common = labels.all.filter(({ key }) => /^(?:frontend\.|backend\.|port$|protocol$)/i.test(key));
  const segments = [...labels.sections()].filter(
    ([name, one]) => !/^(?:frontend|backend)$/.test(name) && one.find(/^(?:frontend\.|port$)/),
  );
  const frontends = segments.length === 0 ? [common] : segments.map(([, one]) => [...common, ...one.all]);
  return new Settings(frontends.flatMap((one, index) => frontend(new Settings(one), `${id}-${index}`)));
}

function frontend(labels: Settings, name: string): Setting[] {
  const own = labels.below("frontend");
  const rule = own.get("rule");
  if (rule === undefined)
    return within(
      `http.routers.${name}`,
      labels.all.slice(0, 1).map((one) => ({ ...one, key: "service", value: "" })),
    );
  const { text, changes } = ruleFromV1(rule);
  const chain = [
    ...middleware(own.all.filter(({ key }) => !/^(?:rule|priority|entrypoints|passhostheader)$/i.test(key))),
    ...changes,
  ];
  const backend = labels.all.filter(({ key }) =>
    /^(?:port$|protocol$|frontend\.passhostheader|backend\.(?!loadbalancer\.(?:method|swarm)))/i.test(key),
  );
  const set = (key: string, value: string) => ({ ...rule, key, value });
  return [
    ...within(`http.routers.${name}`, [
      ...[set("rule", text), set("service", name), set("priority", String(rule.value.length))],
      ...(chain.length > 0 ? [set("middlewares", name)] : []),
      ...own.all.filter(({ key }) => /^(?:priority|entrypoints)$/i.test(key)),
    ]),
    ...within(`http.middlewares.${name}`, chain),
    ...within(`http.services.${name}.loadbalancer`, [
      set("server.scheme", "http"),
      ...backend.map((one) => renamed(one, SERVICE)),
    ]),
  ];
}

/** A rule like `Host:a.example.com,b.example.com;PathPrefixStrip:/api`. */
function ruleFromV1(rule: Setting): { text: string; changes: Setting[] } {
  const [calls, changes]: [string[], Setting[]] = [[], []];
  for (const part of rule.value.split(";").filter((one) => one.trim() !== "")) {
    const [, name, value = ""] = /^\s*(\w+)\s*:([^`]*)$/.exec(part) ?? [];
    if (name === undefined)
      throw orRoutes(rule, "must look like Host:example.com;PathPrefix:/api; correct it");
    if (/strip$/i.test(name)) changes.unshift({ ...rule, key: "stripprefix.prefixes", value });
    if (/^addprefix$/i.test(name)) changes.push({ ...rule, key: "addprefix.prefix", value: value.trim() });
    else calls.push(`${name.replace(/strip$/i, "")}(\`${listOf({ ...rule, value }).join("`,`")}\`)`);
  }
  return { text: calls.join(" && "), changes };
}
