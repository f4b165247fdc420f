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
