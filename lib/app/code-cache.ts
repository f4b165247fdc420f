import { createHash, type Hash, randomUUID } from "node:crypto";
import {
  accessSync,
  constants,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { cachedDataVersionTag, deserialize, serialize } from "node:v8";
import { Script } from "node:vm";

/** The compiled form of one source file. */
interface Entry {
  /** Hash of the source and the compiler. The entry is used for no others. */
  readonly hash: string;
  readonly code: string;
  bytecode?: Buffer;
}

/**
 * Keeps JavaScript and V8's bytecode for the next process, in one file. The file is in `node_modules`, so anyone who can change it
 * can change the packages too. If it cannot be read or written, that only costs time.
 */
export class CodeCache {
  private readonly file: string;
  private readonly compiler: Hash;
  private readonly entries: Map<string, Entry>;
  /** Scripts whose bytecode is not in the file. */
  private readonly unsaved = new Map<Entry, Script>();

  /**
   * @param packages the folder `node_modules`
   * @param folder the name of the cache in it
   * @param compiler a text that changes whenever the same source would give other code
   */
  constructor(
    private readonly packages: string,
    folder: string,
    compiler: string,
  ) {
    // V8's flags are part of the tag.
    this.file = join(packages, ".cache", folder, `${process.version}-${cachedDataVersionTag()}`);
    this.compiler = createHash("sha256").update(compiler);
    this.entries = readEntries(this.file);
  }

  /**
   * Compiles a source file, unless the cache has it.
   *
   * @param name a name for the file that is the same in each copy of the project
   * @param toCode converts the source to JavaScript
   */
  public script(name: string, filename: string, source: Buffer, toCode: () => string): Script {
    const hash = this.compiler.copy().update(source).digest("hex");
    const known = this.entries.get(name);
    const entry: Entry = known?.hash === hash ? known : { hash, code: toCode() };
    const script = new Script(entry.code, { filename, cachedData: entry.bytecode });
    this.entries.set(name, entry);
    if (script.cachedDataRejected !== false) this.unsaved.set(entry, script);
    return script;
  }

  /** Writes the file, if anything is new. Call this last, because V8 compiles a function only when it first runs. */
  public save(): void {
    try {
      if (this.unsaved.size === 0 || !canCacheIn(this.packages)) return;
      for (const [entry, script] of this.unsaved) entry.bytecode = script.createCachedData();
      replaceFile(this.file, serialize(this.entries));
    } catch {
      // The folder is read-only, or the disk is full.
    }
  }
}

/** Whether this process may save a cache in a folder `node_modules`. */
export function canCacheIn(packages: string): boolean {
  try {
    accessSync(packages, constants.W_OK);
    // After a run with sudo, root's files would keep the owner from installing packages.
    return statSync(packages).uid === (process.getuid?.() ?? 0);
  } catch {
    return false;
  }
}

function readEntries(file: string): Map<string, Entry> {
  try {
    return deserialize(readFileSync(file)) as Map<string, Entry>;
  } catch {
    return new Map();
  }
}

/** Another process sees the old content or the new one, never a part. */
export function replaceFile(file: string, content: Buffer | string): void {
  mkdirSync(dirname(file), { recursive: true });
  const draft = `${file}-${randomUUID()}`;
  try {
    writeFileSync(draft, content, { mode: 0o644 });
    renameSync(draft, file);
  } finally {
    rmSync(draft, { force: true });
  }
}
