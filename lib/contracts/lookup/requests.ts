/** Sends HTTP requests side by side. A synth cannot wait for promises, so curl does that; it also follows the variables for proxies. */
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RegistryResponse, Dialogue, Request } from "../registry-client";

export type { RegistryResponse, Dialogue, Request };

const REQUEST_SEC = 5;
const MOST_BYTES = 4 * 2 ** 20;

/** By the exit codes of curl. */
const PROBLEMS: Readonly<Record<string, string>> = {
  5: "the proxy's name is not found",
  6: "the registry's name is not found",
  60: "the registry's certificate is not trusted",
  63: "the registry's answer exceeds 4 MiB",
};

/** The exit codes after which the registry has responded. */
const AFTER_RESPONSE = ["60", "63"];

/** Carries all dialogues to their ends, with one run of curl for each round. Each request has 5 seconds. */
export function converse<Result>(dialogues: readonly Dialogue<Result>[], env: NodeJS.ProcessEnv): Result[] {
  const all = dialogues.map((dialogue) => ({ dialogue, step: dialogue.next() }));
  for (;;) {
    const open = all.filter(({ step }) => !step.done);
    if (open.length === 0) return all.map(({ step }) => step.value as Result);
    const responses = send(
      open.map(({ step }) => step.value as Request),
      env,
    );
    open.forEach((one, index) => (one.step = one.dialogue.next(responses[index] as RegistryResponse)));
  }
}

function send(requests: readonly Request[], env: NodeJS.ProcessEnv): RegistryResponse[] {
  const cwd = fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-lookup-"));
  try {
    // Logins go through the standard input, because other users can read arguments.
    const input = requests.map(optionsOf).join("\nnext\n");
    const args = [
      "--disable",
      "--silent",
      "--parallel",
      "--parallel-immediate",
      "--parallel-max",
      "200",
      "--config",
      "-",
    ];
    const { stdout, signal } = spawnSync("curl", args, {
      cwd,
      env,
      input,
      encoding: "utf8",
      timeout: 3000 * REQUEST_SEC,
    });
    const ends = new Map(
      [...(stdout ?? "").matchAll(/^(\d+) (\d+) (\d*) (.*)/gm)].map(([, index, ...end]) => [
        Number(index),
        end,
      ]),
    );
    const isOldCurl = ends.size === 0 && signal === null;
    return requests.map(({ isBinary }, index) => {
      const [status, code = "", url] = ends.get(index) ?? [];
      if (!Number(status) || Number(code)) return failure(code, isOldCurl);
      const challenges = readLimited(join(cwd, `head-${index}`)).match(/^www-authenticate:.*/gim) ?? [];
      return {
        status: Number(status),
        url,
        challenge: challenges.join("\n"),
        body: readLimited(join(cwd, `body-${index}`), isBinary),
      };
    });
  } finally {
    fs.rmSync(cwd, { recursive: true, force: true });
  }
}

function failure(code: string, isOldCurl: boolean): RegistryResponse {
  const silence = isOldCurl ? "that needs curl 7.68 or later" : "the registry does not answer";
  const isSilent = !isOldCurl && !AFTER_RESPONSE.includes(code);
  return { status: 0, challenge: "", body: "", problem: PROBLEMS[code] ?? silence, isSilent };
}

function optionsOf({ url, headers, isHead, onlyIpv4 }: Request, index: number): string {
  const options = [
    ["url", url],
    ...headers.map((header) => ["header", header]),
    ["proto", url.startsWith("http:") ? "=http,https" : "=https"],
    ["max-redirs", "5"],
    ["max-time", `${REQUEST_SEC}`],
    ["max-filesize", `${MOST_BYTES}`],
    ["dump-header", `head-${index}`],
    ["output", `body-${index}`],
    // Before 7.75, curl prints nothing for the exit code.
    ["write-out", `${index} %{http_code} %{exitcode} %{url_effective}\n`],
  ];
  return [
    "location",
    "globoff",
    ...(isHead ? ["head"] : []),
    ...(onlyIpv4 ? ["ipv4"] : []),
    ...options.map(([name, value]) => `${name} = ${JSON.stringify(value)}`),
  ].join("\n");
}

/** Before 8.4, curl does not limit an answer that comes without its length. */
function readLimited(file: string, isBinary = false): string {
  const size = fs.statSync(file, { throwIfNoEntry: false })?.size ?? Infinity;
  return size > MOST_BYTES ? "" : fs.readFileSync(file, isBinary ? "latin1" : "utf8");
}
