import * as fs from "node:fs";
import * as path from "node:path";
import { within } from "../../../simulation/lab/within";
import { requireText } from "../require-text";
import type { Application, Edit } from "./application";
import type { Browser } from "./browser";

/** How long an application whose tasks run may take to answer, in seconds. */
const ANSWER_SEC = 150;

/** Time after which an update with a mistake fails, in seconds. The default is 10 minutes. */
const FAILURE_SEC = 120;

/** A copy of an application's project, and the data and release that it must serve. */
export class Site {
  public entries: readonly string[] = [];
  private hasMistake = false;
  private stored = 0;
  private release = 1;

  /** @param folder gets the copy */
  constructor(
    public readonly application: Application,
    public readonly folder: string,
    public readonly browser: Browser,
  ) {}

  /** The property `services` of its `ComposeApplication`. */
  public get options(): Application["options"] {
    const { options, mistake } = this.application;
    if (!this.hasMistake) return options;
    return { ...options, [mistake.service]: { ...options?.[mistake.service], startTimeoutSec: FAILURE_SEC } };
  }

  /** @param builderEnv of `buildImages` */
  public copyProject(builderEnv: NodeJS.ProcessEnv): void {
    fs.mkdirSync(this.folder, { recursive: true });
    this.application.generate?.(this.folder, builderEnv);
    fs.cpSync(path.join(__dirname, "projects", this.application.name), this.folder, { recursive: true });
  }

  /** The names of some services' tasks. */
  public tasks(services = this.application.servers): string[] {
    return services.map((service) => `${this.application.name}-${service}`);
  }

  /** Does what its owner does after the first deploy. */
  public async setUp(): Promise<void> {
    await within(ANSWER_SEC, "the first answer", () => this.browser.get("/"));
    await this.application.setUp?.(this.browser);
    await this.application.conflict?.write(this.browser);
  }

  /** @throws Error unless it serves exactly its entries, its release and the file that it has changed */
  public check(): Promise<void> {
    const { read, release, conflict } = this.application;
    const found = (text: string, words: RegExp) => [...new Set(text.match(words))].sort().join();
    return within(ANSWER_SEC, "its data", async () => {
      await conflict?.check(this.browser);
      requireText(
        "the entries",
        found(await read(this.browser), /entry\d+/g),
        [...this.entries].sort().join(),
      );
      requireText(
        "the release",
        found(await release.read(this.browser), /release-\d+/g),
        `release-${this.release}`,
      );
    });
  }

  /** Stores another entry, with a check before and after. */
  public async use(): Promise<void> {
    await this.check();
    const entry = `entry${++this.stored}`;
    await this.application.store(this.browser, entry);
    this.entries = [...this.entries, entry];
    await this.check();
  }

  /** Writes the next release into the project, and changes the file that the application has changed too. */
  public writeRelease(): void {
    const { release, conflict } = this.application;
    this.edit({ file: release.file, from: `release-${this.release}`, to: `release-${++this.release}` });
    if (conflict) this.edit({ file: conflict.file, from: "as-shipped", to: "as-shipped again" });
  }

  /** Writes the application's mistake into the project, or corrects it. */
  public setMistake(hasMistake: boolean): void {
    const { file, from, to } = this.application.mistake;
    this.edit(hasMistake ? { file, from, to } : { file, from: to, to: from });
    this.hasMistake = hasMistake;
  }

  private edit({ file, from, to }: Edit): void {
    const target = path.join(this.folder, file);
    const text = fs.readFileSync(target, "utf8");
    if (!text.includes(from)) throw new Error(`${target} must contain ${JSON.stringify(from)}`);
    fs.writeFileSync(target, text.replace(from, to));
  }
}
