import { deriveKeys } from "../../../machines/runtime/router/keys";
import { beginTry, noTries, parseTries } from "../../../machines/launcher/certificates/rules";
import { idOf } from "../../../machines/runtime/router/encryption";
import { NAME, SimulatedMaster, STATE } from "./simulated-master";

const TRIED = `${STATE}/tried/${NAME}`;
const REFUSAL = "[INFO] trying\n[shop.test] acme: error: 403 :: no record\ngiving up\n";

let host: SimulatedMaster;
beforeEach(() => void (host = new SimulatedMaster()));

function failWrites(path: string): void {
  const write = host.files.write.bind(host.files);
  host.files.write = (file, ...rest) => {
    if (file === path) throw new Error("ENOSPC");
    write(file, ...rest);
  };
}

describe("a certificate", () => {
  it("is ordered and shared at once, and renewed when a third of its life is left", async () => {
    await host.keep(1200);
    const lines = host.master.storedLines()?.trimEnd() ?? "";

    expect([host.orderTimes, host.reasons, host.files.exists(TRIED)]).toEqual([[0, 600, 1200], [], false]);
    expect(host.files.read(`${host.paths.routes}/certificates.id`)).toBe(`${idOf("the secret", lines)}\n`);
  });

  it("starts no process while it is fresh", async () => {
    await host.keep(599);

    expect(host.calls.filter(({ at }) => at > 0)).toEqual([]);
  });

  it("is ordered only while the master leads", async () => {
    host.setShared("names", "a.test\nb.test\n");
    host.authority = () => (host.setShared("leads", ""), REFUSAL);
    await host.keep(100);

    expect([host.orderTimes, host.reasons]).toEqual([[0], []]);
  });

  it.each(["yes", ""])("is copied from another master, if `leads` is %j", async (leads) => {
    const other = await new SimulatedMaster().keep(1);
    host.setShared("leads", leads);
    host.files.put(TRIED, "5 here 0 it has failed\n");
    await host.keep(1, other);

    expect([host.master.storedLines(), host.orders, host.files.exists(TRIED)]).toEqual([
      other.master.storedLines(),
      [],
      false,
    ]);
  });

  it("is ordered again for another key", async () => {
    const other = await new SimulatedMaster({ keyVersion: "0" }).keep(1);
    host.files.put(`${STATE}/certificates`, other.master.storedLines() ?? "");

    expect((await host.keep(1, other)).orderTimes).toEqual([0]);
  });

  it.each([
    [{ ageSec: 599 }, []],
    [{ ageSec: 600 }, [0]],
    [{ key: deriveKeys("another secret", { behindHttps: false }).publicKey }, [0]],
    [{ name: "another.test" }, [0]],
  ])("is taken from the agents only if it is fresh and ours: %j", async (chain, orderTimes) => {
    host.served = host.chain(chain);
    await host.keep(0);

    expect([host.orderTimes, host.reasons]).toEqual([orderTimes, []]);
  });
});

describe("an order", () => {
  it("waits for the routers, and is repeated at once when the name is corrected", async () => {
    host.pointsHere = false;
    host.authority = () => REFUSAL;
    await host.keep(29);
    expect(host.reasons).toEqual(["the routers do not answer at this name yet"]);
    await host.clock.pass(12);
    expect(host.reasons).toEqual(["the name does not seem to point to this cluster: 403 :: no record"]);
    host.pointsHere = true;
    await host.clock.pass(400);

    expect(host.orderTimes).toEqual([30, 45, 345]);
  });

  it("that keeps failing is repeated ever less often, and then once a day", () => {
    let tries = noTries(0);
    const minutes = Array.from({ length: 12 }, () => (tries = beginTry(tries, true, 0)).next / 60);

    expect(minutes).toEqual([1, 5, 15, 30, 60, 60, 120, 240, 480, 720, 1440, 1440]);
  });

  it("keeps the count and the wait of an earlier process", async () => {
    host.files.put(TRIED, `30 here ${host.clock.now() + 20} it has failed\n`);
    host.authority = () => REFUSAL;
    await host.keep(20);

    expect(host.files.read(TRIED)).toBe(`31 here ${host.clock.now() + 86_400} 403 :: no record\n`);
    expect(host.logged).toEqual([`${NAME}: no certificate, the next try is in 1440 min: 403 :: no record`]);
  });

  it.each(["", "\0\0", "-1 here 9999999999 why"])("begins again if its file is damaged: %j", async (text) => {
    host.files.put(TRIED, text);

    expect((await host.keep(1)).orderTimes).toEqual([0]);
  });

  it("blocks other orders while it runs", async () => {
    host.setShared("names", `${NAME}\nb.test\n`);
    host.authority = () => host.clock.sleep(100).then(() => host.chain());
    await host.keep(99);
    expect(host.reasons).toEqual(["it is being ordered", "it is being ordered"]);
    await host.clock.pass(200);

    expect(host.orderTimes).toEqual([0, 100]);
  });

  it.each([
    ["first\nno such provider\n\n", "no such provider"],
    ["", "the order exited with 1"],
  ])("has a reason without an answer of the authority: %j", async (output, reason) => {
    host.authority = () => output;

    expect((await host.keep(1)).reasons).toEqual([reason]);
  });

  it("is not made if it cannot be noted, which stops no other name", async () => {
    host.authority = () => host.chain({ name: "b.test" });
    host.setShared("names", `${NAME}\nb.test\n`);
    host.files.put(TRIED, "1 here 0 it has failed\n");
    failWrites(TRIED);
    await host.keep(60);

    expect([host.orderTimes, host.logged]).toEqual([
      [0],
      [`${NAME}: ENOSPC`, "b.test has a new certificate"],
    ]);
  });

  it.each([
    ["looks old", () => host.chain({ ageSec: 600 })],
    ["cannot be stored", () => (failWrites(`${STATE}/certificates`), host.chain())],
  ])("is not repeated for two days if its certificate %s", async (_, authority) => {
    const next = host.clock.now() + 2 * 86_400;
    host.authority = authority;
    await host.keep(100);

    expect(parseTries(host.files.read(TRIED))).toEqual({
      count: 1,
      isHere: true,
      next,
      reason: expect.stringContaining("check the disk and the clock"),
    });
  });

  it("gives lego alone the secrets of the DNS provider, and of our keys only the account's", async () => {
    host = new SimulatedMaster({ dnsProvider: "desec" });
    host.pointsHere = false;
    host.files.put(`${host.paths.routerSettings}/dns`, `TOKEN ${btoa("a $token\n")}\nEMPTY \n`);
    await host.keep(1);

    expect(host.orders).toMatchObject([{ environment: { TOKEN: "a $token", EMPTY: "" } }]);
    expect(JSON.stringify([host.calls, host.logged]).match(/\$token/g)).toHaveLength(1);
    expect(host.givenToLego).toEqual([host.master.keys.accountKey]);
    expect(host.files.exists(host.master.orderFolder)).toBe(false);
  });
});
