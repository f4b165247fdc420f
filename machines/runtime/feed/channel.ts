/**
 * An encrypted and authenticated conversation over a connection. Each side first sends a greeting with a random number, and the keys come
 * from both greetings and the topic's secret. So a message that is forged, repeated, out of order or from another connection ends it.
 */
import { createCipheriv, createDecipheriv, createHmac, randomBytes } from "node:crypto";
import { parseJson } from "../model/definition";
import type { Connection, ConnectionListener } from "../system/ports";
import { FORMAT, type Topic } from "./messages";

const CIPHER = "aes-256-gcm";
const [NONCE_BYTES, IV_BYTES, TAG_BYTES] = [16, 12, 16];

interface Greeting {
  readonly format: number;
  readonly topic: Topic;
  readonly nonce: string;
}

export interface ChannelListener {
  /** Both sides have greeted, so `send` may be called. Only a message proves that the other side knows the secret. */
  opened(topic: Topic): void;
  message(bytes: Buffer): void;
  /** Called once, unless `close` has ended it. */
  closed(): void;
}

export class Channel implements ConnectionListener {
  private readonly connection: Connection;
  private greeting?: Buffer;
  private keys?: { readonly own: Buffer; readonly other: Buffer };
  private sent = 0;
  private received = 0;
  private isClosed = false;

  constructor(
    connect: (to: ConnectionListener) => Connection,
    private readonly secretOf: (topic: Topic) => string | undefined,
    private readonly to: ChannelListener,
  ) {
    this.connection = connect(this);
  }

  /** The side that has connected calls this. The other answers by itself. */
  public greet(topic: Topic): Buffer {
    const greeting: Greeting = { format: FORMAT, topic, nonce: randomBytes(NONCE_BYTES).toString("hex") };
    this.greeting = Buffer.from(JSON.stringify(greeting));
    this.connection.send(this.greeting);
    return this.greeting;
  }

  public send(bytes: Buffer): void {
    if (this.keys === undefined || this.isClosed) return;
    const cipher = createCipheriv(CIPHER, this.keys.own, ivOf(this.sent++));
    this.connection.send(Buffer.concat([cipher.update(bytes), cipher.final(), cipher.getAuthTag()]));
  }

  public close(): void {
    this.isClosed = true;
    this.connection.close();
  }

  public frame(frame: Buffer): void {
    if (this.isClosed) return;
    if (this.keys === undefined) return this.open(frame);
    const bytes = decrypt(this.keys.other, ivOf(this.received++), frame);
    if (bytes === undefined) this.closed();
    else this.to.message(bytes);
  }

  public closed(): void {
    if (this.isClosed) return;
    this.close();
    this.to.closed();
  }

  private open(other: Buffer): void {
    const { format, topic } = parseJson<Greeting>(other.toString()) ?? {};
    const secret = format === FORMAT && topic !== undefined ? this.secretOf(topic) : undefined;
    if (!secret || topic === undefined) return this.closed();
    const isCaller = this.greeting !== undefined;
    const both = Buffer.concat(this.greeting ? [this.greeting, other] : [other, this.greet(topic)]);
    const keyOf = (ofCaller: boolean): Buffer =>
      createHmac("sha256", secret)
        .update(ofCaller ? "feed: caller" : "feed: launcher")
        .update(both)
        .digest();
    this.keys = { own: keyOf(isCaller), other: keyOf(!isCaller) };
    this.to.opened(topic);
  }
}

function ivOf(count: number): Buffer {
  const iv = Buffer.alloc(IV_BYTES);
  iv.writeUIntBE(count, 0, 6);
  return iv;
}

function decrypt(key: Buffer, iv: Buffer, frame: Buffer): Buffer | undefined {
  try {
    const decipher = createDecipheriv(CIPHER, key, iv, { authTagLength: TAG_BYTES });
    decipher.setAuthTag(frame.subarray(-TAG_BYTES));
    return Buffer.concat([decipher.update(frame.subarray(0, -TAG_BYTES)), decipher.final()]);
  } catch {
    return undefined;
  }
}
