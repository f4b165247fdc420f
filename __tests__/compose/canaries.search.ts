import * as fc from "fast-check";
import { stringify } from "yaml";
import { FILE } from "../../lib/compose/reading/file-keys";
import { SERVICE } from "../../lib/compose/reading/service-keys";
import type { Shape } from "../../lib/compose/reading/shapes";
import { seedsOr } from "../support/seeds";
import { inspect } from "./application";

/** A value for each place in a shape, with the text at that place. New keys are tried as soon as they have a shape. */
function placings({ keys, each, identity }: Shape, text: string): unknown[] {
  const needed = Object.entries({ type: "bind", source: "one", target: "/one" }).filter(
    ([key]) => keys?.source && key in keys,
  );
  const members = Object.entries(keys ?? {}).flatMap(([key, { shape, level }]) =>
    (level ? [text] : placings(shape, text)).map((one) => ({ ...Object.fromEntries(needed), [key]: one })),
  );
  const parts = each === undefined ? [] : placings(each, text).map((one) => (identity ? [one] : { one }));
  return [text, ...(each && !identity ? [[text]] : []), ...members, ...parts];
}

/** The settings of proxies, which are free texts for Compose. */
function proxied(text: string): object[] {
  const labels = [
    ...["rule", "entrypoints", "middlewares", "service", "priority", "tls", "tls.certresolver"].map(
      (key) => `routers.a.${key}`,
    ),
    ...["services.a.loadbalancer.server.port", "services.a.loadbalancer.server.scheme"],
    ...["basicauth.users", "ipallowlist.sourcerange", "stripprefix.prefixes", "redirectscheme.scheme"].map(
      (key) => `middlewares.m.${key}`,
    ),
  ];
  const rule = (host: string) => ({ "traefik.http.routers.a.rule": `Host(\`${host}\`)` });
  return [
    { labels: rule(text) },
    ...labels.map((key) => ({
      labels: {
        ...rule("example.com"),
        ...(key.startsWith("middle") && { "traefik.http.routers.a.middlewares": "m" }),
        [`traefik.http.${key}`]: text,
      },
    })),
    ...[
      "VIRTUAL_HOST",
      "VIRTUAL_PORT",
      "VIRTUAL_PATH",
      "VIRTUAL_PROTO",
      "LETSENCRYPT_HOST",
      "NETWORK_ACCESS",
    ].map((name) => ({
      environment: { VIRTUAL_HOST: "example.com", [name]: text },
    })),
  ];
}

function filesWith(text: string): object[] {
  const service = (keys: unknown) => ({ image: "app:1", expose: [80], ...(keys as object) });
  const isMapping = (one: unknown) => typeof one === "object";
  const named = (all: unknown[]) =>
    Object.fromEntries(all.map((keys, index) => [`s${index}`, service(keys)]));
  const all = placings(SERVICE, text).filter(isMapping);
  const keys = Object.fromEntries(Object.entries(FILE.keys ?? {}).filter(([key]) => key !== "services"));
  const user = service({ secrets: ["one"], configs: ["one"], volumes: ["one:/data"], networks: ["one"] });
  const proxy = (image: string) => ({ image, volumes: ["/var/run/docker.sock:/var/run/docker.sock"] });
  return [
    ...[0, 1].map((half) => ({ services: named(all.filter((_, index) => index % 2 === half)) })),
    ...proxied(text).map((one) => ({
      services: {
        web: service(one),
        proxy:
          "labels" in one
            ? { ...proxy("traefik:v3"), command: "--providers.docker" }
            : proxy("nginxproxy/nginx-proxy"),
      },
    })),
    ...placings({ ...FILE, keys }, text)
      .filter(isMapping)
      .map((top) => ({ services: { web: user }, ...(top as object) })),
  ];
}

const word = fc.constantFrom("canary", "Canary7x", "CANARY", "canaryé", `canary${"z".repeat(120)}`);
const value = fc.tuple(word, fc.constantFrom(...' :=/.,-_@"\n\\$'), word).map((parts) => parts.join(""));
const TEMPLATES = ["$A", "x${A:?}y", "./$A:/$A", "one=$A", "${B:?$A}"];
const SEED = seedsOr([20261231])[0];

function expectNoQuote(text: string, secret: string): void {
  const lines = filesWith(text).flatMap((file) => {
    const { findings, ...rest } = inspect(stringify(file), { ".env": `A='${secret}'` });
    return [
      ...Object.values(findings).flat(),
      ...(findings.refused.length > 0 ? JSON.stringify(rest).split(",") : []),
    ];
  });

  expect(lines.length).toBeGreaterThan(200);
  expect(lines.filter((line) => /canar|zzzz|(?<![\w:])(?:zq|[qz]|q7)\b/i.test(line))).toEqual([]);
}

it.each([
  ["$A", "canary"],
  ["./$A:/$A", "canary"],
  ["x${A:?}y", "canary\ncanary"],
  ["$A", "zq"],
  ["$A", "z:q"],
  ["./$A:/$A", "q"],
  ["$A", "q-z/zq.q7"],
])("no finding quotes .env, with %j at each key and the value %j", expectNoQuote);

it.each(TEMPLATES)(
  `no finding quotes .env, with %j at each key and a value of seed ${SEED}`,
  async (text) => {
    const values = await fc.sample(value, { seed: SEED, numRuns: TEMPLATES.length });

    expectNoQuote(text, values[TEMPLATES.indexOf(text)] as string);
  },
);
