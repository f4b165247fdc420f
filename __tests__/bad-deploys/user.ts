import { rmSync } from "node:fs";
import { join } from "node:path";
import { within } from "../../simulation/lab/within";
import type { CommandRun } from "../../simulation/project/command-run";
import { EARLY_MISTAKES, FIRST, type Mistake, PASSWORD, type Sources, writeSources } from "./sources";
import type { Terminal } from "./terminal";
import { type Site, Visitor } from "./visitor";

/** The edits that are no mistakes, each for a number that has not been used yet. */
export const EDITS = {
  code: (number) => ({ version: number }),
  setting: (number) => ({ setting: number }),
  comment: (number) => ({ comment: number }),
  "name of web": (number) => ({ web: `web${number}` }),
  "name of the store": (number) => ({ store: `store${number}` }),
  "name of the volume": (number) => ({ volume: `data${number}` }),
} satisfies Record<string, (number: number) => Partial<Sources>>;

export type Edit = keyof typeof EDITS;

/** Commands on the server that break it. */
export const DAMAGES = {
  "a lost service": "/opt/cdktf-mesos/launcher/bin/stop-service shop-worker",
  "an empty launcher": "truncate --size=0 /opt/cdktf-mesos/launcher/launcher.js",
  "a dead launcher": "systemctl stop mesos-launcher",
  "a blank server": "/opt/cdktf-mesos/bin/remove-node",
};

/** Time in seconds for which a name or a route may still point to the replica that was replaced. */
const SWITCH_SEC = 30;

const ROLES = ["web", "worker"] as const;

interface Circumstances extends Pick<Sources, "hasDefaultTimeout"> {
  /** Number of the line of output at which Ctrl-C is pressed. */
  readonly interruptAt?: number;
}

/** Edits and deploys the shop, does what the output advises, and checks the site after each command. */
export class User {
  private readonly visitor: Visitor;
  private sources = FIRST;
  /** The sources of the last deploy that has succeeded. */
  private deployed = FIRST;
  /** The versions of such deploys, since the image got its name. */
  private readonly goodVersions = new Set([FIRST.version]);
  private edits = 1;
  /** The output of the last deploy that has failed. */
  private failure = "";

  constructor(private readonly terminal: Terminal) {
    this.visitor = new Visitor(terminal.kept.url);
  }

  public edit(...edits: Edit[]): void {
    for (const edit of edits) this.write(EDITS[edit](++this.edits));
  }

  /** Deploys sources without a mistake. Only Ctrl-C, or an edit that would leave data behind, may stop that. */
  public async deploy(interruptAt?: number): Promise<void> {
    const before = await this.requireSite();
    const isSame =
      JSON.stringify({ ...this.sources, comment: 0 }) === JSON.stringify({ ...this.deployed, comment: 0 });
    const after = await this.requireDeclared(await this.finish("deploy", interruptAt));
    if (isSame) expect(after).toEqual(before);
  }

  /** Deploys the edits so far with a mistake, and returns the output. The deploy must fail. */
  public async deployWith(
    mistake: Mistake,
    { interruptAt, hasDefaultTimeout }: Circumstances = {},
  ): Promise<string> {
    if (mistake.startsWith("a bug")) this.edit("code");
    this.write({ mistake, hasDefaultTimeout });
    const { code, output } = await this.finish("deploy", interruptAt);
    this.failure = output;
    expect({ code }).toEqual({ code: 1 });
    return output;
  }

  /** The same, and the site must go on as it was. */
  public async fail(mistake: Mistake, circumstances?: Circumstances): Promise<string> {
    const before = await this.requireSite();
    const output = await this.deployWith(mistake, circumstances);
    const isEarly = EARLY_MISTAKES.some((one) => one === mistake);
    await this.requireSite((site) => {
      for (const role of ROLES)
        expect([role, site[role]]).toEqual([
          role,
          { ...before[role], ...(!isEarly && { run: site[role].run }) },
        ]);
    });
    return output;
  }

  /** Removes the mistake, or all edits since the last good deploy, and runs the commands that the failure has advised. */
  public async recover(how: "correct" | "revert"): Promise<void> {
    if (how === "revert") this.sources = this.deployed;
    else if (this.sources.mistake?.startsWith("a bug")) this.edit("code");
    this.write({ mistake: undefined, hasDefaultTimeout: undefined });
    await this.requireDeclared(await this.follow(this.failure));
  }

  /** Whether the cluster must have a version before the one that runs. */
  public async canRollBack(): Promise<boolean> {
    const site = await this.requireSite();
    return this.goodVersions.size > 1 && ROLES.every((role) => site[role].version === this.deployed.version);
  }

  /** Both services must then run an earlier version that was good. */
  public async rollBack(): Promise<void> {
    const earlier = [...this.goodVersions].filter((version) => version < this.deployed.version);
    await this.succeed("rollback worker");
    await this.requireSite(({ web, worker }) => {
      expect(earlier).toContain(worker.version);
      expect(web.version).toBe(worker.version);
    });
  }

  /** A deploy must name the stopped service, with the command that starts it. */
  public async stop(role: "web" | "worker" | "store"): Promise<void> {
    const name = role === "worker" ? role : this.sources[role];
    await this.succeed(`stop ${name}`);
    const output = await this.succeed("deploy");
    const [, start] = new RegExp(`^shop-${name} is stopped; .*npx cdktf-mesos (.*)`, "m").exec(output) ?? [];
    if (start === undefined) throw new Error(`the deploy does not say that ${name} is stopped`);
    await this.succeed(start);
    await this.requireSite();
  }

  /** A deploy must fail, and its advice must repair the server. */
  public async damage(damage: keyof typeof DAMAGES): Promise<void> {
    await this.succeed(`ssh master-1 -- sudo ${DAMAGES[damage]}`);
    const { code, output } = await this.run("deploy");
    expect({ code }).toEqual({ code: 1 });
    const repair = await this.follow(output);
    expect({ code: repair.code }).toEqual({ code: 0 });
    // The repair of one service reports nothing about the others.
    await this.requireDeclared(damage === "a lost service" ? await this.run("deploy") : repair);
  }

  /** Downloads the store's files into the folder that it mounts, and deletes that copy again. */
  public async borrowFiles(): Promise<void> {
    const site = join(this.terminal.project, "shop/site");
    await this.requireSite();
    await this.succeed(`cp ${this.sources.store}:/site/media ${site}/`);
    await this.requireDeclared(await this.run("deploy"));
    rmSync(join(site, "media"), { recursive: true });
    await this.requireDeclared(await this.run("deploy"));
  }

  /** Returns to a healthy site after a test has failed, so that the next one can run. */
  public async reset(): Promise<void> {
    this.sources = this.deployed;
    this.write({});
    const run = await this.finish("deploy --repair");
    this.visitor.forget();
    await this.requireDeclared(run);
  }

  private write(changes: Partial<Sources>): void {
    this.sources = { ...this.sources, ...changes };
    writeSources(this.terminal.project, this.sources);
  }

  private run(words: string, interruptAt?: number): Promise<CommandRun> {
    return this.visitor.writingDuring(this.terminal.run(words, interruptAt));
  }

  private async succeed(words: string): Promise<string> {
    const { code, output } = await this.run(words);
    expect({ words, code }).toEqual({ words, code: 0 });
    return output;
  }

  /** Runs a deploy, and goes on as advised after Ctrl-C, or after a refusal to leave data behind. */
  private async finish(words: string, interruptAt?: number): Promise<CommandRun> {
    let run = await this.run(words, interruptAt);
    if (interruptAt !== undefined && ![0, 1].includes(run.code))
      // Before Terraform begins and after it has ended, there is nothing to explain.
      run = await this.run(/To continue, run npx cdktf-mesos (.*) again/.exec(run.output)?.[1] ?? words);
    const folders = [...run.output.matchAll(/dataFolders: (\{.*\})/g)];
    if (run.code !== 1 || folders.length === 0) return run;
    for (const [, json = ""] of folders)
      this.write({ dataFolders: { ...this.sources.dataFolders, ...(JSON.parse(json) as object) } });
    return this.run(words);
  }

  /** Runs the commands below `Next:`, and returns the result of the last. */
  private async follow(output: string): Promise<CommandRun> {
    const commands: string[] = output.split(/^Next:$/m)[1]?.match(/(?<=^ +npx cdktf-mesos ).*/gm) ?? [];
    const last = commands.pop();
    if (last === undefined) throw new Error("the failure advises no command");
    // status exits with 1 while a replica is unhealthy
    for (const words of commands)
      expect(words === "status" ? [0, 1] : [0]).toContain((await this.run(words)).code);
    return this.finish(last);
  }

  /** Exit code 0 means that the declared version answers, unless the deploy names a rollback. */
  private async requireDeclared({ code, output }: CommandRun): Promise<Site> {
    expect({ code }).toEqual({ code: 0 });
    const { version, setting, web } = this.sources;
    const isNewCode = version !== this.deployed.version;
    if (web !== this.deployed.web) this.goodVersions.clear();
    this.goodVersions.add(version);
    this.deployed = this.sources;
    return this.requireSite((site) => {
      for (const role of ROLES) {
        const isRolledBack =
          !isNewCode && output.includes(`shop-${role === "web" ? web : role} is rolled back`);
        expect([role, site[role]]).toMatchObject([role, isRolledBack ? { setting } : { version, setting }]);
        if (isRolledBack) expect(site[role].version).toBeLessThan(version);
      }
    });
  }

  /** All three services answer, with their password and with every acknowledged write. */
  private requireSite(check?: (site: Site) => void): Promise<Site> {
    return within(SWITCH_SEC, "the site", async () => {
      const site = await this.visitor.look();
      await this.visitor.write();
      expect({ lost: await this.visitor.lost() }).toEqual({ lost: [] });
      expect(site).toMatchObject({ web: { password: PASSWORD }, worker: { password: PASSWORD } });
      check?.(site);
      return site;
    });
  }
}
