import { readFileSync } from "node:fs";

import { NodeSandbox } from "./node-sandbox";

const PORTS = "ports:[80-80,31000-32000]";

/** MiB of this computer that an agent would offer: without an eighth, and without 1 GiB for the node itself. */
const MIB = Math.floor(
  (Number(/^MemTotal: *(\d+) kB$/m.exec(readFileSync("/proc/meminfo", "utf8"))?.[1]) * 7) / 8 / 1024 - 1024,
);

describe("the resources of a host that is renewed", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    sandbox.command("nproc", "echo 4");
  });
  afterEach(() => sandbox.remove());

  /** Sets the facts twice, as a second run must change nothing. */
  async function offered(declared: string, known?: string): Promise<string> {
    sandbox.write(
      "etc/cdktf-mesos/node.env",
      `NODE_ROLE=agent\nHOST_ADDRESS=\nMESOS_RESOURCES="${declared}"\n`,
    );
    sandbox.write("etc/cdktf-mesos/facts.env", known === undefined ? "" : `MESOS_RESOURCES="${known}"\n`);
    const configure = 'node_settings; node_write "$NODE_ETC/facts.env" 0644 place_facts';
    const script = `${configure}; ${configure}; node_settings; printf %s "$MESOS_RESOURCES"`;
    return (await sandbox.shell(["node", "place"], script)).stdout;
  }

  it("are counted if it has offered none", async () => {
    expect(await offered(`${PORTS};format-7:1`)).toBe(`cpus:4;mem:${MIB};${PORTS};format-7:1`);
  });

  it.each([
    ["counted", `${PORTS};format-7:1`],
    ["declared smaller", "cpus:1;mem:512;ports:[80-80];format-7:1"],
  ])("get a new level, and none shrinks or goes, if they are %s", async (_, declared) => {
    const known = `cpus:8;mem:99999;${PORTS};old-format-7:1`;

    expect(await offered(declared, known)).toBe(`${known};format-7:1`);
  });
});

describe("count-resources", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    sandbox.command("nproc", "echo 4");
  });
  afterEach(() => sandbox.remove());

  /** Makes the agent start on a host with these resources, and returns what it then offers. */
  async function offered(declared: string, known: string): Promise<string | undefined> {
    sandbox.settings({ MESOS_RESOURCES: known });
    sandbox.write("etc/cdktf-mesos/node.env", `NODE_ROLE=agent\nMESOS_RESOURCES="${declared}"\n`);
    expect((await sandbox.node("count-resources")).code).toBe(0);
    return /^MESOS_RESOURCES="(.*)"$/m.exec(sandbox.read("etc/cdktf-mesos/facts.env"))?.[1];
  }

  it.each([
    ["agent", 1990, 717],
    ["master agent", 1850, 1233],
    ["master agent", 1990, 1326],
    ["master agent", 8000, 5720],
  ])("counts for the roles %s with %i MiB an offer of %i", async (roles, all, offer) => {
    sandbox.memory("lib/place.sh", all);

    expect((await sandbox.shell(["node", "place"], `NODE_ROLE="${roles}" place_memory`)).stdout).toBe(
      `${offer}\n`,
    );
  });

  it("has the agent offer the added resources, once after each boot", async () => {
    expect(await offered(PORTS, `cpus:2;mem:1;${PORTS}`)).toBe(`cpus:4;mem:${MIB};${PORTS}`);
    expect(await offered(PORTS, `cpus:2;mem:1;${PORTS}`)).toBe(`cpus:2;mem:1;${PORTS}`);
  });

  it.each([
    ["declared", `cpus:1;mem:512;${PORTS}`, `cpus:1;mem:512;${PORTS}`],
    ["almost the same", PORTS, `cpus:4;mem:${MIB + 20};${PORTS}`],
  ])("keeps resources that are %s", async (_, declared, known) => {
    expect(await offered(declared, known)).toBe(known);
  });
});
