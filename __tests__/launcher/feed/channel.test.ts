import { Channel } from "../../../machines/runtime/feed/channel";
import { frameReader } from "../../../machines/runtime/system/node-network";

function side(secret: string) {
  const [sent, heard]: [Buffer[], string[]] = [[], []];
  const channel = new Channel(
    () => ({ send: (frame) => sent.push(frame), close: () => undefined }),
    () => secret,
    {
      opened: () => undefined,
      message: (bytes) => heard.push(bytes.toString()),
      closed: () => heard.push("closed"),
    },
  );
  return { channel, sent, heard };
}

/** A launcher has sent two messages, which the agent has not got yet. */
function conversation(secret = "secret") {
  const [agent, launcher] = [side("secret"), side(secret)];
  launcher.channel.frame(agent.channel.greet("network"));
  agent.channel.frame(launcher.sent[0] as Buffer);
  for (const text of ["first", "second"]) launcher.channel.send(Buffer.from(text));
  const [greeting, first, second] = launcher.sent as [Buffer, Buffer, Buffer];
  return { agent, launcher, greeting, first, second };
}

function heardBy({ channel, heard }: ReturnType<typeof side>, ...frames: Buffer[]): string[] {
  for (const frame of frames) channel.frame(frame);
  return heard;
}

describe("a channel", () => {
  it("carries messages that others cannot read", () => {
    const { agent, first, second } = conversation();

    expect(heardBy(agent, first, second)).toEqual(["first", "second"]);
    expect(second.includes("second")).toBe(false);
  });

  it.each<[string, (one: ReturnType<typeof conversation>) => Buffer]>([
    ["repeated", ({ first }) => first],
    ["changed", ({ second }) => Buffer.from(second.map((byte, index) => (index === 0 ? byte ^ 1 : byte)))],
    ["cut short", ({ second }) => second.subarray(-4)],
    ["empty", () => Buffer.alloc(0)],
  ])("ends at a message that is %s", (_, frameOf) => {
    const one = conversation();

    expect(heardBy(one.agent, one.first, frameOf(one), one.second)).toEqual(["first", "closed"]);
  });

  it("ends when a message is lost, or comes back to its sender", () => {
    const { agent, launcher, first, second } = conversation();

    expect([heardBy(agent, second), heardBy(launcher, first)]).toEqual([["closed"], ["closed"]]);
  });

  it("refuses another secret, and the recording of an earlier connection", () => {
    const [wrong, earlier, agent] = [conversation("other"), conversation(), side("secret")];
    agent.channel.greet("network");

    expect(heardBy(wrong.agent, wrong.first)).toEqual(["closed"]);
    expect(heardBy(agent, earlier.greeting, earlier.first)).toEqual(["closed"]);
  });

  it.each(["", "null", "GET /", '{"format":1}', '{"format":2,"topic":"network"}'])(
    "refuses the greeting %j",
    (text) => {
      expect(heardBy(side("secret"), Buffer.from(text))).toEqual(["closed"]);
    },
  );
});

describe("frames", () => {
  it.each([1, 3, 5, 100])("are read from chunks of %d bytes", (size) => {
    const bytes = Buffer.from("\0\0\0\x02ab\0\0\0\0\0\0\0\x05hello");
    const frames: string[] = [];
    const read = frameReader(5, (frame) => frames.push(frame.toString()));

    for (let from = 0; from < bytes.length; from += size) read(bytes.subarray(from, from + size));

    expect(frames).toEqual(["ab", "", "hello"]);
  });

  it("are refused by their length", () => {
    expect(frameReader(5, () => undefined)(Buffer.from("\0\0\0\x06"))).toBe(false);
  });
});
