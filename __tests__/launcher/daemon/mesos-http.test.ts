import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { callMesos } from "../../../machines/runtime/system/mesos-http";
import { TestHost } from "../support/test-host";

describe("an answer of Mesos", () => {
  const likely = Buffer.from("abcdef");
  // The parser of HTTP passes on each part by itself.
  const server = createServer(({ url = "" }, response) => {
    for (const part of url.split("/")) response.write(part);
    response.end();
  });
  beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
  afterAll(() => once(server.close(), "close"));

  it.each(["/abc/def", "/abc", "/abc/def/g", "/abc/xef", "/xbc/def", "/x/abc/def", "/"])(
    "is whole, and the likely buffer only if it is equal: %s",
    async (path) => {
      const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
      const answer = await callMesos(new TestHost(), { endpoint, path, as: "operator", likely });

      expect(answer?.body.toString()).toBe(path.replaceAll("/", ""));
      expect(answer?.body === likely).toBe(path === "/abc/def");
    },
  );
});
