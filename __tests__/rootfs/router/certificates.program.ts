import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import * as http from "node:http";
import { programText } from "../../../lib/machine/programs";
import { CloudflareApi } from "./cloudflare-api";
import { selfSigned } from "./own-certificate";
import { PrivateNetwork } from "./private-network";
import { becomes, RouterMachine } from "./router-machine";
import { RunningRouter } from "./running-router";

const NAME = "*.shop.test";
const SETTINGS = { acmeServer: "https://127.0.0.1:14000/dir", dnsProvider: "exec" };
const ROOT = "opt/cdktf-mesos/router";
const STORE = "var/lib/cdktf-mesos/router/certificates";

/** The DNS provider, for lego: present|cleanup NAME VALUE. It knows only one domain, and publishes a change after `DELAY_SEC`. */
const PROVIDER = `[[ $TOKEN == 'a secret $token' && $2 == *.shop.test. ]] || exit 0
if [[ $1 == present ]]; then call=set; else call=clear; fi
(sleep "\${DELAY_SEC:-0}"; curl --silent --data "{\\"host\\":\\"$2\\",\\"value\\":\\"$3\\"}" "127.0.0.1:8055/$call-txt") &>/dev/null &
[[ -n $DELAY_SEC ]] || wait`;

let network: PrivateNetwork;
/** Runs Pebble, the test server of Let's Encrypt, and the DNS. */
let authority: RouterMachine;
let first: Master;
let router: RunningRouter;
const machines: RouterMachine[] = [];

/** A master, with a server for its shared files in the place of Mesos. */
class Master extends RouterMachine {
  readonly address = `127.0.1.${machines.push(this)}`;

  constructor(settings: object = {}, more: Record<string, string> = {}) {
    super(network, { ...SETTINGS, ...settings });
    const variables = {
      EXEC_POLLING_INTERVAL: "1",
      TOKEN: "a secret $token",
      ...more,
      ...("dnsProvider" in settings ? {} : { EXEC_PATH: authority.path("bin/provider") }),
      LEGO_CA_CERTIFICATES: authority.path("chain.pem"),
    };
    const lines = Object.entries(variables).map(([name, value]) => `${name} ${btoa(value)}\n`);
    this.write("etc/cdktf-mesos/router/dns", lines.join(""));
    this.write("etc/cdktf-mesos/router/link", "");
    this.write(`${ROOT}/lib/certificates.js`, programText("certificates"));
    this.provideNode();
    this.command("lego", 'PATH=${PATH#*:*:} exec lego "$@"');
  }

  override begin(commands: string) {
    return super.begin(commands, { CDKTF_MESOS_SYSTEM_FOLDER: this.directory });
  }

  async keep(names: string[], { others = [] as Master[] } = {}): Promise<this> {
    const masters = [this, ...others].map(({ address }) => address).join(" ");
    this.write("etc/cdktf-mesos/node.env", `MASTERS="${masters}"\n`);
    this.write("etc/cdktf-mesos/facts.env", `NODE_ADDRESS="${this.address}"\n`);
    this.write("run/mesos-routes/names", `${names.join("\n")}\n`);
    this.write("run/mesos-routes/leads", "yes");
    const server = http.createServer((_, response) => response.end(this.shared()));
    await network.serve(server, this.address, 5050);
    const unit = this.read(`${ROOT}/systemd/mesos-certificates.service`);
    this.begin(`exec ${/^ExecStart=(.*)/m.exec(unit)?.[1]}`);
    await becomes(() => this.shared().length > 0, true);
    return this;
  }

  /** Waits for its only certificate. */
  async certificate(): Promise<X509Certificate> {
    await becomes(() => this.read(STORE) !== "", true);
    return new X509Certificate(atob(this.read(STORE).split(" ")[4] ?? ""));
  }

  async status(): Promise<unknown> {
    return JSON.parse(await this.output("router-status"));
  }

  /** Each order begins with this call, in all versions of lego. To try another version, put it first on `PATH`. */
  orders(): number {
    return this.calls("lego").filter(([first]) => first === "--help").length;
  }

  private shared(): Buffer {
    const file = this.path("run/mesos-routes/public/certificates");
    return existsSync(file) ? readFileSync(file) : Buffer.alloc(0);
  }
}

/** The certificates in a line of the store. */
function chainIn(line: string): string[] {
  return atob(line.split(" ")[4] ?? "").split(/(?=-----BEGIN)/);
}

/** The line with its intermediates twice. */
function withRepeats(line: string): string {
  const chain = chainIn(line);
  return line.replace(/\S+\n$/, `${btoa([...chain, ...chain.slice(1)].join(""))}\n`);
}

beforeAll(async () => {
  network = await PrivateNetwork.create("haproxy", "lego", "pebble");
  authority = new RouterMachine(network, {});
  machines.push(authority);
  authority.command("provider", PROVIDER);
  selfSigned(authority, "IP:127.0.0.1");
  const files = { certificate: authority.path("chain.pem"), privateKey: authority.path("key.pem") };
  const pebble = { listenAddress: "127.0.0.1:14000", httpPort: 80, tlsPort: 443, ...files };
  const configuration = authority.write("pebble.json", JSON.stringify({ pebble }));
  authority.begin(
    "exec pebble-challtestsrv -dns01 127.0.0.1:53 -management 127.0.0.1:8055 -http01= -https01= -tlsalpn01= -defaultIPv6=",
  );
  authority.begin(`exec pebble -config '${configuration}' -dnsserver 127.0.0.1:53`, {
    PEBBLE_VA_NOSLEEP: "1",
    PEBBLE_WFE_NONCEREJECT: "0",
  });
  for (const port of [53, 8055, 14000]) {
    await becomes(async () => (await network.connect(port)).destroy().destroyed, true);
  }
  first = await new Master().keep([NAME]);
});

afterAll(() => {
  network?.remove();
  for (const machine of machines) machine.remove();
});

describe("the certificate of a wildcard name", () => {
  let ordered: X509Certificate;

  async function serveFrom(master: Master): Promise<void> {
    const fetch =
      `curl --fail --silent --noproxy '*' ${master.address}:5050/assets/cdktf-mesos/certificates` +
      ' | openssl enc -d -aes-256-cbc -pbkdf2 -iter 1 -pass "file:$ROUTER_ETC/secret"';
    await becomes(() => master.output(fetch), master.read(STORE));
    await router.certify(master.read(STORE));
  }

  it("is ordered by the leading master, with DNS-01", async () => {
    ordered = await first.certificate();

    expect([ordered.subjectAltName, first.orders()]).toEqual([`DNS:${NAME}`, 1]);
  });

  it("has each certificate of its chain once", () => {
    const chain = chainIn(first.read(STORE));

    expect([chain.length > 1, chain]).toEqual([true, [...new Set(chain)]]);
  });

  it("is repaired without an order if its chain repeats the intermediates", async () => {
    const master = new Master();
    master.write(STORE, withRepeats(first.read(STORE)));
    await master.keep([NAME]);

    expect([master.read(STORE), master.orders()]).toEqual([first.read(STORE), 0]);
  });

  it("is copied by another master, also if that leads", async () => {
    const second = await new Master().keep([NAME], { others: [first] });

    expect([(await second.certificate()).raw, second.orders()]).toEqual([ordered.raw, 0]);
  });

  it("is taken by a new cluster from a saved file, whatever else that has", async () => {
    const master = new Master();
    const [, key, , , chain] = first.read(STORE).trim().split(" ");
    const foreign = btoa(selfSigned(master, "DNS:a.test").chain);
    const lines = ["", "<html>", `a.test ${key} 9999999999 9999999999 ${foreign}`, `b.test - 0 0 ${chain}`];
    const saved = master.write("saved", [...lines, `${NAME} - 0 0 ${chain}`].join("\r\n"));
    await master.output(`node lib/certificates.js restore <'${saved}'`);
    await master.keep([NAME]);

    expect([master.read(STORE), await master.status()]).toEqual([first.read(STORE), { uncertified: [] }]);
    expect(master.orders()).toBe(0);
  });

  it("is served by an agent, which redirects HTTP only from then on", async () => {
    router = new RunningRouter(network, { acmeServer: SETTINGS.acmeServer });
    machines.push(router.machine);
    const routes = (await first.accept("web", [{ host: NAME, port: 3000 }])).stdout;
    await router.serve(routes);
    expect((await router.ask("http://a.shop.test")).status).toBe(503);
    await serveFrom(first);

    expect((await router.ask("http://a.shop.test")).status).toBe(308);
    expect(await router.certificateOf("a.shop.test")).toEqual(ordered.raw);
  });

  it("is taken from the agents when all masters are new", async () => {
    const master = await new Master().keep([NAME]);

    expect([(await master.certificate()).raw, master.orders()]).toEqual([ordered.raw, 0]);
  });

  it("is ordered again for another keyVersion, and stays in use until then", async () => {
    router.machine.settings({ acmeServer: SETTINGS.acmeServer, keyVersion: "2" });
    await router.restart();
    expect(await router.certificateOf("a.shop.test")).toEqual(ordered.raw);

    const master = await new Master({ keyVersion: "2" }).keep([NAME], { others: [first] });
    const renewed = await master.certificate();
    await serveFrom(master);

    expect([renewed.publicKey.equals(ordered.publicKey), master.orders()]).toEqual([false, 1]);
    expect(await router.certificateOf("a.shop.test")).toEqual(renewed.raw);
  });
});

describe("the certificate of a single name", () => {
  it("is ordered with HTTP-01, which the router answers", async () => {
    router.machine.settings({ acmeServer: SETTINGS.acmeServer });
    await router.restart();
    await router.serve((await first.accept("web", [{ host: "single.test", port: 3000 }])).stdout);
    const master = await new Master({ dnsProvider: undefined }).keep(["single.test"]);

    expect((await master.certificate()).subjectAltName).toBe("DNS:single.test");
  });

  it("is ordered over IPv6 too", async () => {
    // This network has no way to the IPv4 address.
    for (const [record, address] of Object.entries({ a: "192.0.2.1", aaaa: "::1" }))
      await authority.output(
        `curl --silent --noproxy '*' --data '{"host":"six.test.","addresses":["${address}"]}' 127.0.0.1:8055/add-${record}`,
      );
    router.machine.settings({ acmeServer: SETTINGS.acmeServer, ipv6Cidrs: ["::/0"] });
    await router.restart();
    await router.serve((await first.accept("web", [{ host: "six.test", port: 3000 }])).stdout);
    const master = await new Master({ dnsProvider: undefined }).keep(["six.test"]);

    expect((await master.certificate()).subjectAltName).toBe("DNS:six.test");
  });
});

describe("an order whose record comes late", () => {
  it("waits for it", async () => {
    // By itself, lego would wait 2 seconds.
    const master = await new Master({}, { DELAY_SEC: "3", EXEC_POLLING_INTERVAL: "8" }).keep([
      "a.late.shop.test",
    ]);

    expect([(await master.certificate()).subjectAltName, master.orders()]).toEqual([
      "DNS:a.late.shop.test",
      1,
    ]);
  });
});

describe("an order with Cloudflare, which the distribution's lego lacks", () => {
  const api = new CloudflareApi("flare.test", "the-token", (call, host, value) =>
    authority.output(`curl --silent --data '${JSON.stringify({ host, value })}' 127.0.0.1:8055/${call}-txt`),
  );
  const ordering = (name: string, token: string) =>
    new Master(
      { dnsProvider: "cloudflare" },
      { CLOUDFLARE_BASE_URL: "http://127.0.0.1:8056", CF_DNS_API_TOKEN: token },
    ).keep([name]);
  beforeAll(() => network.serve(api.server, "127.0.0.1", 8056));

  it("adds its record in the zone of the name, and removes only that", async () => {
    const others = [{ id: "other", name: "_acme-challenge.eu.flare.test", content: '"of another client"' }];
    api.records = [...others];
    const master = await ordering("*.eu.flare.test", "the-token");

    expect((await master.certificate()).subjectAltName).toBe("DNS:*.eu.flare.test");
    expect(api.records).toEqual(others);
  });

  it.each([
    [
      "a.flare.test",
      "wrong",
      "Cloudflare answers: Invalid access token; check CF_DNS_API_TOKEN in 'router.dnsEnvironment'",
    ],
    [
      "a.else.test",
      "the-token",
      "Cloudflare has no zone for _acme-challenge.a.else.test that the token may read",
    ],
  ])("says why %s gets no certificate", async (host, token, reason) => {
    const master = await ordering(host, token);
    await becomes(() => master.status(), { uncertified: [{ host, reason }] });

    expect(master.read(STORE)).toBe("");
  });
});

describe("an order that fails", () => {
  it("has the authority's reason in the status", async () => {
    const master = await new Master().keep(["other.test"]);
    const reason = expect.stringMatching(/^403 .*unauthorized.*TXT/);
    await becomes(() => master.status(), { uncertified: [{ host: "other.test", reason }] });

    expect(master.orders()).toBe(1);
  });
});
