/** Reads Traefik's own settings: https://doc.traefik.io/traefik/getting-started/configuration-overview/ */
import { posix } from "node:path";
import type { ComposeService } from "../../planning/service";
import { Fatal } from "../../reading/findings";
import { entriesOf, find } from "../../reading/tree";
import { readYaml } from "../../reading/yaml-file";
import type { MountedFile, MountedFiles } from "../mounted-files";
import { flattened, Refusal, type Setting, settingOf, Settings, variablesOf } from "../settings";
import { readToml } from "./toml";
import { staticFromV1 } from "./version-1";

/** The settings of a Traefik, with the names of version 3. */
export interface Configuration {
  /** Entry points, providers and certificate resolvers. */
  readonly fixed: Settings;
  /** Routers, services, middlewares and options for TLS from the file provider. */
  readonly dynamic: Settings;
  readonly isV1?: boolean;
}

/** The home folder in Traefik's image. */
const HOME = "/root";

const USUAL_FILES = ["/etc/traefik", `${HOME}/.config`, ""].flatMap((folder) =>
  ["toml", "yaml", "yml"].map((end) => `${folder}/traefik.${end}`),
);

const FIX = "give the services behind the proxy the property routes";

/**
 * Traefik takes only the first of a file, flags and variables. Here all three count, so that no login that the author meant is lost.
 *
 * @throws Refusal if some of the settings cannot be read
 */
export function configurationOf(proxy: ComposeService, files: MountedFiles): Configuration {
  const variables = variablesOf(proxy)
    .all.filter(({ key }) => /^TRAEFIK_/i.test(key))
    .map((one) => ({ ...one, key: one.key.split("_").slice(1).join(".") }));
  const given = [...variables, ...flagsOf(proxy)];
  const named = new Settings(given).find(/^(?:configfile|c)$/);
  if (given.length === 0) files.refuseUnseen("/etc/traefik");
  const [file] = named ? namedFile(named, files) : USUAL_FILES.flatMap((path) => files.read(path) ?? []);
  const all = [...given, ...(file ? settingsIn(file, files) : [])];
  const fixed = new Settings(all);
  if (fixed.has("docker") && !fixed.has("providers")) return { ...staticFromV1(all), isV1: true };
  const other = fixed.find(/^providers\.(?!(?:docker|swarm|file|providersthrottleduration)\b)/);
  if (other !== undefined && other.value !== "false")
    throw new Refusal(
      other,
      `only labels and files can be read, and this provider may add a login; remove it, or ${FIX}`,
      "all routes",
    );
  return {
    fixed,
    dynamic: new Settings(dynamicFiles(fixed, files).flatMap((one) => settingsIn(one, files))),
  };
}

function flagsOf({ tree }: ComposeService): Setting[] {
  const words = ["entrypoint", "command"].flatMap((key) => entriesOf(find(tree, key)));
  const [program] = words;
  if (program !== undefined && !/^(?:-|\/entrypoint\.sh$|(?:\S*\/)?traefik$)/.test(String(program.value)))
    throw new Refusal(
      settingOf("command", program),
      `Traefik's settings cannot be read from a script; list its flags in command, or ${FIX}`,
      "all routes",
    );
  const lists = new Map<string, string>();
  return words.flatMap((word, index) => {
    const [, key, given] = /^--?([^=]+)(?:=([^]*))?$/.exec(String(word.value).trim()) ?? [];
    if (key === undefined) return [];
    const next = String(words[index + 1]?.value ?? "-");
    const value = (lists.get(key.toLowerCase()) ?? "") + (given ?? (next.startsWith("-") ? "true" : next));
    // A flag that is a list may be repeated.
    if (/\.middlewares$/i.test(key)) lists.set(key.toLowerCase(), `${value},`);
    return settingOf(key, word, value);
  });
}

function namedFile(name: Setting, files: MountedFiles): MountedFile[] {
  if (name.value === "/dev/null") return [];
  const file = files.read(posix.resolve("/", name.value));
  if (file !== undefined) return [file];
  throw new Refusal(
    name,
    `this file may have a login, but is not on this computer; mount it from beside the Compose file, or ${FIX}`,
    "all routes",
  );
}

function dynamicFiles(fixed: Settings, files: MountedFiles): MountedFile[] {
  const [folder, file] = ["directory", "filename"].map((key) => fixed.get(`providers.file.${key}`));
  const path = posix.resolve("/", (folder ?? file)?.value ?? "");
  if (files.originOf(path) === undefined) return [];
  files.refuseUnseen(path);
  return folder ? files.below(path, /\.(?:toml|ya?ml)$/i) : file ? namedFile(file, files) : [];
}

function settingsIn({ path, text, tree }: MountedFile, { budget }: MountedFiles): Setting[] {
  try {
    const { file } = tree.at;
    const all = /\.toml$/i.test(path)
      ? readToml(file, text, budget)
      : flattened(readYaml(file, text, budget)[0]);
    const template = all.find(({ key, value }) => /^http\.middlewares\./i.test(key) && value.includes("{{"));
    if (template !== undefined) throw new Fatal("it is a template", template.tree.at);
    // The content of a config is a part of the Compose file, and may have its variables.
    return tree.value === null ? all : all.map((one) => ({ ...one, tree }));
  } catch (error) {
    if (!(error instanceof Fatal)) throw error;
    const origin = settingOf("", tree.value === null ? { ...tree, at: error.at } : tree);
    throw new Refusal(
      origin,
      `Traefik's settings must be valid YAML or TOML, without templates; correct them, or ${FIX}`,
      "all routes",
    );
  }
}
