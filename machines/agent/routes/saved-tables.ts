import type { TrafficRule } from "../../../lib/contracts/traffic-rules";
import { REPLICAS, ROUTES, rowsOfLines, TRAFFIC_RULES } from "../../runtime/feed/route-tables";
import { type Rows, Tables } from "../../runtime/feed/table";
import { parseJson } from "../../runtime/model/definition";
import { decrypt, encrypt } from "../../runtime/router/encryption";
import { textOfRows } from "../../runtime/router/routes";
import type { Router } from "./router";

/** How often the router notes that it still runs. */
const STAMP_SEC = 60;
/** Enough for a reboot. After a longer absence, a route may have gained a password, and another task may have a replica's address. */
const ABSENT_SEC = 900;

/** Keeps the last routes and replicas on disk, so that the router can start after a reboot while no master answers. */
export class SavedTables {
  private readonly folder: string;
  private readonly written = new Map<string, string>();
  private isStamping = false;

  constructor(private readonly router: Router) {
    this.folder = `${router.paths.lasting}/tables`;
  }

  /** Undefined if they are missing, damaged or too old. */
  public read(): Tables | undefined {
    const { files, clock, secret } = this.router;
    const stamp = Number(files.read(`${this.folder}/time`)) || 0;
    if (Math.abs(clock.now() - stamp) > ABSENT_SEC) return undefined;
    let tables = new Tables();
    for (const table of [ROUTES, REPLICAS]) {
      const text = decrypt(secret, Buffer.from(files.read(`${this.folder}/${table}`) ?? "", "base64"));
      if (text === undefined) return undefined;
      tables = tables.with(table, rowsOfLines(text));
    }
    return tables;
  }

  /** @param routes their lines, which may have private keys */
  public save(routes: string, replicas: Rows<string>): void {
    this.write(ROUTES, routes, true);
    this.write(REPLICAS, textOfRows(replicas), true);
    if (!this.isStamping) this.stamp();
  }

  /** The last blocks and maintenance, however old. To keep them for too long does less harm than to end them by mistake. */
  public readRules(): TrafficRule[] {
    return parseJson<TrafficRule[]>(this.router.files.read(`${this.folder}/${TRAFFIC_RULES}`)) ?? [];
  }

  public saveRules(rules: readonly TrafficRule[]): void {
    this.write(TRAFFIC_RULES, JSON.stringify(rules), false);
  }

  private stamp(): void {
    const { clock } = this.router;
    this.isStamping = true;
    this.write("time", `${Math.floor(clock.now())}\n`, false);
    clock.after(STAMP_SEC, () => this.stamp());
  }

  /** A full or broken disk must not stop the router. */
  private write(name: string, text: string, isEncrypted: boolean): void {
    const { files, secret } = this.router;
    const file = `${this.folder}/${name}`;
    if (this.written.get(name) === text) return;
    this.written.delete(name);
    try {
      files.makeFolder(this.folder, 0o700);
      files.write(file, isEncrypted ? encrypt(secret, text).toString("base64") : text);
      this.written.set(name, text);
    } catch {
      this.discard(file);
    }
  }

  /** Old tables are worse than none. */
  private discard(file: string): void {
    try {
      this.router.files.remove(file);
    } catch (error) {
      this.router.log(`cannot save the routes for the next boot: ${(error as Error).message}`);
    }
  }
}
