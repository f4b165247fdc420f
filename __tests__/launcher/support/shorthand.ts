/** A short form for the requests of deploys: words for the parameters, files for an upload, and the outcome as a command would have it. */
import { parseOwner } from "../../../machines/launcher/commands/owners";
import type { Files } from "../../../machines/runtime/system/ports";
import type { TaskInfo } from "../../../lib/contracts/definition-format";
import type { ParamsOf, RequestName } from "../../../machines/protocol/requests";
import type { Kind, Owner } from "../../../lib/contracts/owner";
import type { Upload } from "../../../machines/protocol/requests/deploys";
import type { SendRequest } from "../../../client/cluster/launcher/masters";
import { LauncherError } from "../../../client/cluster/launcher/session";

interface Master {
  readonly on: SendRequest;
  readonly files: Pick<Files, "read" | "remove">;
}

class Call {
  public readonly outcome = { code: 0, stdout: "", stderr: "" };

  constructor(
    private readonly master: Master,
    private readonly prefix: string,
    private readonly words: readonly string[],
    public readonly input: string,
  ) {}

  public ask<Name extends RequestName>(request: Name, params: ParamsOf<Name>) {
    const onEvent = (event: unknown): void => {
      const { kind, text } = event as { kind: string; text: string };
      if (kind === "output") this.print(text);
      else this.log(text);
    };
    return this.master.on("master", request, params, { onEvent, onLog: (line) => this.log(line) });
  }

  public log(line: string, code = this.outcome.code): void {
    Object.assign(this.outcome, { code, stderr: `${this.outcome.stderr}${this.prefix}${line}\n` });
  }

  public print(line: string | number): void {
    this.outcome.stdout += `${line}\n`;
  }

  public option(name: string): string | undefined {
    return this.words.find((word) => word.split("=")[0] === `--${name}`)?.slice(name.length + 3);
  }

  public installation([name = "", path = "", generation]: readonly string[]) {
    const [spec = "{}", secrets, archive] = ["json", "secrets", "files"].map((kind) => {
      const file = path.replace(/json$/, kind);
      const text = this.master.files.read(file);
      this.master.files.remove(file);
      return text;
    });
    const upload: Upload = {
      spec: JSON.parse(path === "-" ? this.input : spec) as Upload["spec"],
      archive,
      secrets: JSON.parse(secrets ?? "{}") as Upload["secrets"],
    };
    return {
      name,
      upload,
      generation: Number(generation),
      owner: parseOwner(this.option("owner")),
      application: this.option("application"),
      pin: this.option("pin"),
      pulls: this.option("pull")?.split(","),
      staysStopped: this.option("no-start") !== undefined,
      givesUp: this.option("gives-up") !== undefined,
      limitSec: Number(this.option("limit")) || undefined,
      clock: Number(this.option("clock")) || undefined,
    };
  }
}

const SHORTHANDS: Readonly<Record<string, (call: Call, args: readonly string[]) => Promise<unknown>>> = {
  "install-service": (call, args) => call.ask("install-service", call.installation(args)),
  async "install-job"(call, args) {
    for (const text of (await call.ask("install-job", call.installation(args))).shortages)
      call.log(`warning: ${text}`);
  },
  "next-generation": async (call, [name = ""]) => call.print(await call.ask("next-generation", { name })),
  async "wait-service"(call, [name = "", limit]) {
    const result = await call.ask("await-service", { name, limitSec: Number(limit) });
    if (result.outcome === "left-down") call.log(`${name} stays down`);
    if (!("reason" in result)) return;
    for (const line of result.report?.lines ?? []) call.outcome.stderr += `${line}\n`;
    call.log(`${name}: ${result.reason}`, result.outcome === "failed" ? 1 : 4);
  },
  async "previous-version"(call, [name = "", generation]) {
    const version = await call.ask("previous-version", { name, generation: Number(generation) });
    for (const line of [...(version?.definitions ?? []), ...(version?.archive ? [version.archive] : [])])
      call.print(JSON.stringify(line));
  },
  async "roll-back"(call, [name = "", generation]) {
    const lines = (call.input.match(/.+/g) ?? []).map((line) => JSON.parse(line) as TaskInfo | string);
    const version = {
      definitions: lines.filter((one) => typeof one !== "string"),
      archive: lines.find((one) => typeof one === "string"),
    };
    const verdict = { kind: "returns", generation: Number(generation), others: [], version } as const;
    if (!(await call.ask("report-failure", { name, verdict })).startsPrevious) call.outcome.code = 3;
  },
  async "run-job"(call, [name = "", which]) {
    call.print(
      await call.ask("run-job", { name, isOnce: which === "once", time: Number(which) || undefined }),
    );
  },
  async "wait-run"(call, [name = "", time]) {
    const { hasSucceeded, reason = `${name} has failed` } = await call.ask("await-run", {
      name,
      time: Number(time),
    });
    if (!hasSucceeded) call.log(reason, 1);
  },
  async "job-capacity"(call, [name]) {
    const shortages = await call.ask("job-capacity", { name });
    for (const { text } of shortages) call.print(text);
    if (shortages.some(({ isBackup }) => isBackup)) call.outcome.code = 4;
  },
  async "remove-task"(call, [name = "", owner, next]) {
    const [kind, stack = ""] = next?.split(":") ?? [];
    const successor = kind === undefined ? undefined : { kind: kind as Kind, stack };
    const { keptFor } = await call.ask("remove-task", {
      name,
      owner: parseOwner(owner) as Owner,
      successor,
    });
    if (keptFor)
      call.log(
        `${name} keeps running; it ${keptFor.isDeployed ? "now belongs" : "will belong"} to the stack ${keptFor.stack}`,
      );
  },
  "uninstall-launcher": (call, [owner, ...declared]) =>
    call.ask("uninstall-launcher", { owner: parseOwner(owner) as Owner, declared }),
  "drop-former-links": (call) => call.ask("drop-former-links", { owner: parseOwner(call.option("owner")) }),
};

export const hasShorthand = (name: string): boolean => name in SHORTHANDS;

/** The code is 255 if the connection is at fault. */
export async function runShorthand(
  master: Master,
  name: string,
  words: readonly string[],
  { input = "", prefix = "" },
) {
  const call = new Call(master, prefix, words, input);
  try {
    await SHORTHANDS[name]?.(
      call,
      words.filter((word) => !word.startsWith("--")),
    );
  } catch (error) {
    if (!(error instanceof LauncherError)) throw error;
    if (error.isMissed) return { code: 255, stdout: "", stderr: "" };
    call.log(error.message, 1);
  }
  return call.outcome;
}
