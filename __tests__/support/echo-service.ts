import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { pipeline } from "node:stream";
import * as grpc from "@grpc/grpc-js";

const text = {
  serialize: (message: string) => Buffer.from(message),
  deserialize: (data: Buffer) => data.toString(),
};

const method = (name: string, requestStream: boolean, responseStream: boolean) => ({
  path: `/test.Echo/${name}`,
  requestStream,
  responseStream,
  requestSerialize: text.serialize,
  requestDeserialize: text.deserialize,
  responseSerialize: text.serialize,
  responseDeserialize: text.deserialize,
});

/** A gRPC service with each kind of call. Its messages are plain text. */
export const ECHO = {
  say: method("Say", false, false),
  split: method("Split", false, true),
  join: method("Join", true, false),
  chat: method("Chat", true, true),
};

/**
 * A real gRPC client of `ECHO`. It has no retry policy, so it only resends a call that no server has processed, as gRPC does by default.
 * A reload needs that: when HAProxy's GOAWAY arrives, the client itself refuses the calls that it has queued but not yet sent.
 */
export class EchoClient {
  private constructor(
    private readonly client: grpc.Client,
    private readonly closeRelay: () => void,
  ) {}

  /**
   * @param connect opens a connection to a router. The library cannot take a socket, so it gets a port on loopback that leads there
   * @param ca the only authority that is trusted, in PEM; without it, the client uses no TLS
   */
  public static async open(host: string, connect: () => Promise<Socket>, ca?: string): Promise<EchoClient> {
    const relay = createServer({ noDelay: true }, (near) =>
      connect().then(
        (far) => pipeline(near, far, near, () => undefined),
        () => near.destroy(),
      ),
    );
    await once(relay.listen(0, "127.0.0.1"), "listening");
    const client = new grpc.Client(
      `127.0.0.1:${(relay.address() as AddressInfo).port}`,
      ca === undefined ? grpc.credentials.createInsecure() : grpc.credentials.createSsl(Buffer.from(ca)),
      {
        "grpc.default_authority": host,
        "grpc.ssl_target_name_override": host,
        "grpc.enable_http_proxy": 0,
      },
    );
    return new EchoClient(client, () => relay.close());
  }

  public say(message: string): Promise<string | undefined> {
    return new Promise((resolve, reject) =>
      this.client.makeUnaryRequest(
        ECHO.say.path,
        text.serialize,
        text.deserialize,
        message,
        (error, answer) => (error ? reject(error) : resolve(answer)),
      ),
    );
  }

  public split(message: string): grpc.ClientReadableStream<string> {
    return this.client.makeServerStreamRequest(ECHO.split.path, text.serialize, text.deserialize, message);
  }

  public join(...messages: string[]): Promise<string | undefined> {
    return new Promise((resolve, reject) => {
      const call = this.client.makeClientStreamRequest(
        ECHO.join.path,
        text.serialize,
        text.deserialize,
        (error, answer) => (error ? reject(error) : resolve(answer)),
      );
      for (const message of messages) call.write(message);
      call.end();
    });
  }

  public chat(): grpc.ClientDuplexStream<string, string> {
    return this.client.makeBidiStreamRequest(ECHO.chat.path, text.serialize, text.deserialize);
  }

  /** Keeps four unary calls going during an event. Returns the different answers, and the message of each failure. */
  public async sayDuring(event: () => Promise<unknown>) {
    const result = { calls: 0, answers: new Set<string | undefined>(), failures: [] as string[] };
    let isOver = false;
    const call = async () => {
      for (; !isOver; result.calls++)
        await this.say("hello").then(
          (answer) => result.answers.add(answer),
          (error: Error) => result.failures.push(error.message),
        );
    };
    await Promise.all([call(), call(), call(), call(), event().finally(() => (isOver = true))]);
    return result;
  }

  public close(): void {
    this.client.close();
    this.closeRelay();
  }
}

/** Sends a message on a stream, and waits for the next one. */
export async function exchange(
  call: grpc.ClientDuplexStream<string, string>,
  message: string,
): Promise<string> {
  call.write(message);
  return (await once(call, "data"))[0] as string;
}

/** The status with which a stream ends. */
export function statusOf(call: grpc.ClientReadableStream<string>): Promise<grpc.StatusObject> {
  return new Promise((resolve) => call.on("error", () => undefined).on("status", resolve));
}
