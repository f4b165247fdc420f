import { FIRST, Master, uploaded } from "./master";

/** The time on the master. */
const NOW = "20261224030000";
const FUTURE = "20991231235959";

let master: Master;
beforeEach(() => void (master = new Master()));

const next = async () => (await master.command("next-generation", ["web"])).stdout.trim();

describe("next-generation", () => {
  it("is the master's time, whatever other services have", async () => {
    await master.deploy(FIRST, uploaded());
    master.runs(`web-db-1-${FUTURE}`);

    expect(await next()).toBe(NOW);
  });

  it("lets a service be updated that a fast clock has deployed", async () => {
    await master.deploy(FUTURE, uploaded());

    expect(await master.deploy(await next(), uploaded("2"))).toMatchObject({ code: 0 });
    expect(master.read("web-1.wanted")).toMatch(/^web-1-21000101000001 /);
  });

  it("comes after a deploy that changed no definition, and after its roll-back", async () => {
    await master.deploy(FIRST, uploaded());
    await master.deploy(NOW, uploaded());

    expect(await next()).toBe("20261224030002");
  });

  it("comes after the removal of a service with that name, whose tasks the masters end", async () => {
    await master.deploy(FUTURE, uploaded());
    await master.command("stop-service", ["web"]);

    expect(await next()).toBe("21000101000001");
  });

  it("waits on a new master for the agents, whose tasks would seem newer than an update", async () => {
    master.lackAgent();
    master.clock.after(5, () => {
      master.state = undefined;
      master.runs(`web-1-${FUTURE}`);
    });

    expect(await next()).toBe("21000101000001");
  });

  it("answers without a leader", async () => {
    master.state = undefined;

    expect(await next()).toBe("20261224030015");
  });
});
