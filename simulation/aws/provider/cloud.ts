import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

import type { KnownValue } from "./value";

/** An object in the simulated cloud, with all attributes of its resource as in Terraform's state. */
export interface CloudObject {
  /** Its id in the cloud, unique within its type. */
  readonly id: string;
  readonly [attribute: string]: KnownValue;
}

/** An entry in the store's file. */
interface StoredObject {
  readonly type: string;
  readonly object: CloudObject;
}

/** An entry with its text, because each change writes all of them. */
interface WrittenObject extends StoredObject {
  readonly text: string;
}

/**
 * The simulated cloud: all existing objects, kept in a JSON file so that the next command's refresh finds them.
 *
 * Only one process at a time may use a file, because it is read once, at the start.
 */
export class Cloud {
  private readonly stored = new Map<string, WrittenObject>();

  /**
   * @param file the store's file; if it does not exist yet, the cloud is empty
   * @throws when the file holds anything else
   */
  constructor(private readonly file: string) {
    for (const entry of readStore(file)) this.add(entry);
  }

  /** All existing objects, or those of one type, in the order of creation. */
  objects(type?: string): CloudObject[] {
    const all = [...this.stored.values()];
    return all.filter((entry) => type === undefined || entry.type === type).map(({ object }) => object);
  }

  /** Types of the existing objects. */
  types(): string[] {
    return [...new Set([...this.stored.values()].map(({ type }) => type))];
  }

  /** One object, if it exists. */
  get(type: string, id: KnownValue | undefined): CloudObject | undefined {
    return typeof id === "string" ? this.stored.get(keyOf(type, id))?.object : undefined;
  }

  /** Adds an object, or replaces the one with the same id. */
  put(type: string, object: CloudObject): void {
    this.add({ type, object });
    this.save();
  }

  /** Removes an object, as if someone had deleted it behind Terraform's back. */
  remove(type: string, id: string): void {
    this.stored.delete(keyOf(type, id));
    this.save();
  }

  private add(entry: StoredObject): void {
    this.stored.set(keyOf(entry.type, entry.object.id), { ...entry, text: JSON.stringify(entry) });
  }

  private save(): void {
    mkdirSync(dirname(this.file), { recursive: true });
    const next = `${this.file}.${process.pid}.new`;
    const entries = [...this.stored.values()].map(({ text }) => text);
    writeFileSync(next, `[${entries.join(",\n")}]\n`, { mode: 0o600 });
    renameSync(next, this.file);
  }
}

function keyOf(type: string, id: string): string {
  return `${type} ${id}`;
}

function readStore(file: string): StoredObject[] {
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
  try {
    const entries = JSON.parse(text) as StoredObject[];
    if (entries.every((entry) => typeof entry.type === "string" && typeof entry.object.id === "string")) {
      return entries;
    }
  } catch {
    // the error below is clearer than the parser's
  }
  throw new Error(
    `${JSON.stringify(file)} is not a store of the test provider; move it away to start with an empty cloud`,
  );
}
