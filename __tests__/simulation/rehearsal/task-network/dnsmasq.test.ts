import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as packet from "dns-packet";
import { hostsFile, serverLines } from "../../../../machines/agent/names/hosts";
import { answerFromFiles, TTL_SEC } from "../../../../simulation/rehearsal/task-network/dnsmasq";
import { temporaryDirectory } from "../support";

const AGENT = join(__dirname, "../../../../machines/rootfs/agent");
const REPLICAS = ["10.32.0.1", "10.32.0.2"];
const HOSTS = { app: ["240.1.2.3"], "tasks.app": REPLICAS, idle: [], "six.weave.local": ["fd00::1"] };

describe("the simulated dnsmasq", () => {
  const { directory: folder, remove } = temporaryDirectory();

  beforeAll(() => {
    const hosts = new Map(Object.entries(HOSTS).map(([name, all]) => [name, new Set(all)]));
    writeFileSync(`${folder}/hosts`, hostsFile(hosts));
    writeFileSync(`${folder}/servers`, `server=/weave.local/127.53.0.1\n${serverLines(hosts.keys(), [""])}`);
    writeFileSync(`${folder}/services`, "srv-host=_app._tcp.weave.local,app.weave.local,80,0,1\n");
  });
  afterAll(remove);

  function ask(name: string, type: packet.RecordType, hasFixedAddresses = true): unknown {
    const query = packet.encode({ type: "query", questions: [{ name, type }] });
    const answer = answerFromFiles({ folder, ttl: 5, hasFixedAddresses }, query);
    if (answer === undefined) return "forwarded";
    const { flags = 0, answers } = packet.decode(answer);
    return flags % 16 === 3 ? "unknown" : answers?.map((one) => "data" in one && one.data);
  }

  it.each<[string, packet.RecordType, unknown]>([
    ["App", "A", ["240.1.2.3"]],
    ["app", "AAAA", []],
    ["tasks.app", "A", REPLICAS],
    ["six.weave.local", "AAAA", ["fd00::1"]],
    ["_app._tcp.weave.local", "SRV", [{ target: "app.weave.local", port: 80, priority: 0, weight: 1 }]],
    ["idle", "A", "unknown"],
    ["a.b.weave.local", "A", "unknown"],
    ["example.app", "A", "forwarded"],
    ["example.com", "A", "forwarded"],
  ])("answers %s %s with %j", (name, type, expected) => expect(ask(name, type)).toEqual(expected));

  it("answers with the replicas if nothing translates a fixed address", () => {
    expect(ask("app", "A", false)).toEqual(REPLICAS);
  });

  it.each([
    ["opt/cdktf-mesos/bin/serve-names", TTL_SEC.agent],
    ["etc/systemd/system/mesos-aliases@.service", TTL_SEC.application],
  ])("has the time to live of %s", (file, ttl) => {
    expect(/local-ttl=(\d+)/.exec(readFileSync(join(AGENT, file), "utf8"))?.[1]).toBe(String(ttl));
  });
});
