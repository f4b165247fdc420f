import { encrypt, idOf } from "../../../launcher/routes/router";
import { PATHS, RoutedAgent, routeLine, SECRET } from "./routed-agent";

let agent: RoutedAgent;

/** Makes a master share one replica with this name. */
function share(
  master: string,
  time: number,
  replica: string,
  { periodSec = 1, hasNews = false, short = "" } = {},
): void {
  const copies = encrypt(SECRET, `web 10.32.0.1 80 ${replica}`);
  const index = [
    `${time} ${periodSec} ${idOf(SECRET, replica)} r -`,
    hasNews ? copies.toString("base64") : "",
    short,
  ];
  agent.assets.set(`${master} index`, Buffer.from(index.join("\n")));
  agent.assets.set(`${master} copies`, copies).set(`${master} routes`, encrypt(SECRET, routeLine("web")));
}

/** Polls once a second, and returns the time that the router shows, and its replica. */
async function poll(times = 1): Promise<string> {
  agent.requests.length = 0;
  for (let count = 0; count < times; count++) {
    const before = agent.tables;
    agent.tables = await agent.clock.until(agent.follower.withoutFeed(before));
    if (agent.tables !== before) await agent.feed();
    await agent.clock.pass(1);
  }
  return `${agent.files.read(PATHS.state)?.split(" ")[0]} ${agent.files.read(PATHS.replicas)?.split(/\s/)[3]}`;
}

beforeEach(async () => {
  agent = new RoutedAgent();
  share("a", 100, "first");
  await poll();
});

describe("a router whose launchers have no feed", () => {
  it("shows the time of the index, and asks as often as that says", async () => {
    share("a", 101, "first", { periodSec: 50 });

    expect(await poll(100)).toBe("101 first");
    expect(agent.requests).toEqual(["a index", "a index"]);
  });

  it.each([
    [false, ["a index", "a copies"]],
    [true, ["a index"]],
  ])("fetches only the missing files (replicas in the index: %s)", async (hasNews, requests) => {
    share("a", 101, "second", { hasNews });

    expect([await poll(), agent.requests]).toEqual(["101 second", requests]);
  });

  it("picks up a second change within one second after a short pause", async () => {
    share("a", 101, "first", { short: "0.2" });
    agent.clock.after(0.3, () => share("a", 101, "second"));

    expect(await poll()).toBe("101 second");
  });

  it.each(["a index", "a copies"])(
    "keeps its current data while %s is damaged, until another master answers",
    async (file) => {
      share("a", 101, "second");
      agent.assets.set(file, Buffer.from("damaged"));
      expect(await poll()).toBe("100 first");
      share("b", 102, "third");

      expect(await poll()).toBe("102 third");
    },
  );

  it("switches from a stale master to one with a slow clock once that one's index advances", async () => {
    share("b", 50, "second");
    expect(await poll(7)).toBe("100 first");
    share("b", 51, "second");

    expect(await poll()).toBe("51 second");
  });

  it("does not go back from the feed to an older index, but follows a later one", async () => {
    const now = agent.clock.now();
    share("a", now - 1, "first");
    await agent.feed({ replicas: "web 10.32.0.2 80 fed" });
    expect(await poll(20)).toBe(`${now} fed`);
    share("a", now + 1, "first");

    expect(await poll()).toBe(`${now + 1} first`);
  });

  it("stops HAProxy when the launcher is removed", async () => {
    agent.assets.set("a index", Buffer.from("101 3 - - -\n"));
    await poll();

    expect(agent.haproxy).toBeUndefined();
  });
});
