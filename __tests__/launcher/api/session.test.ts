import type { Handlers } from "../../../machines/launcher/api/handler";
import { HANDLERS } from "../../../machines/launcher/api/handlers";
import { ApiSession } from "../../../machines/launcher/api/session";
import { withoutLauncher } from "../../../machines/launcher/system/control-socket";
import { FORMAT } from "../../../lib/contracts/format";
import type { Requests } from "../../../machines/protocol/requests";
import { TestHost } from "../support/test-host";

function open(more: Partial<Handlers<Requests>> = {}) {
  const host = new TestHost();
  const sent: object[] = [];
  const write = (text: string): void => void (text.trim() && sent.push(JSON.parse(text) as object));
  const session = new ApiSession(host, withoutLauncher(host), { ...HANDLERS, ...more }, { write });
  const ask = (id: number, request: string, format = FORMAT): void =>
    session.receive(JSON.stringify({ id, format, request, params: {} }));
  const answers = async (): Promise<object[]> => (await host.clock.until(session.end()), sent.slice(1));
  return { host, session, ask, answers };
}

describe("a session of the launcher", () => {
  it("runs requests concurrently, and finishes them when its client is gone", async () => {
    const { ask, answers } = open({ "is-leading": { run: (context) => context.pause(60) } });
    ask(1, "is-leading");
    ask(2, "ping");

    expect(await answers()).toEqual([{ id: 2 }, { id: 1, result: false }]);
  });

  it("runs a request once, however often it comes", async () => {
    const { ask, answers } = open();
    ask(1, "is-leading");
    ask(1, "is-leading");

    expect(await answers()).toEqual([{ id: 1, result: true }]);
  });

  it.each([
    ["another format", "is-leading", FORMAT + 1, "other-format"],
    ["an unknown name", "constructor", FORMAT, "bad-request"],
  ])("refuses a request with %s", async (_, request, format, code) => {
    const run = jest.fn();
    const { ask, answers } = open({ "is-leading": { run } });
    ask(1, request, format);

    expect(await answers()).toMatchObject([{ id: 1, error: { code } }]);
    expect(run).not.toHaveBeenCalled();
  });

  it.each(['{"id":1,"params":{"password":"hunter2', "null", '"hunter2"'])(
    "refuses the line %s without quoting it, and continues",
    async (line) => {
      const { session, ask, answers } = open();
      session.receive(line);
      ask(1, "ping");
      const all = await answers();

      expect(all).toMatchObject([{ id: null, error: { code: "bad-request" } }, { id: 1 }]);
      expect(JSON.stringify(all)).not.toContain("hunter2");
    },
  );
});
