import { once } from "node:events";
import { Duplex, PassThrough, Readable, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { composeFindings, type Sample } from "../../../development/bench/compose/compose-report";
import { selectionOf } from "../../../development/bench/compose/selection";
import { SlowLink } from "../../../development/bench/compose/slow-link";
import { disruptionOf, type Visit } from "../../../development/bench/compose/traffic";

describe("the disruption of a restart", () => {
  const visit = (sent: number, ended: number, answer?: string): Visit => ({
    id: `${sent}`,
    sent,
    ended,
    reply: answer,
  });

  it("lasts from the first failure to the next answer", () => {
    const visits = [visit(0, 2, "old"), visit(1, 1), visit(4, 4), visit(7, 8, "new"), visit(9, 9, "new")];

    expect(disruptionOf(visits, ["0", "7", "9"])).toEqual({ requests: 5, failed: 2, twice: 0, wait: 7 });
  });

  it("includes a held request that a later one overtakes", () => {
    expect(disruptionOf([visit(2, 2, "new"), visit(1, 5, "new")], ["2", "1"]).wait).toBe(4);
  });

  it("counts requests that are lost or served twice, but not those of earlier steps", () => {
    const visits = [visit(1, 1, "old"), visit(2, 2, "new")];

    expect(disruptionOf(visits, ["0", "0", "2", "2"])).toMatchObject({ failed: 1, twice: 1 });
  });
});

describe("the report beside Compose", () => {
  const sample = (
    step: Sample["step"],
    side: Sample["side"],
    seconds: number,
    more?: Partial<Sample>,
  ): Sample => ({ step, side, seconds, latency: 100, logins: 1, ...more });
  const restart = (side: Sample["side"], wait: number, failed: number) =>
    sample("volume-restart", side, wait, { disruption: { requests: 500, failed, twice: 0, wait } });
  const verdicts = (...args: Parameters<typeof composeFindings>) =>
    composeFindings(...args).goals.map(({ reached, met }) => [reached, met]);

  it("judges by Compose without ControlPersist, with a goal for each latency", () => {
    const samples = [0, 30, 100].flatMap((latency) => [
      sample("ps", "docker", 2, { logins: 2, latency }),
      sample("ps", "persist", 1, { logins: 0, latency }),
      sample("ps", "ours", 1.5, { latency }),
    ]);

    const { text, details } = composeFindings(samples);

    expect(text).toContain(`| \`ps\` |${" 0.50 × | 0.75 × |".repeat(3)}`);
    expect(details).toContain("| `ps` | 2.00 s | 1.00 s | 1.50 s | 2 / 0 / 1 |");
    expect(verdicts(samples)).toEqual([["0.75 / 0.75", false]]);
    expect(verdicts(samples.filter(({ latency }) => latency === 0))).toEqual([["0.75", true]]);
  });

  it("shows when a deploy ends, and judges when its new version answers", () => {
    const samples = [
      sample("variable", "docker", 2, { ended: 2 }),
      sample("variable", "ours", 1, { ended: 6 }),
    ];

    expect(composeFindings(samples).text).toContain("| that deploy ends | 3.00 × |");
    expect(verdicts(samples)).toEqual([["0.50", true]]);
  });

  it("shows the worst wait, and judges our requests of all rounds", () => {
    const samples = [restart("docker", 10, 400), restart("ours", 1, 0), restart("ours", 5, 1)];

    expect(composeFindings(samples).text).toContain("with a volume | 0.50 × |");
    expect(verdicts(samples)).toEqual([
      ["1 of 1000", false],
      ["0 of 1000", true],
    ]);
  });
});

describe("the options of the part compose", () => {
  it("choose what runs", () => {
    expect(selectionOf(["--sides=ours,docker", "--steps=ps", "--rounds=3"])).toEqual({
      sides: ["docker", "ours"],
      latencies: [0, 100],
      steps: ["ps"],
      rounds: 3,
    });
  });

  it.each(["--sides=podman", "--steps=", "--rounds=0", "--latencies=-1", "--write --steps=ps"])(
    "refuse %s",
    (line) => {
      expect(() => selectionOf(line.split(" "))).toThrow(line.split(/[= ]/)[0]);
    },
  );
});

it("a slow link keeps the order of data and of the end, also if its delay changes", async () => {
  const [link, readable, writable] = [new SlowLink(), new PassThrough(), new PassThrough()];
  link.roundTripMs = 10;
  readable.write("hello");
  const server = await new Promise<Duplex>((accept) =>
    link.carry(
      Duplex.from({ readable: Readable.toWeb(readable), writable: Writable.toWeb(writable) }),
      accept,
    ),
  );
  server.write(String(await once(server, "data")));
  link.roundTripMs = 0;
  server.end(" again");

  expect([await text(writable), link.connections]).toEqual(["hello again", 1]);
});
