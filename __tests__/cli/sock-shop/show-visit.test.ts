import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { showVisit } from "../../../cli/sock-shop/run-load";
import { VISIT } from "../../../cli/sock-shop/visit";

/** Visits a shop on loopback, in which one path may fail. */
async function visit(failing?: string, catalogue = [{ id: "sock", price: 10 }]) {
  const server = createServer(({ url }, response) => {
    response.writeHead(url === failing ? 500 : 200).end(JSON.stringify(catalogue));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const lines: string[] = [];
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const works = await showVisit(url, (line) => lines.push(line.replace(/ +/g, " "))).finally(() =>
    server.close(),
  );
  return { works, requests: lines.slice(3, -1), verdict: lines.at(-1) };
}

describe("showVisit", () => {
  it("prints each request of one visit", async () => {
    expect(await visit()).toEqual({
      works: true,
      requests: VISIT.map(({ method, path }) => `${method} ${path} 200`),
      verdict: "The shop works: the order was placed.",
    });
  });

  it("ends at the first request that fails", async () => {
    expect(await visit("/register")).toEqual({
      works: false,
      requests: ["GET / 200", "POST /register answered 500"],
      verdict: "The shop does not work: the last request failed.",
    });
  });

  it("fails if there is nothing to buy", async () => {
    const { works, requests } = await visit(undefined, []);

    expect([works, requests.at(-1)]).toEqual([
      false,
      "GET /catalogue answered 200 without socks for $95 or less",
    ]);
  });
});
