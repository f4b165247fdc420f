import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { maskedPath, parseLine } from "../../../machines/protocol/request-log";
import { LogLines } from "../../../machines/agent/request-log/lines";

const sent = (path: string, host = "a.example", figures = "status=200 bytes=5 ms=7", client = "192.0.2.1") =>
  `1800000000123 web:80:0 10.32.0.2 client=${client} ${figures} id=ID method=GET path=${path} host=${host}\n`;
const lineOf = (text: string, lines = new LogLines()) => parseLine(lines.of(text).replace(/\n$/, ""));

describe("the path in the log", () => {
  it.each([
    "/",
    "/api/v2/users/12345678/notifications",
    "/blog/2026/top-10-ways-to-cook_pasta.html",
    "/.well-known/openid-configuration",
    "/rpc/getUserProfile/README.md",
    "/wiki/%D0%9C%D0%BE%D1%81%D0%BA%D0%B2%D0%B0/Caf%C3%A9%20Central",
  ])("stays %s", (path) => expect(lineOf(sent(path))?.path).toBe(path));

  it.each([
    ["/invite/123e4567-e89b-12d3-a456-426614174000/accept", "/invite/*/accept"],
    ["/reset/MQ/c3k1xz-9f86d081884c7d659a2feaa0c55ad015/", "/reset/MQ/*/"],
    ["/login/eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.c2lnbmF0dXJl", "/login/*"],
    ["/bot123456:ABC/getMe", "/*/getMe"],
    ["/s/XkTqWmZrPbNvLcY", "/s/*"],
    ["/s/qwhzkvjxmbtrplsdngfc", "/s/*"],
    ["/cards/4111111111111111", "/cards/*"],
    ["/u/a@b.de/a%40b.de/pw=1/pw%3D1/pw%253d1", "/u/*/*/*/*/*"],
    ["/cart;jsessionid=1/a", "/cart"],
    ["/a%3Fkey", "/a"],
    ["/a\u001b[2J/b\u009b", "/*/*"],
    ["/word".repeat(100), "/word".repeat(40)],
    ["", "-"],
  ])("of %j is %s", (path, masked) => expect(lineOf(sent(path))?.path).toBe(masked));

  it.each([
    ["hex", 16],
    ["base64url", 15],
    ["base64url", 22],
  ] as const)("hides 2,000 tokens in %s with %i characters", (encoding, length) => {
    const tokens = Array.from({ length: 2000 }, (_, at) =>
      createHash("sha256").update(`${at}`).digest(encoding).slice(0, length),
    );

    expect(tokens.filter((token) => maskedPath(`/${token}`) !== "/*").length).toBeLessThanOrEqual(
      length < 16 ? 10 : 0,
    );
  });
});

describe("a line of the log", () => {
  it("is one printable line with the masked path, whatever the path and the host are", async () => {
    const text = (...more: string[]) =>
      fc
        .array(fc.constantFrom(..."/aZ9-_.=%;\u001b\u009b\t", "abcdefghi", ...more), { maxLength: 30 })
        .map((all) => all.join(""));
    const property = fc.property(text(), text(" ", " status=500", " host=a"), (path, host) => {
      const request = lineOf(sent(`/${path.replace(/\t/g, "#09")}`, host));

      expect(request).toMatchObject({ status: "200", path: maskedPath(`/${path.replace(/\t/g, "#09")}`) });
      expect(["-", host]).toContain(request?.host);
    });
    await fc.assert(property, { seed: 1, numRuns: 2000 });
  });

  it("has the replica and its release, also after the replica has ended", () => {
    const lines = new LogLines();
    lines.learn(new Map([["10.32.0.2", "web-1 R1 1a2b3c4"]]));
    lines.learn(new Map([["10.32.0.3", "web-1 R2 -"]]));

    expect(lineOf(sent("/"), lines)).toMatchObject({
      time: "2027-01-15T08:00:00.123Z",
      service: "web",
      replica: "web-1",
      release: "R1",
      commit: "1a2b3c4",
    });
  });

  it.each([
    ["2001:db8::1 10.0.0.1", "2001:db8::1"],
    ["- 10.0.0.1", "10.0.0.1"],
  ])("takes the client of %s", (both, client) =>
    expect(lineOf(sent("/", "a", undefined, both))?.client).toBe(client),
  );

  it("has 499 for a client that has gone", () => {
    expect(lineOf(sent("/", "a", "status=-1 bytes=0 ms=-1"))).toMatchObject({ status: "499", ms: "0" });
  });

  it("keeps its status if HAProxy has cut it within a long method", () => {
    const cut = sent("/").replace("GET", "A".repeat(3000)).slice(0, 2047);

    expect(lineOf(`${cut}\n`)).toMatchObject({ status: "200", ms: "7", id: "ID", method: "-", path: "-" });
  });

  it("is not made of other messages", () => {
    const lines = new LogLines();

    expect(lines.of(`Proxy web stopped.\n${sent("/a")}\n${sent("/b=")}Proxy\n`)).toBe(
      lines.of(sent("/a")) + lines.of(sent("/b=")),
    );
  });
});

it("drops the bytes with which HAProxy wakes its threads, and keeps the lines around them", () => {
  const lines = new LogLines();

  expect(lines.of(`cc${sent("/a")}c${sent("/b")}c`)).toBe(lines.of(sent("/a") + sent("/b")));
  expect(lineOf(`c${sent("/a")}`)?.path).toBe("/a");
});
