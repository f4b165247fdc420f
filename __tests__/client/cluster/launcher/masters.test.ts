import { setImmediate as nextTurn } from "node:timers/promises";
import { withoutLauncher } from "../../../../machines/launcher/system/control-socket";
import { type ChannelListener, LauncherError } from "../../../../client/cluster/launcher/session";
import { overSessions } from "../../../../client/cluster/launcher/sessions";
import { channelTo, mastersAmong } from "../../../launcher/support/in-process";
import { masterState } from "../../../launcher/support/mesos-state";
import { TestHost } from "../../../launcher/support/test-host";

function follower(): TestHost {
  const host = new TestHost();
  host.state = masterState([], { leader: "master@10.0.0.2:5050" });
  return host;
}

const failing = (code: LauncherError["code"]) => ({
  on: (host: string) => Promise.reject(new LauncherError(host, code, "no")),
});

describe("Masters", () => {
  it("asks the next master if one cannot be reached or is lost", async () => {
    const masters = mastersAmong({ a: undefined, b: failing("lost"), c: new TestHost() });

    expect(await masters.any("is-leading", {})).toBe(true);
  });

  it("asks no other master after a refusal", async () => {
    const asked = mastersAmong({ a: failing("no-leader"), b: new TestHost() }).any("ping", {});

    await expect(asked).rejects.toMatchObject({ code: "no-leader", message: "a: no" });
  });

  it("says that a change was made, if the connection breaks afterwards", async () => {
    const hosts: Parameters<typeof mastersAmong>[0] = { a: new TestHost() };
    const masters = mastersAmong(hosts);
    await masters.all("ping", {});
    Object.assign(hosts, { a: failing("lost") });

    await expect(masters.any("is-leading", {})).rejects.toThrow(
      /^the masters have accepted the change, .* status$/,
    );
    await expect(mastersAmong(hosts).any("is-leading", {})).rejects.toThrow(/^no master could be queried/);
  });

  it("names the masters that a change has missed", async () => {
    const masters = mastersAmong({ a: undefined, b: follower(), c: new TestHost() });

    expect(await masters.all("is-leading", {})).toEqual({ results: [false, true], missed: ["a"] });
  });

  it.each([
    ["reaches no master", { a: undefined, b: undefined }, "unreachable"],
    ["fails on one", { a: undefined, b: failing("failed"), c: new TestHost() }, "failed"],
  ])("fails if a change %s", async (_, hosts, code) => {
    await expect(mastersAmong(hosts).all("ping", {})).rejects.toMatchObject({ code });
  });

  it("puts the leader first, and a missing master last", async () => {
    const masters = mastersAmong({ a: undefined, b: follower(), c: new TestHost() });

    expect((await masters.leaderFirst()).hosts).toEqual(["c", "b", "a"]);
  });
});

describe("sessions", () => {
  function connected() {
    const host = new TestHost();
    const channels: ChannelListener[] = [];
    const ask = overSessions((_, to) => (channels.push(to), channelTo(host, withoutLauncher(host), to)));
    return { host, channels, ask };
  }

  /** A master that answers only what the test tells it to. */
  function byHand() {
    const sent: string[] = [];
    const channels: ChannelListener[] = [];
    const write = (text: string): void => void (text.trim() && sent.push(JSON.parse(text).request));
    const ask = overSessions((_, to) => (channels.push(to), { write, close: () => undefined }));
    const say = (message: object): void => channels.at(-1)?.line(JSON.stringify(message));
    return { sent, channels, ask, say };
  }

  it("spend no round trip before a question", async () => {
    const { sent, ask, say } = byHand();
    const first = ask("a", "is-leading", {});
    await nextTurn();
    expect(sent).toEqual(["is-leading"]);
    say({ ready: {} });
    say({ id: 1, result: true });
    await first;
    void ask("a", "status", {});
    await nextTurn();

    expect(sent.at(-1)).toBe("status");
    expect(sent).not.toContain("ping");
  });

  it.each(["releases", "live-commits", "volume-uses"] as const)(
    "send %s without waiting",
    async (request) => {
      const { sent, ask } = byHand();
      void ask("a", request, { names: [] });
      await nextTurn();

      expect(sent).toEqual([request]);
    },
  );

  it.each([
    ["at once if it follows an answer directly", false, "stop"],
    ["after a ping if another event may have come between", true, "ping"],
  ])("send a change %s", async (_, pauses, next) => {
    const now = jest.spyOn(performance, "now").mockReturnValue(0);
    const { sent, ask, say } = byHand();
    const first = ask("a", "is-leading", {});
    await nextTurn();
    say({ ready: {} });
    say({ id: 1, result: true });
    await first;
    if (pauses) await nextTurn();
    void ask("a", "stop", { name: "web" });
    await nextTurn();
    now.mockRestore();

    expect(sent.at(-1)).toBe(next);
  });

  it("hold a second change back during a ping, and send both on a new connection if that fails", async () => {
    const { sent, channels, ask, say } = byHand();
    const first = ask("a", "is-leading", {});
    await nextTurn();
    say({ ready: {} });
    say({ id: 1, result: true });
    await first;
    await nextTurn();
    sent.length = 0;
    const both = Promise.allSettled([ask("a", "stop", { name: "web" }), ask("a", "stop", { name: "db" })]);
    await nextTurn();
    expect(sent).toEqual(["ping"]);
    channels[0]?.ended("unreachable", "Connection closed");
    await nextTurn();
    expect(channels).toHaveLength(2);
    channels[1]?.ended("unreachable", "Connection refused");

    expect(await both).toMatchObject([
      { reason: { code: "unreachable" } },
      { reason: { code: "unreachable" } },
    ]);
  });

  it("send no change before the launcher is ready", async () => {
    const { sent, channels, ask } = byHand();
    const asked = ask("a", "stop", { name: "web" });
    await nextTurn();
    channels[0]?.ended("unreachable", "Connection refused");

    await expect(asked).rejects.toMatchObject({ code: "unreachable" });
    expect(sent).toEqual([]);
  });

  it("log in again for a question after a login has failed", async () => {
    const { channels, ask, say } = byHand();
    const first = ask("a", "is-leading", {});
    await nextTurn();
    channels[0]?.ended("unreachable", "Connection refused");
    await expect(first).rejects.toMatchObject({ code: "unreachable" });
    const second = ask("a", "is-leading", {});
    await nextTurn();
    say({ id: 1, result: true });

    expect(await second).toBe(true);
  });

  it.each([
    ["repeat a question on a connection that had ended unnoticed", false, 2],
    ["do not repeat it after Ctrl-C", true, 1],
  ])("%s", async (_, isInterrupted, logins) => {
    const { channels, ask, say } = byHand();
    const first = ask("a", "is-leading", {});
    await nextTurn();
    say({ ready: {} });
    say({ id: 1, result: true });
    await first;
    const stop = new AbortController();
    ask("a", "is-leading", {}, { signal: stop.signal }).catch(() => undefined);
    await nextTurn();
    if (isInterrupted) stop.abort();
    channels[0]?.ended("unreachable", "Connection closed");
    await nextTurn();

    expect(channels).toHaveLength(logins);
  });

  it("do not repeat a question whose answer has begun", async () => {
    const { channels, ask, say } = byHand();
    const first = ask("a", "is-leading", {});
    await nextTurn();
    say({ ready: {} });
    say({ id: 1, result: true });
    await first;
    const asked = ask("a", "status", {});
    await nextTurn();
    say({ id: 2, log: "a line" });
    channels[0]?.ended("unreachable", "Connection closed");

    await expect(asked).rejects.toMatchObject({ code: "lost" });
    expect(channels).toHaveLength(1);
  });

  it("are one for all requests to a master", async () => {
    const { channels, ask } = connected();
    await Promise.all([ask("a", "ping", {}), ask("a", "is-leading", {})]);
    await ask("a", "is-leading", {});

    expect(channels).toHaveLength(1);
  });

  it("are opened again if one has ended between two requests", async () => {
    const { channels, ask } = connected();
    await ask("a", "ping", {});
    channels[0]?.ended("unreachable", "Connection closed");

    expect(await ask("a", "is-leading", {})).toBe(true);
    expect(channels).toHaveLength(2);
  });

  it("report a connection as lost if it ends during a request", async () => {
    const { host, channels, ask } = connected();
    host.mesos.state = () => new Promise(() => channels[0]?.ended("unreachable", "Connection closed"));

    await expect(ask("a", "is-leading", {})).rejects.toMatchObject({ host: "a", code: "lost" });
  });
});
