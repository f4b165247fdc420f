/**
 * The bundle for images begins here: `node registry.js ACTION URL [URL_ON_MASTER]`. The agent's `curl` and `ask-registries` run it.
 *
 * - `manifest` prints the manifest at that URL as an HTTP response, and `configuration` prints the configuration.
 * - `layer` logs in, and prints three lines for its download: the URL, the header with the login, and an option of curl.
 * - `digest` prints a `TagResponse`.
 */
import { spawnSync } from "node:child_process";
import { join, resolve } from "node:path";
import type { Found, TagResponse } from "../../../lib/contracts/image-manifest";
import type { Run } from "./curl";
import { configurationFor, currentDigest, manifestFor, type Source } from "./image";
import { partCache } from "./system/part-cache";
import { type Access, type Agent, requestFile } from "./request-file";

const run: Run = ([program, ...args], input) => {
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    input,
    encoding: "utf8",
    maxBuffer: 2 ** 26,
  });
  return { status, stdout, stderr: stderr || (error?.message ?? "") };
};

function outputOf(...argv: Parameters<Run>[0]): string {
  const { status, stdout, stderr } = run(argv);
  if (status !== 0) throw new Error(stderr);
  return stdout;
}

const loginFor: Agent["loginFor"] = (host) => {
  const script = 'set -euo pipefail; source "$0"; registry_login "$1"';
  // Node's pipes are sockets, at which bash would read ~/.bashrc.
  const stdout = outputOf("bash", "--norc", "-c", script, join(__dirname, "registry.sh"), host);
  const [source = "", login = ""] = stdout.split("\n");
  return { login, source };
};

/** This file is in `/opt/cdktf-mesos/lib`. */
const SYSTEM = resolve(__dirname, "../../..");

const [action, url = "", onMaster] = process.argv.slice(2);
// This name of Docker Hub serves a web page.
const address = url.replace(/^https:\/\/docker\.io\//, "https://registry-1.docker.io/");
const [, base = "", repository = "", name = ""] =
  /^(https?:\/\/[^/]+\/v2\/(.+))\/(?:manifests|blobs)\/([^/]+)$/.exec(address) ?? [];

let access: Access = { location: "", authorization: "", onlyIpv4: false };

function request(path: string, headers: string[], isHead = false) {
  const answer = requestFile(
    { run, loginFor },
    repository,
    { url: `${base}/${path}`, headers, isHead },
    access,
  );
  access = answer;
  return answer;
}

const registry: Source = {
  get: (kind, part, ...headers) => request(`${kind}/${part}`, headers),
  kept: partCache(join(SYSTEM, "var/lib/mesos/store/parts")),
};

const master: Source = {
  get() {
    const options =
      "--noproxy * --silent --show-error --fail --connect-timeout 10 --max-time 60 --retry 2 --retry-connrefused";
    const login = join(SYSTEM, "etc/cdktf-mesos/secrets/curl");
    return { body: outputOf("curl", "--config", login, ...options.split(" "), onMaster ?? "") };
  },
};

/** Launchers keep only the first line of a message. */
const reasonOf = (error: unknown): string => (error as Error).message.replaceAll("\n", " ");

function found(): Found {
  try {
    return currentDigest(registry, name, (accept) => request(`manifests/${name}`, [accept], true).digest);
  } catch (error) {
    return { problem: reasonOf(error).slice(0, 500) };
  }
}

function answer(): string {
  const source = onMaster ? master : registry;
  if (action === "digest") return `${JSON.stringify({ url, ...found() } satisfies TagResponse)}\n`;
  if (action === "configuration") return configurationFor(source, name);
  if (action === "layer") {
    const { location, authorization, onlyIpv4 } = request(`blobs/${name}`, [], true);
    return [location, authorization, onlyIpv4 ? "--ipv4" : ""].join("\n");
  }
  const { type, body } = manifestFor(source, name);
  return `HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\nContent-Length: ${Buffer.byteLength(body) + 1}\r\n\r\n${body}\n`;
}

try {
  process.stdout.write(answer());
} catch (error) {
  process.stderr.write(reasonOf(error));
  // That of curl for a refusal.
  process.exitCode = 22;
}
