/** Compares our reading of a Compose project with that of Docker Compose. */
import { spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { dockerNameOf } from "../../lib/compose/planning/volume-folders";
import { dependenciesOf } from "../../lib/compose/reading/needs";
import type { Project, Service } from "../../lib/compose/reading/model";
import { FILE } from "../../lib/compose/reading/file-keys";
import { Findings } from "../../lib/compose/reading/findings";
import { readProject } from "../../lib/compose/reading/project";
import type { Shape } from "../../lib/compose/reading/shapes";
import { own, plain } from "../../lib/compose/reading/tree";

type Json = Record<string, unknown>;

/** A reading in a form that both sides have, or `"refused"`. */
export type Reading = Json | "refused";

export function ourReading(
  files: readonly string[],
  shell: Record<string, string> = {},
  findings = new Findings(),
): Reading {
  const project = readProject(
    { files, shell: (name) => (Object.hasOwn(shell, name) ? shell[name] : undefined) },
    findings,
  );
  if (project === undefined || findings.hasRefusals) return "refused";
  return comparable({ ...(plain(project.tree) as Json), name: project.lookup("COMPOSE_PROJECT_NAME") });
}

/** @param program the path of `docker-compose`, which needs no daemon for this */
export function theirReading(
  program: string,
  files: readonly string[],
  shell: Record<string, string> = {},
): Reading {
  return theirAnswer(program, files, shell).reading;
}

/** Their reading, and the reason for a refusal. */
export function theirAnswer(
  program: string,
  files: readonly string[],
  shell: Record<string, string>,
): { reading: Reading; error: string } {
  const cwd = files.find((file) => statSync(file).isDirectory());
  const args = [
    ...files.flatMap((file) => (file === cwd ? [] : ["--file", file])),
    "config",
    "--format",
    "json",
  ];
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    cwd,
    // These two settings of Go save a third of its time.
    env: { ...shell, HOME: process.env.HOME, GOGC: "off", GOMAXPROCS: "1" },
    encoding: "utf8",
  });
  if (error !== undefined) throw error;
  // It escapes each $, so that its output can be read again.
  const reading =
    status === 0 ? comparable(JSON.parse(stdout.replaceAll("$$", () => "$")) as Json) : "refused";
  return { reading, error: stderr };
}

/** The services with the keys that are carried out, without the defaults that Compose adds. */
function comparable(project: Json): Json {
  const { services = {} } = project;
  const shape = FILE.keys?.services?.shape.each;
  const entries = Object.entries(services as Record<string, Json>);
  return Object.fromEntries(
    entries.map(([name, service]) => [
      name,
      {
        ...(carriedOut(shape, withDefaults(service)) as Json),
        uses: declarationsFor(service, project as Project),
      },
    ]),
  );
}

/** The parts at the top of a project that a service uses. Compose prints no others. */
function declarationsFor(service: Service, project: Project): Json {
  const { name = "", volumes = {}, networks, secrets, configs } = project;
  const named = (service.volumes ?? []).flatMap(({ source = "" }) => (source in volumes ? source : []));
  const contents = (grants: Service["secrets"] = [], declared: Project["secrets"]) =>
    [
      ...new Set(grants.map(({ source }) => declared?.[source]?.file ?? declared?.[source]?.content ?? "")),
    ].sort();
  return {
    volumes: named.map((key) => [
      dockerNameOf(key, volumes[key] ?? {}, name),
      Boolean(volumes[key]?.external),
    ]),
    internal: Object.keys(service.networks ?? {})
      .filter((key) => networks?.[key]?.internal)
      .sort(),
    secrets: contents(service.secrets, secrets),
    configs: contents(service.configs, configs),
  };
}

function withDefaults(service: Json): Json {
  const { build, deploy, healthcheck, secrets, configs, ulimits, networks } = service as {
    [key in "build" | "deploy" | "healthcheck" | "ulimits" | "networks"]?: Json;
  } & { [key in "secrets" | "configs"]?: Json[] };
  const granted = (folder: string, grants?: Json[]) =>
    grants?.map((one) => ({
      ...one,
      target: posix.resolve(folder, String(one.target ?? one.source)),
      mode: octal(one.mode),
    }));
  const times = ["interval", "timeout", "start_period"].map((key) => [key, seconds(healthcheck?.[key])]);
  return {
    ...service,
    ...Object.fromEntries(SETS.map((key) => [key, sorted(service[key])])),
    env_file: undefined,
    ports: (service.ports as Json[] | undefined)?.map((one) => ({ host_ip: "0.0.0.0", ...one })),
    entrypoint: isDeepStrictEqual(service.entrypoint, [""]) ? [] : service.entrypoint,
    labels: mapValues(service.labels as Json, (one) => one ?? ""),
    deploy: deploy && { ...deploy, labels: mapValues(deploy.labels as Json, (one) => one ?? "") },
    build: build && { dockerfile: build.dockerfile_inline ? undefined : "Dockerfile", ...build },
    healthcheck: { ...healthcheck, ...Object.fromEntries(times) },
    stop_grace_period: seconds(service.stop_grace_period),
    volumes: (service.volumes as Json[] | undefined)?.map((one) => ({
      ...one,
      source: one.source && String(one.source).replace(/(?<=.)\/$/, ""),
    })),
    secrets: granted("/run/secrets", secrets),
    configs: granted("/", configs),
    ulimits: mapValues(ulimits, (one) => (typeof one === "object" ? one : { soft: one, hard: one })),
    networks: mapValues(networks, (one) => ({
      ...(one as Json),
      aliases: sorted((one as Json | null)?.aliases),
    })),
    depends_on: dependenciesOf(service),
  };
}

/** Lists whose order has no meaning. */
const SETS = ["extra_hosts", "links", "profiles", "expose", "cap_add", "cap_drop", "security_opt"];

function sorted(list: unknown): unknown[] {
  return [...new Set(list as unknown[] | undefined)].sort();
}

function mapValues(members: Json = {}, change: (value: unknown) => unknown): Json {
  return Object.fromEntries(Object.entries(members).map(([name, value]) => [name, change(value)]));
}

function octal(mode: unknown): unknown {
  return typeof mode === "string" ? parseInt(mode, 8) : mode;
}

function seconds(duration: unknown): unknown {
  if (typeof duration !== "string") return duration;
  const parts = [...duration.matchAll(/([\d.]+)(ms|h|m|s)/g)];
  return parts.reduce(
    (sum, [, amount, unit = ""]) => sum + Number(amount) * ({ ms: 0.001, s: 1, m: 60, h: 3600 }[unit] ?? NaN),
    0,
  );
}

/** Numbers become texts, and what is empty or false is left out, except in variables and commands. */
function carriedOut(shape: Shape | undefined, value: unknown): unknown {
  if (value === undefined || value === null || value === false) return undefined;
  if (Array.isArray(value))
    return value.length === 0 && !shape?.replaces
      ? undefined
      : value.map((one) => carriedOut(shape?.each, one));
  if (typeof value !== "object") return String(value);
  const members = Object.entries(value).flatMap(([name, member]) => {
    const key = own(shape?.keys, name);
    if (
      shape?.keys !== undefined &&
      (key === undefined || key.level !== undefined || member === "" || member === 0 || member === "0")
    )
      return [];
    const kept = carriedOut(key?.shape ?? shape?.each, member);
    return kept === undefined ? [] : [[name, kept]];
  });
  return members.length === 0 ? undefined : Object.fromEntries(members);
}
