import { order } from "../../../machines/launcher/certificates/order";
import { propagationSec } from "../../../machines/launcher/certificates/propagation";
import { NAME, SimulatedMaster } from "./simulated-master";

describe("the wait for a DNS record", () => {
  it.each([
    ["desec", {}, [120, 240, 1200]],
    ["cloudflare", {}, [30, 60, 1200]],
    ["desec", { DESEC_POLLING_INTERVAL: "5" }, [5, 240, 1200]],
    ["desec", { DESEC_POLLING_INTERVAL: "soon" }, [120, 240, 1200]],
    ["netcup", { NETCUP_POLLING_INTERVAL: "1800" }, [1800, 1800, 1800]],
  ])("of %s with %j is %j seconds at the tries 1, 2 and 9", (provider, variables, waits) => {
    expect([1, 2, 9].map((count) => propagationSec(provider, variables, count))).toEqual(waits);
  });

  it("is the polling interval of Debian's lego, and grows after a failure", async () => {
    const host = new SimulatedMaster({ dnsProvider: "digitalocean" });
    host.authority = () => "no record";

    expect((await host.keep(70)).orders).toMatchObject(
      ["120", "240"].map((DO_POLLING_INTERVAL) => ({ environment: { DO_POLLING_INTERVAL } })),
    );
  });

  it.each([
    ["a recent lego 4", "--accept-tos --dns.propagation-wait", / desec --dns.propagation-wait 120s run$/],
    ["lego 5", "--log.level", /^lego run .* desec --dns.propagation.wait 120s$/],
  ])("is a flag of %s", async (_, help, line) => {
    const host = Object.assign(new SimulatedMaster({ dnsProvider: "desec" }), { help });

    expect((await host.keep(1)).orders.map(({ words }) => words.join(" "))).toEqual([
      expect.stringMatching(line),
    ]);
  });
});

describe("lego 5", () => {
  const failure = (cause: string) =>
    JSON.stringify({ msg: "Error", error: `registration: acme: error: ${cause}` });

  it("registers a missing account, and gives it our key", async () => {
    const host = Object.assign(new SimulatedMaster(), { help: "" });
    host.authority = () => (host.orders.length === 1 ? failure("400 :: accountDoesNotExist") : host.chain());

    expect(await order(host.master, NAME, 1)).toEqual({ chain: host.chain() });
    expect(host.orders.map(({ words }) => words.join(" ").split(" --")[0])).toEqual([
      "lego run",
      "lego accounts register",
      "lego accounts keyrollover",
      "lego run",
    ]);
  });

  it("has the authority's reason in its log", async () => {
    const host = Object.assign(new SimulatedMaster(), {
      help: "",
      authority: () => failure('403 :: no "TXT"'),
    });

    expect(await order(host.master, NAME, 1)).toEqual({ refusal: '403 :: no "TXT"' });
  });
});
