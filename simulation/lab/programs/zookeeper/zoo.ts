import { EventEmitter } from "node:events";
import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import * as zookeeper from "node-zookeeper-client";
import type { ZkUrl } from "./zk-url";

/** Mesos' own `--zk_session_timeout`, in seconds. */
export const SESSION_SEC = 10;

/** Pause before a request is repeated, in milliseconds. */
const RETRY_MS = 200;

/** Permissions of a node that is created without a password: everyone may do everything. */
const OPEN: zookeeper.ACL[] = [
  new zookeeper.ACL(zookeeper.Permission.ALL, new zookeeper.Id("world", "anyone")),
];

/** Permissions of a node that is created with a password: everyone may read it, only its creator may do anything else. */
const READ_ALL: zookeeper.ACL[] = [
  new zookeeper.ACL(zookeeper.Permission.READ, new zookeeper.Id("world", "anyone")),
  new zookeeper.ACL(zookeeper.Permission.ALL, new zookeeper.Id("auth", "")),
];

interface ZooEvents {
  /** A session has started, the first or a later one. */
  session: [];
  /** The session has expired, or ZooKeeper could not be reached for as long as a session lasts. */
  lost: [];
}

/**
 * A session with ZooKeeper that behaves like that of a Mesos program: it counts as lost once ZooKeeper has been out of reach for
 * the session's timeout.
 */
export class Zoo extends EventEmitter<ZooEvents> {
  private readonly client: zookeeper.Client;
  private readonly acl: zookeeper.ACL[];
  private readonly pulse: NodeJS.Timeout;
  private timer?: NodeJS.Timeout;
  private hasResponded = true;
  private closed = false;

  constructor(
    private readonly url: ZkUrl,
    private readonly sessionSec = SESSION_SEC,
  ) {
    super();
    const sessionTimeout = sessionSec * 1000;
    this.acl = url.auth === undefined ? OPEN : READ_ALL;
    this.client = zookeeper.createClient(url.servers, { sessionTimeout, spinDelay: 500 });
    if (url.auth !== undefined) this.client.addAuthInfo("digest", Buffer.from(url.auth));
    this.client.on("connected", () => {
      clearTimeout(this.timer);
      this.emit("session");
    });
    this.client.on("disconnected", () => this.cutOff());
    this.client.on("expired", () => this.lose());
    this.client.connect();
    this.pulse = setInterval(() => this.checkPulse(), sessionTimeout / 3);
  }

  /** Path of the group of masters. */
  public get path(): string {
    return this.url.path;
  }

  /** Wraps a handler of errors. Those of a lost session do not count, because the next session starts over. */
  public unlessLost(fail: (error: Error) => void): (error: Error) => void {
    return (error) => {
      if (!this.closed) fail(error);
    };
  }

  /** Creates the group's own node and the path below it, where they are missing. */
  public async makePath(below = ""): Promise<void> {
    const parts = `${this.path}${below}`.split("/").slice(1);
    for (let depth = 1; depth <= parts.length; depth++) {
      const path = `/${parts.slice(0, depth).join("/")}`;
      const exists = promisify<string, unknown>(this.client.exists.bind(this.client));
      if (!(await this.repeating(() => exists(path))))
        await this.create(path, Buffer.alloc(0), zookeeper.CreateMode.PERSISTENT);
    }
  }

  /** Joins the group with a node that exists as long as this session. Returns the node's name. */
  public async join(prefix: string, data: string): Promise<string> {
    const mode = zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL;
    const path = await this.create(`${this.path}/${prefix}`, Buffer.from(data), mode);
    return path.slice(this.path.length + 1);
  }

  /** Calls back with the names below a path, now and whenever they change, as long as the session lives. */
  public watch(below: string, changed: (names: readonly string[]) => void): void {
    const path = `${this.path}${below}`;
    const again = () => this.watch(below, changed);
    this.client.getChildren(path, again, (error, names) => {
      if (this.closed) return;
      // if the request fails, it is repeated in the next session
      if (error) this.once("session", again);
      else changed(names);
    });
  }

  /** The names below a path now. */
  public names(below: string): Promise<readonly string[]> {
    const getChildren = promisify<string, string[]>((path, done) => this.client.getChildren(path, done));
    return this.repeating(() => getChildren(`${this.path}${below}`));
  }

  /** The content of a node. */
  public async read(name: string): Promise<string> {
    const getData = promisify<string, Buffer>((path, done) => this.client.getData(path, done));
    return String(await this.repeating(() => getData(`${this.path}/${name}`)));
  }

  /** Replaces the content of a node. */
  public async write(name: string, data: string): Promise<void> {
    const setData = promisify<string, unknown>((path, done) =>
      this.client.setData(path, Buffer.from(data), done),
    );
    await this.repeating(() => setData(`${this.path}/${name}`));
  }

  /** Ends the session, which deletes the nodes created by `join`. */
  public close(): void {
    this.closed = true;
    clearTimeout(this.timer);
    clearInterval(this.pulse);
    this.client.close();
  }

  /** If the connection breaks but the session goes on, this asks again, as Mesos does. */
  private async repeating<Result>(request: () => Promise<Result>): Promise<Result> {
    for (;;) {
      try {
        return await request();
      } catch (error) {
        if (this.closed || codeOf(error as Error) !== zookeeper.Exception.CONNECTION_LOSS) throw error;
      }
      await sleep(RETRY_MS);
    }
  }

  /** Closes the connection to a server that no longer answers, because the client would wait for it forever. */
  private checkPulse(): void {
    if (!this.hasResponded) {
      const { connectionManager } = this.client as unknown as { connectionManager: { socket?: Socket } };
      connectionManager.socket?.destroy();
    }
    this.hasResponded = false;
    this.client.exists("/", () => (this.hasResponded = true));
  }

  private create(path: string, data: Buffer, mode: number): Promise<string> {
    const create = promisify<string>((done) => this.client.create(path, data, this.acl, mode, done));
    // A second request for a sequential node might create two.
    const created = mode === zookeeper.CreateMode.PERSISTENT ? this.repeating(create) : create();
    return created.catch((error: Error) => {
      if (isThere(error)) return path;
      throw new Error(explain(path, error));
    });
  }

  private cutOff(): void {
    clearTimeout(this.timer);
    if (!this.closed) this.timer = setTimeout(() => this.lose(), this.sessionSec * 1000);
  }

  private lose(): void {
    if (this.closed) return;
    this.close();
    this.emit("lost");
  }
}

function isThere(error: Error | zookeeper.Exception): boolean {
  return codeOf(error) === zookeeper.Exception.NODE_EXISTS;
}

function codeOf(error: Error | zookeeper.Exception): number | undefined {
  return error instanceof zookeeper.Exception ? error.getCode() : undefined;
}

function explain(path: string, error: Error | zookeeper.Exception): string {
  const why = codeOf(error) === zookeeper.Exception.NO_AUTH ? "not authenticated" : String(error);
  return `Failed to create '${path}' in ZooKeeper: ${why}`;
}
