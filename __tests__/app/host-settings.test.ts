import { readFileSync } from "node:fs";
import { join } from "node:path";

import { HostsStack, SockShopStack, StateLocation } from "../../lib/app/index";
import { readHosts, settingsWithHosts } from "../../lib/app/settings/host-settings";
import { readSettings } from "../../lib/app/settings/read-settings";
import type { HostSettings } from "../../lib/app/settings/context-objects";
import { testApp } from "../support/stacks";
import { configurationOf } from "../support/template";

const HOSTS = {
  user: "me",
  masters: ["192.168.1.11"],
  agents: ["192.168.1.12", { host: "192.168.1.13", address: "203.0.113.9", instanceId: "2" }],
};

const read = (hosts: unknown, others: Record<string, unknown> = {}) =>
  readHosts({ hosts, ...others }, readSettings({}, others));

/** Both stacks with these hosts. */
function stacks(hosts: object, context: Record<string, unknown> = {}) {
  const [app, state, given] = [testApp(), StateLocation.from("/", undefined), readSettings({}, context)];
  for (const [key, value] of Object.entries(context)) app.node.setContext(key, value);
  const read = readHosts({ hosts }, given) as HostSettings;
  const settings = settingsWithHosts(given, read);
  const mesos = new HostsStack(app, "mesos", settings, state, read);
  return { mesos, shop: new SockShopStack(app, "sock-shop", settings, state) };
}

describe("context.hosts", () => {
  it("gets no advice about settings that only AWS has", () => {
    const { mesos } = stacks(HOSTS, { tags: { a: "b" }, region: "eu-west-1", sshPort: 2222 });

    expect(mesos.node.metadata.map(({ data }) => String(data).split(" ")[0])).toEqual(["context.sshPort"]);
  });

  it.each([
    [{}, false],
    [{ tls: false }, false],
    [{ tls: true }, true],
  ])("gives Mesos TLS only on request, because it uses Weave's network: %j", (context, hasTls) => {
    const { resource, variable } = configurationOf(stacks(HOSTS, context).mesos);

    expect([JSON.stringify(resource).includes("TLS_AUTHORITY_KEY"), variable.tls.default]).toEqual([
      hasTls,
      hasTls,
    ]);
  });

  it("makes the cluster on these hosts, without AWS", () => {
    const { mesos, shop } = stacks(HOSTS);
    const { provider, output, variable } = configurationOf(mesos);

    expect(Object.keys(provider)).toEqual(["null", "terraform"]);
    expect(output.agent_addresses.value).toEqual(["192.168.1.12", "192.168.1.13"]);
    expect(output.cluster.value).toMatchObject({
      ssh_user: "me",
      master_url: "zk://10.47.255.240:2181/mesos",
      master_role_arn: "",
      agents: [
        { host: "192.168.1.12", instance_id: "192.168.1.12" },
        { host: "192.168.1.13", instance_id: "192.168.1.13_2" },
      ],
    });
    expect([variable.agent_count.default, variable.aws_key_name.default]).toEqual([2, "none"]);
    expect(Object.keys(configurationOf(shop).provider)).toEqual(["null", "terraform"]);
  });

  it("takes both stacks and the outputs through a jump host, to a master with a login of its own", () => {
    const { mesos, shop } = stacks({
      ...HOSTS,
      masters: [{ name: "boss", host: "192.168.1.11", port: 2201, user: "ops", privateKeyFile: "~/ops key" }],
      bastion: { host: "203.0.113.20", port: 2200, user: "jumper", privateKeyFile: "/jump" },
    });
    const { output } = configurationOf(mesos);

    for (const text of [mesos, shop].map((stack) => JSON.stringify(configurationOf(stack)))) {
      expect(text.replaceAll("\\", "")).toContain(
        '"hosts":[{"host":"192.168.1.11","name":"boss","user":"ops","port":"2201","keyFile":"~/ops key"}',
      );
      expect(text.replaceAll("\\", "")).toMatch(
        /"bastion":\{"host":"203.0.113.20","port":"\d+","user":"jumper","keyFile":"\/jump"/,
      );
    }
    expect(output.cluster.value).toMatchObject({
      masters: [{ name: "boss", instance_id: "boss", port: 2201, user: "ops", key_file: "~/ops key" }],
      bastion: { host: "203.0.113.20", port: 2200, user: "jumper", key_file: "/jump" },
    });
    expect(output.ssh.value).toMatch(
      /-p 2200 jumper@203\.0\.113\.20 .*~\/ops key.* -p 2201 ops@192\.168\.1\.11$/,
    );
  });

  it("names add-masters when the shop refuses another number of masters", () => {
    expect(JSON.stringify(configurationOf(stacks(HOSTS).shop))).toMatch(
      /masterCount is 1, but [^}]*}[^}]*}[^}]*add-masters/,
    );
  });

  it("fits the shop on agents of the documented size, but not on smaller ones", () => {
    const manual = readFileSync(join(__dirname, "../../docs/reference/sock-shop.md"), "utf8");
    const find = (pattern: RegExp) => (pattern.exec(manual) ?? []).slice(1).map(Number);
    const [cpus = 0] = find(/^\| processors \| 1 for the master, (\d+) for each agent \|$/m);
    const [gigabytes = 0] = find(/^\| memory \| 1 GB for the master, (\d+) GB for each agent \|$/m);
    const [allCpus = 0, allMiB = 0] = find(/together they must offer ([\d.]+) processors and (\d+) MiB/);
    const shopOn = (agentCpus: number, agentMemoryMiB: number) => () =>
      configurationOf(stacks(HOSTS, { agentCpus, agentMemoryMiB }).shop);

    expect(shopOn(cpus, Math.floor((gigabytes * 1e9 * 7) / 8 / 2 ** 20 - 1024))).not.toThrow();
    expect(shopOn(1, 9999)).toThrow(`got ${allCpus} cpus of tasks`);
    expect(shopOn(9, allMiB / 2 - 1)).toThrow(`got ${allMiB} MiB of tasks`);
  });

  it("lists the ports for a firewall of the owner", () => {
    const { output } = configurationOf(stacks({ ...HOSTS, firewall: false }).mesos);

    expect(output.ports_to_open.value).toContain(
      "agents: tcp 6783 from all hosts of the cluster: Weave peers exchange topology and address ranges",
    );
    expect(configurationOf(stacks(HOSTS).mesos).output).not.toHaveProperty("ports_to_open");
  });

  it("may be missing", () => {
    const settings = readSettings({});

    expect(read(undefined)).toBeUndefined();
    expect(settingsWithHosts(settings, undefined)).toBe(settings);
  });

  it.each<[string, unknown, string]>([
    [
      "no object",
      ["a"],
      `context.hosts in cdktf.json must be an object with user, masters and agents, got ["a"]`,
    ],
    ["an unknown key", { ...HOSTS, agent: [] }, "context.hosts.agent in cdktf.json is not a key"],
    [
      "no user",
      { ...HOSTS, user: undefined },
      "context.hosts.user in cdktf.json must be the user that logs in to the hosts, got undefined",
    ],
    [
      "a text as list",
      { ...HOSTS, agents: "192.168.1.12" },
      `context.hosts.agents in cdktf.json must be a list of hosts like ["192.168.1.11"], got "192.168.1.12"`,
    ],
    [
      "a host without address",
      { ...HOSTS, masters: [{ address: "a" }] },
      `context.hosts.masters[0] in cdktf.json must be an address, or an object with host, and maybe port, user, privateKeyFile, name, address and instanceId, got {"address":"a"}`,
    ],
    [
      "a text as firewall",
      { ...HOSTS, firewall: "no" },
      `context.hosts.firewall in cdktf.json must be true or false, got "no"`,
    ],
    [
      "a text as list of those that are gone",
      { ...HOSTS, gone: "192.168.1.13" },
      `context.hosts.gone in cdktf.json must be a list of addresses like ["192.168.1.13"], got "192.168.1.13"`,
    ],
  ])("refuses %s", (_, hosts, message) => {
    expect(() => read(hosts)).toThrow(message);
  });

  it("refuses settings that only machines on AWS have", () => {
    expect(() => read(HOSTS, { agentGroups: {} })).toThrow(
      /agentGroups .*not go together with context\.hosts/,
    );
    expect(() => read(HOSTS, { agentCount: 2 })).toThrow(
      /agentCount .*context\.hosts.*unset CDKTF_MESOS_AGENT_COUNT/,
    );
    expect(() => read(HOSTS, { taskLogDays: 30 })).toThrow(
      /^taskLogDays \(.*\) does not go together with context\.hosts in cdktf\.json; remove it there/,
    );
  });
});
