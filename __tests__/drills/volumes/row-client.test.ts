import { once } from "node:events";
import * as net from "node:net";
import { RowClient } from "./row-client";

function message(type: string, body: string): Buffer {
  const header = Buffer.from(`${type}\0\0\0\0`);
  header.writeInt32BE(body.length + 4, 1);
  return Buffer.concat([header, Buffer.from(body)]);
}

describe("the client that inserts numbered rows", () => {
  let rows: string[];
  let refused: string | undefined;
  let client: RowClient;

  /** Answers as PostgreSQL does. */
  const server = net.createServer((socket) => {
    socket.on("error", () => undefined);
    socket.on("data", (request) => {
      const [, number] = /VALUES \((\d+)\)/.exec(request.toString()) ?? [];
      if (number !== undefined && number === refused) socket.write(message("E", "SERROR\0Mno space\0\0"));
      else if (number !== undefined) rows.push(number);
      if (request.includes("SELECT"))
        for (const row of rows) socket.write(message("D", `\0\x01\0\0\0\x01${row}`));
      socket.write(message("Z", "I"));
    });
  });

  beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
  afterAll(() => void server.close());
  beforeEach(() => {
    [rows, refused] = [[], undefined];
    const { port } = server.address() as net.AddressInfo;
    client = new RowClient(async () => net.connect(port, "127.0.0.1"));
    client.start();
  });
  afterEach(() => client.stop());

  it("reports an acknowledged row that is gone", async () => {
    await client.check();
    rows.shift();

    await expect(client.check()).rejects.toThrow("but 1 are missing, from 1 to 1");
  });

  it("continues after a row that was refused, and does not expect that one", async () => {
    refused = "1";

    await expect(client.check()).resolves.toBeGreaterThan(0);
    expect(rows[0]).toBe("2");
  });
});
