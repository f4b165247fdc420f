/** Models of the script `volume-data` and of restic. The data of a volume is a set of records. */
import { SEAL } from "../../../../machines/protocol/backup-format";
import { sha256 } from "../../../../lib/contracts/hash";
import { EPOCH, type World } from "../../../launcher/simulation/world/world";
import type { Child } from "./child";

interface Data {
  readonly records: Set<string>;
  identity: string;
}

interface Folder {
  /** `data`, `incoming`, and the old data. */
  readonly parts: Map<string, Data>;
  readonly marks: Set<string>;
  /** The operation that has the lock, and the one whose steps are accepted. */
  holder?: string;
  turn?: string;
  /** Settles when the action has ended that keeps the folder locked. */
  unlocked?: Promise<unknown>;
}

/** The size of a record of tar. */
const RECORD = 10_240;

/** The name of a volume, from its folder or its resource. */
const nameOf = (path: string): string => path.replace(/^volume-|@.*|.*\//g, "");

export class Volumes {
  private readonly folders = new Map<string, Folder>();
  private readonly backups: {
    readonly id: string;
    readonly archive: string;
    readonly listed: object;
    readonly path: string;
  }[] = [];
  private count = 0;

  /** @param isUsed whether a container has a volume, by its name */
  constructor(
    private readonly world: World,
    private readonly isUsed: (name: string) => boolean,
  ) {}

  public recordsOf(name: string): Set<string> {
    return (this.folderOf(name).parts.get("data") as Data).records;
  }

  public delete(name: string): void {
    this.folders.delete(name);
  }

  /** The program `store/app/mask`, on the part of a volume that its container has mounted. Returns its exit code. */
  public async mask(name: string, part: string, mark: string, isAlive: () => boolean): Promise<number> {
    const { world } = this;
    const records = this.folderOf(name).parts.get(part)?.records ?? new Set();
    records.add(`${mark}.at-${Math.floor(EPOCH + world.time)}`);
    const [own, seconds] = [
      [...records].filter((one) => one.startsWith("record-")),
      world.random.period(0.1, 20),
    ];
    for (const some of [own.slice(0, own.length / 2), own.slice(own.length / 2)]) {
      await world.sleep(seconds);
      if (!isAlive()) return 137;
      for (const record of some) records.add(`${record}.${mark}`).delete(record);
    }
    return mark.endsWith("failing") ? 1 : 0;
  }

  public async script(
    child: Child,
    [verb, path = "", operation = "", ...args]: readonly string[],
  ): Promise<number> {
    const { world } = this;
    const name = nameOf(path);
    const folder = this.folderOf(name);
    const { parts, marks } = folder;
    const die = (message: string) => (child.complain(`${message}\n`), 1);
    if (verb === "lock-session") return this.keepTurn(child, folder, operation);
    const input = verb === "unpack" ? await child.input : "";
    await world.sleep(world.random.period(0.05, 5));
    const pulled = verb === "pull" ? new Set(this.recordsOf(nameOf(`${args[1]}`))) : undefined;
    if (pulled) await world.sleep(world.random.between(30, 120));
    if (/^(?:unpack|pull|leave-out|label|switch|finish)/.test(`${verb}`) && folder.turn !== operation)
      return die(`this command has lost its lock on the volume ${name}; run it again`);
    const data = parts.get("data") as Data;
    switch (verb) {
      case "await-end":
        for (const end = world.time + 3660; this.isUsed(name); await world.sleep(1))
          if (world.time > end) return die("a task has not ended in an hour");
        break;
      case "identity":
        child.print(`${data.identity}\n`);
        break;
      case "list":
        child.print([Math.floor(EPOCH + world.time), ...parts.keys(), ...marks, ""].join("\n"));
        break;
      case "copy": {
        const text = JSON.stringify([...data.records]);
        child.print(text.padEnd(RECORD * Math.ceil(text.length / RECORD)) + SEAL);
        break;
      }
      case "unpack":
        if (!input.endsWith(SEAL)) return die("the archive is cut off");
        parts.set("incoming", {
          records: new Set(JSON.parse(input.slice(0, -SEAL.length)) as string[]),
          identity: "",
        });
        break;
      case "pull":
        parts.set("incoming", { records: pulled as Set<string>, identity: this.newIdentity() });
        break;
      case "leave-out":
        break;
      case "measure": {
        const disk = { id: 1, freeBytes: 2 ** 34 };
        child.print(`${JSON.stringify({ bytes: 4096 * data.records.size, disk, agentDisk: disk })}\n`);
        break;
      }
      case "label":
        Object.assign(parts.get("incoming") ?? {}, { identity: args.join(" ") });
        break;
      case "switch":
      case "switch-all": {
        const [source = "", old = "", mark] = args;
        const next = parts.get(source);
        if (next === undefined) return die(`nothing was unpacked in ${path}`);
        if (this.isUsed(name)) return die(`a task has started on ${name} meanwhile; run this command again`);
        child.print(`${path}/${old}\n`);
        if (verb === "switch-all" && (await (folder.unlocked = child.input)) === "")
          return die("the command has ended or does not answer, so the data is unchanged");
        if (mark) marks.add(mark);
        parts.set(old, data).set("data", next).delete(source);
        // Its report comes later, and may get lost.
        if (verb === "switch-all") await world.sleep(world.random.period(0.05, 5));
        break;
      }
      case "finish":
        marks.clear();
        break;
      case "end-operation":
        if (folder.turn === operation) folder.turn = undefined;
        break;
      default:
        throw new Error(`the model of volume-data lacks the step ${verb}`);
    }
    return 0;
  }

  public async restic(child: Child, args: readonly string[]): Promise<number> {
    const { world, backups } = this;
    const valueOf = (option: string) => (args.includes(option) ? args[args.indexOf(option) + 1] : undefined);
    const input = args[0] === "backup" ? await child.input : "";
    await world.sleep(world.random.period(0.1, 3));
    const found = backups.filter(
      ({ path, id }) => (valueOf("--path") ?? valueOf("--")) === (args.includes("--path") ? path : id),
    );
    if (args[0] === "snapshots") child.print(JSON.stringify(found.map(({ listed }) => listed)));
    if (args[0] === "dump") child.print(`${backups.find(({ id }) => args.includes(id))?.archive}`);
    if (args[0] === "find")
      child.print(
        JSON.stringify(
          found.map(({ id, archive }) => ({ snapshot: id, matches: [{ size: archive.length }] })),
        ),
      );
    if (args[0] !== "backup" || child.hasEnded) return 0;
    const [id, path] = [sha256(`${backups.length}`).slice(0, 8), `/${valueOf("--stdin-filename")}`];
    const time = new Date(1000 * (EPOCH + world.time)).toISOString();
    const listed = {
      short_id: id,
      time,
      hostname: valueOf("--host"),
      paths: [path],
      tags: valueOf("--tag")?.split(","),
    };
    backups.push({ id, path, archive: input, listed });
    child.print(JSON.stringify({ snapshot_id: id, total_bytes_processed: input.length }));
    return 0;
  }

  private async keepTurn(child: Child, folder: Folder, operation: string): Promise<number> {
    for (let tries = 0; folder.holder !== undefined; tries++) {
      if (tries === 6) return (child.print(`{"holder":"${folder.holder.replace(/-.*/, "")}"}\n`), 0);
      await this.world.sleep(0.5);
    }
    folder.holder = folder.turn = operation;
    child.print('{"isHeld":true}\n');
    await child.input;
    await folder.unlocked;
    folder.holder = folder.turn = undefined;
    folder.parts.delete("incoming");
    return 0;
  }

  private newIdentity(): string {
    return `${sha256(`${++this.count}`).slice(0, 16)} empty`;
  }

  private folderOf(name: string): Folder {
    return this.folders.getOrInsertComputed(name, () => {
      const data = { records: new Set<string>(), identity: this.newIdentity() };
      return { parts: new Map([["data", data]]), marks: new Set() };
    });
  }
}
