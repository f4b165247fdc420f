/** The team in a rehearsal, where each command is a process, and Terraform, SSH, restic and the containers are real. */
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { get } from "node:http";
import { basename, join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { attempt } from "../../../lib/contracts/attempt";
import { shellWord } from "../../../lib/contracts/shell-word";
import { outputOf } from "../../../simulation/project/command-run";
import { boxImage } from "../../cycle/containers/box-image";
import { type KeptProject, writeHostsProject } from "../../simulation/kept-project";
import { rehearse } from "../terminal";
import type { Answer, Ground, Replica, Running } from "./ground";
import {
  createSources,
  type Environment,
  hostOf,
  Images,
  passwordText,
  PEOPLE,
  type Person,
  PROGRAM,
  type Service,
  shellOf,
} from "./project";
import type { Pace } from "./search";

export const PACE: Pace = {
  deploys: 12,
  destroys: 1,
  copies: 12,
  // Only here do the masters keep a copy of the state that such a job loses.
  cancels: 0.15,
  defaultTimeoutChance: 0,
  longestRunSec: 20,
  longestPauseSec: 3,
  visitSec: 2,
  graceSec: 30,
  healingSec: 120,
  settleSec: 3,
  restSec: 0,
  silenceSec: 300,
};

interface Listed {
  readonly pid: number;
  readonly parent: number;
  readonly args: readonly string[];
}

function processes(): Listed[] {
  return fs.readdirSync("/proc").flatMap((name) => {
    const read = (file: string) =>
      (/^\d+$/.test(name) && attempt(() => fs.readFileSync(`/proc/${name}/${file}`, "utf8"))) || "";
    const args = read("cmdline");
    return args
      ? {
          pid: Number(name),
          parent: Number(
            read("stat")
              .replace(/^.*\) . /s, "")
              .split(" ")[0],
          ),
          args: args.split("\0"),
        }
      : [];
  });
}

function descendantsOf(pid: number, all = processes()): Listed[] {
  return all.filter(({ parent }) => parent === pid).flatMap((one) => [one, ...descendantsOf(one.pid, all)]);
}

export class Rehearsal implements Ground {
  /** @param root an empty folder */
  public static async open(root: string, commit?: string): Promise<Rehearsal> {
    await boxImage(root);
    createSources(
      root,
      execFileSync("tar", ["-c", "-C", join(root, "root"), "bin", "etc"], { maxBuffer: 2 ** 26 }),
    );
    writeHostsProject(join(root, "project"));
    fs.writeFileSync(join(root, "project/main.ts"), PROGRAM);
    const { kept, program } = await rehearse(root, commit, shellOf(root, "ann"));
    const rehearsal = new Rehearsal(root, kept, program, (await kept.shell("pwd")).output);
    rehearsal.images.learn(rehearsal.project);
    for (const person of PEOPLE) rehearsal.clone(person);
    return rehearsal;
  }

  public readonly images = new Images();
  public readonly knowsNetworks = false;

  private constructor(
    public readonly root: string,
    public readonly kept: KeptProject,
    private readonly program: string,
    private readonly project: string,
  ) {}

  public now = () => Date.now() / 1000;
  public sleep = (seconds: number) => sleep(1000 * seconds, undefined, { ref: false });

  public start: Ground["start"] = (person, words, variables, onLine) => {
    const settings = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    const line = ["env", ...settings, process.execPath, this.program, ...words].map(shellWord).join(" ");
    const child = this.kept.startShell(`cd ${shellWord(this.cloneOf(person))}; exec ${line}`, true);
    const pid = child.pid as number;
    let isCancelled = false;
    const suffer: Running["suffer"] = (mishap) => {
      isCancelled = mishap === "a cancelled job";
      if (mishap === "Ctrl-C" || mishap === "kill -9")
        return void attempt(() => process.kill(-pid, mishap === "Ctrl-C" ? "SIGINT" : "SIGKILL"));
      const victims = descendantsOf(pid).filter(
        ({ args }) => isCancelled || basename(`${args[0]}`) === "ssh",
      );
      for (const one of [...(isCancelled ? [pid] : []), ...victims.map((victim) => victim.pid)])
        attempt(() => process.kill(one, "SIGKILL"));
    };
    const ended = outputOf(child, onLine).then(({ code }) => {
      this.images.learn(this.cloneOf(person));
      if (isCancelled) this.clone(person);
      return code;
    });
    return { ended, suffer };
  };

  /** The web server of each container has a line like `ROOT staging web 7 5` among its arguments. */
  public replicas(): Replica[] {
    const all = processes().filter(
      ({ args }) => args[0] === "httpd" && args[7]?.startsWith(`${basename(this.root)} `),
    );
    // It forks for each request.
    const own = all.filter(({ parent }) => !all.some(({ pid }) => pid === parent));
    return own.map(({ pid, args }) => {
      const [, environment, service, release, version] = `${args[7]}`.split(" ") as [
        string,
        Environment,
        Service,
        ...string[],
      ];
      return {
        id: `${pid}`,
        environment,
        service,
        serves: true,
        ...(release && { release: Number(release), version: Number(version) }),
      };
    });
  }

  public visit: Ground["visit"] = (environment, { password }, record = "") =>
    new Promise<Answer>((done) => {
      const options = {
        headers: { host: hostOf(environment) },
        auth: password && `admin:${passwordText(password)}`,
        agent: false,
        signal: AbortSignal.timeout(5000),
      };
      get(new URL(`/cgi-bin/visit?${record}`, this.kept.url), options, (response) => {
        const answer = (body: string) =>
          done({
            status: response.statusCode ?? 0,
            release: parseInt(body, 10),
            isStored: body.endsWith(" stored"),
          });
        text(response).then(answer, () => done({ status: 0 }));
      }).on("error", () => done({ status: 0 }));
    });

  public records(environment: Environment): string[] | undefined {
    const store = this.replicas().find((one) => one.environment === environment && one.service === "store");
    return store && attempt(() => fs.readdirSync(`/proc/${store.id}/root/data`));
  }

  /** A clone is inside the project, where a rehearsal lets it keep its own states. */
  private cloneOf(person: Person): string {
    return join(this.project, `.${person}`);
  }

  /** Gives a person a fresh clone, without any state. */
  private clone(person: Person): void {
    const folder = this.cloneOf(person);
    fs.rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    fs.mkdirSync(folder);
    execFileSync("sh", ["-c", 'cp -P main.ts *.json node_modules "$0"', folder], { cwd: this.project });
  }
}
