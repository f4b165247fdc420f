/** Reads the guards of Traefik's routers for services with routes of their own. */
import type { Guards } from "../../../contracts/exposure";
import { guardsOf } from "../../../access/exposure/ways";
import { requestsFor, type ServiceRule, UNREAD } from "../former-rules";
import { EVERYTHING, type Match } from "../matches";
import type { Surroundings } from "../proxy-rule";
import { GuardRefusal, orRefusal, Refusal, type Setting, Settings, unlessRefused } from "../settings";
import { configurationOf } from "./configuration";
import { Definitions, type Source } from "./definitions";
import { EntryPoints } from "./entry-points";
import { routeAfter, mayBeLogin, type ChainEntry } from "./middlewares";
import { Provider } from "./provider";
import { matchesOf } from "./rule";

/** The routers of Traefik for the services that take routes. */
export function formerTraefikRules(given: Surroundings): ServiceRule[] {
  const { proxy, files } = given;
  const read = proxy && unlessRefused(() => configurationOf(proxy, files));
  // If its own settings cannot be read, the labels still can.
  const around = read ? given : { ...given, proxy: undefined };
  const configuration = read ?? { fixed: new Settings(), dynamic: new Settings() };
  const provider = new Provider(configuration, around);
  const sources: Source[] = [
    ...around.services.map((one, index) => provider.source(one, index)),
    { settings: configuration.dynamic },
  ];
  const reading = {
    around,
    definitions: new Definitions(sources, around),
    points: new EntryPoints(configuration, around.proxy),
  };
  return sources
    .filter(({ service }) => !service || unlessRefused(() => provider.isEnabled(service)) !== false)
    .flatMap((source) => routersOf(source).flatMap((router) => rulesOf(router, source, reading)));
}

interface Reading {
  readonly around: Surroundings;
  readonly definitions: Definitions;
  readonly points: EntryPoints;
}

/** A service without a router gets the default one, behind the middlewares of the entry points. */
function routersOf({ service, settings }: Source): Settings[] {
  const routers = [...settings.below("http.routers").sections().values()];
  const request = service && settings.find(/^(?:enable$|http\.services\.)/);
  return routers.length > 0 || !request ? routers : [new Settings([{ ...request, key: "" }])];
}

function rulesOf(router: Settings, source: Source, { around, definitions, points }: Reading): ServiceRule[] {
  const { service, settings } = unlessRefused(() => definitions.backend(router, source)) ?? source;
  if (service === undefined || !around.takesRoutes(service)) return [];
  const entrances = orRefusal(() => points.of(router, false));
  const lists = [
    ...(entrances instanceof Refusal ? [] : entrances.flatMap(({ middlewares }) => middlewares)),
    ...router.below("middlewares").all,
  ];
  const found = unlessRefused(() => definitions.chain(lists, source));
  const { chain = [], missing } = found ?? {};
  const hasTls =
    router.has("tls") || (!(entrances instanceof Refusal) && entrances.some((one) => one.hasTls));
  const hasTwin = routersOf(source).some(
    (one) => one.has("tls") && one.get("rule")?.value === router.get("rule")?.value,
  );
  // Beside a router with TLS for the same requests, an unknown middleware is nearly always the redirect to HTTPS.
  const mayBeHidden = missing !== undefined && (hasTls || !hasTwin);
  const isUnread = found === undefined || mayBeHidden || entrances instanceof GuardRefusal;
  const [rule, origin] = [router.get("rule"), (lists.at(-1) ?? (router.first as Setting)).name];
  const taskPort = Number(settings.get("loadbalancer.server.port")?.value) || undefined;
  return ((rule && unlessRefused(() => matchesOf(rule))) ?? [EVERYTHING]).flatMap((match) => {
    const { guards, taskPath } = effectOf(chain, match, around);
    const common = { service, origin, taskPort };
    return [
      { ...common, requests: requestsFor(match, taskPath), guards: { ...(isUnread && UNREAD), ...guards } },
      ...(match.except ?? []).map((one) => ({
        ...common,
        requests: requestsFor({ ...one, host: match.host }),
        guards: {},
      })),
    ];
  });
}

/** Each middleware is read alone, so that one that the routers lack hides no other. */
function effectOf(
  chain: readonly ChainEntry[],
  requests: Match,
  { files }: Surroundings,
): { guards: Guards; taskPath?: string } {
  const routeOf = (some: readonly ChainEntry[]) =>
    unlessRefused(() => routeAfter(some, { requests, files, hasTls: true, hasService: true }));
  const ofKind = (kind: RegExp): ChainEntry[] => chain.filter((entry) => kind.test(entry.kind));
  const lists = routeOf(ofKind(/^ip\w+list$/));
  const limits = routeOf(ofKind(/^ratelimit$/));
  return {
    taskPath: routeOf(ofKind(/prefix$/))?.taskPath,
    guards: {
      ...(lists ? guardsOf(lists) : UNREAD),
      ...(limits ? guardsOf(limits) : { limits: [{}] }),
      ...(chain.some(({ kind }) => /auth/.test(kind))
        ? { hasPassword: true }
        : chain.some(({ kind }) => mayBeLogin(kind)) && UNREAD),
    },
  };
}
