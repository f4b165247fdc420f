/** The end of a copy that runs in the command, on Linux or macOS. */
import { pipeline, Readable, type Writable } from "node:stream";
import { createGunzip } from "node:zlib";
import { loaderCommand } from "../../../protocol/program-loader";
import { BrokenInput, IDLE_MS, Input } from "../../uploads/system/input";
import type { Done, Entry, Flags, Pieces, Ready, Request, Source, Warn } from "../messages";
import { bytesOf, moved, quoted, resolved } from "../paths";
import { DAMAGED, readTar, writeTar } from "../tar";
import { MixGuard } from "./database-parts";
import { readSource } from "./read-source";
import { Staging } from "./staging";
import { LocalTree, type Site } from "./tree";
import { paced, Wire, written } from "./wire";

/** A command that runs on an agent. */
export interface Connection {
  readonly input: Writable;
  readonly output: AsyncIterable<Buffer>;
  /** Rejects with the command's error output, if it fails. */
  readonly ended: Promise<void>;
  kill(): void;
}

/** A path in a container or a volume. */
export interface Remote extends Pick<Request, "place" | "path"> {
  readonly host: string;
}

/** The things that a copy needs from the command. */
export interface Context {
  /** The text of this program. */
  readonly program: Buffer;
  readonly flags: Flags;
  readonly warn: Warn;
  connect(host: string, command: string): Connection;
  /** Called with each piece, for the progress. */
  see(piece: Entry | Buffer, source: Source): void;
  /** Called before the first file of the target changes. */
  committing(): void;
  /** Called with the path at which an agent keeps a replaced folder. */
  keeping?(host: string, path: string): void;
}

/** Time in which an agent can clean up or report its error, in milliseconds. */
const PARTING_MS = 5_000;

/** @param to a path, or the stream for a tar archive */
export async function copyFromAgent(remote: Remote, to: string | Writable, context: Context): Promise<void> {
  const session = new Session(remote, context);
  let staging: Staging | undefined;
  try {
    const source = await session.wire.receive<Source>();
    const pieces = paced(session.wire.pieces(), (piece) => context.see(piece, source));
    if (typeof to === "string") {
      const site = localSite();
      staging = new Staging(site, bytesOf(to), source, context.flags);
      const mixes = context.flags.force ? undefined : new MixGuard(site);
      await staging.write(pieces, (_, path) => mixes?.allow(path));
      mixes?.confirm();
      context.committing();
      staging.commit();
    } else {
      for await (const chunk of writeTar(pieces, source.name)) await written(to, chunk);
    }
  } catch (error) {
    throw error instanceof BrokenInput ? await session.explain(error) : error;
  } finally {
    session.connection.kill();
    staging?.discard();
  }
}

/**
 * Copies to several places at once. None changes before all have the whole copy.
 *
 * @param from a path, or a tar archive, which may be compressed with gzip
 */
export async function copyToAgents(
  from: string | AsyncIterable<Buffer>,
  remotes: readonly Remote[],
  context: Context,
): Promise<void> {
  const { source, pieces } = localSource(from, context);
  const opened: Session[] = [];
  const targets = new Map<string, Session>();
  const each = (phase: (wire: Wire, host: string) => Promise<unknown>) =>
    Promise.all([...targets.values()].map((one) => one.run((wire) => phase(wire, one.host))));
  const heartbeat = setInterval(() => each((wire) => wire.send(null)).catch(() => undefined), IDLE_MS / 8);
  try {
    for (const remote of remotes) {
      const session = new Session(remote, context, source);
      opened.push(session);
      const key = `${remote.host} ${(await session.run((wire) => wire.receive<Ready>())).identity}`;
      if (targets.has(key)) await session.close();
      else targets.set(key, session);
    }
    const sendAll = async () => {
      for await (const piece of paced(pieces, (one) => context.see(one, source)))
        await each((wire) => wire.queue(piece));
      await each((wire) => wire.send("end"));
    };
    // Listening meanwhile notices a refusal while the input is silent.
    await Promise.all([sendAll(), each((wire) => wire.receive<"staged">())]);
    context.committing();
    await each(async (wire, host) => {
      await wire.send("commit");
      const { kept } = await wire.receive<Done>();
      if (kept !== undefined) context.keeping?.(host, kept);
    });
  } finally {
    clearInterval(heartbeat);
    await Promise.all(opened.map((session) => session.close()));
  }
}

class Session {
  public readonly host: string;
  public readonly connection: Connection;
  public readonly wire: Wire;
  private readonly input: Input;

  constructor({ host, place, path }: Remote, { program, flags, warn, connect }: Context, source?: Source) {
    this.host = host;
    this.connection = connect(host, loaderCommand(program.length, "cp serve"));
    this.input = new Input(this.connection.output, "the connection to the agent broke off");
    this.wire = new Wire(this.input, this.connection.input, warn);
    this.connection.input.write(program);
    // A failure shows when the response is read.
    this.wire.send({ ...flags, place, path, source } satisfies Request).catch(() => undefined);
  }

  public run<Result>(phase: (wire: Wire) => Promise<Result>): Promise<Result> {
    return phase(this.wire).catch(async (error: unknown) => Promise.reject(await this.explain(error)));
  }

  /** The error of the agent or of ssh says more than that of a pipe. */
  public async explain(error: unknown): Promise<unknown> {
    return (await this.close()) ?? error;
  }

  /** Ends the input, waits until the agent has cleaned up, and returns its error. */
  public async close(): Promise<unknown> {
    const timer = setTimeout(() => this.connection.kill(), PARTING_MS);
    this.connection.input.end();
    this.input.drain().catch(() => undefined);
    return this.connection.ended.catch((error: unknown) => error).finally(() => clearTimeout(timer));
  }
}

function localSite(): Site {
  const [tree, here] = [new LocalTree(), bytesOf(process.cwd()).slice(1)];
  return {
    tree,
    resolve: (typed, followsLast) =>
      resolved(typed.startsWith("/") ? typed : `/${here}/${typed}`, (path) => tree.link(path), followsLast),
    shown: (path) => quoted(moved(path, here) || `/${path}`),
  };
}

function localSource(
  from: string | AsyncIterable<Buffer>,
  { flags, warn }: Context,
): { source: Source; pieces: Pieces } {
  if (typeof from === "string") return readSource(localSite(), bytesOf(from), flags, warn);
  return { source: { kind: "archive", name: "" }, pieces: readTar(new Input(unzipped(from), DAMAGED), warn) };
}

/** A tar archive begins with a name, and gzip with the control character 0x1f. */
async function* unzipped(stream: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const chunks = stream[Symbol.asyncIterator]();
  const first = await chunks.next();
  if (first.done) return;
  const all = (async function* () {
    yield first.value;
    yield* { [Symbol.asyncIterator]: () => chunks };
  })();
  yield* first.value[0] === 0x1f
    ? pipeline(Readable.from(all, { objectMode: false }), createGunzip(), () => undefined)
    : all;
}
