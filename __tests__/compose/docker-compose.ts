/** Compares our reading of a Compose project with that of Docker Compose. */
import { spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { posix } from "node:path";
import { FILE } from "../../lib/compose/reading/file-keys";
import { Findings } from "../../lib/compose/reading/findings";
import { readProject } from "../../lib/compose/reading/project";
import type { Shape } from "../../lib/compose/reading/shapes";
import { own, plain } from "../../lib/compose/reading/tree";

type Json = Record<string, unknown>;

/** A reading in a form that both sides have, or `"refused"`. */
export type Reading = Json | "refused";

export function ourReading(files: readonly string[], shell: Record<string, string> = {}): Reading {
  const findings = new Findings();
  const project = readProject(
    { files, shell: (name) => (Object.hasOwn(shell, name) ? shell[name] : undefined) },
    findings,
  );
  if (project === undefined || findings.hasRefusals) return "refused";
  return comparable(plain(project.tree) as Json);
}

/** @param program the path of `docker-compose`, which needs no daemon for this */
export function theirReading(
  program: string,
  files: readonly string[],
  shell: Record<string, string> = {},
): Reading {
  const cwd = files.find((file) => statSync(file).isDirectory());
  const args = [
    ...files.flatMap((file) => (file === cwd ? [] : ["--file", file])),
    "config",
    "--format",
    "json",
  ];
  const { status, stdout, error } = spawnSync(program, args, {
    cwd,
    env: { ...shell, HOME: process.env.HOME },
    encoding: "utf8",
  });
  if (error !== undefined) throw error;
  // It escapes each $, so that its output can be read again.
  return status === 0 ? comparable(JSON.parse(stdout.replaceAll("$$", () => "$")) as Json) : "refused";
}

/** The services with the keys that are carried out, without the defaults that Compose adds. */
function comparable({ services = {} }: Json): Json {
  const shape = FILE.keys?.services?.shape.each;
  const entries = Object.entries(services as Record<string, Json>);
  return Object.fromEntries(
    entries.map(([name, service]) => [name, carriedOut(shape, withDefaults(service))]),
  );
}

function withDefaults(service: Json): Json {
  const {
    build,
    healthcheck,
    secrets,
    configs,
    ulimits,
    networks,
    depends_on,
    links,
    volumes_from,
    extra_hosts,
  } = service as {
    [key in "build" | "healthcheck" | "ulimits" | "networks" | "depends_on"]?: Json;
  } & { [key in "secrets" | "configs"]?: Json[] } & {
    [key in "links" | "volumes_from" | "extra_hosts"]?: string[];
  };
  const implied = [...(links ?? []), ...(volumes_from ?? [])].map((one) => [
    one.split(":")[0],
    { condition: "service_started", required: true },
  ]);
  const granted = (folder: string, grants?: Json[]) =>
    grants?.map((one) => ({
      ...one,
      target: posix.resolve(folder, String(one.target ?? one.source)),
      mode: octal(one.mode),
    }));
  const times = ["interval", "timeout", "start_period"].map((key) => [key, seconds(healthcheck?.[key])]);
  return {
    ...service,
    env_file: undefined,
    build: build && { dockerfile: build.dockerfile_inline ? undefined : "Dockerfile", ...build },
    healthcheck: { ...healthcheck, ...Object.fromEntries(times) },
    stop_grace_period: seconds(service.stop_grace_period),
    volumes: (service.volumes as Json[] | undefined)?.map((one) => ({
      ...one,
      source: one.source && String(one.source).replace(/(?<=.)\/$/, ""),
    })),
    secrets: granted("/run/secrets", secrets),
    configs: granted("/", configs),
    extra_hosts: extra_hosts && [...extra_hosts].sort(),
    ulimits: mapValues(ulimits, (one) => (typeof one === "object" ? one : { soft: one, hard: one })),
    networks: mapValues(networks, (one) => ({ aliases: [], ...(one as Json) })),
    depends_on: { ...Object.fromEntries(implied), ...depends_on },
  };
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
