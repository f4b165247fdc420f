import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, Testing } from "cdktf";

import { HostCluster } from "../../../../lib";
import { onEach } from "../../../../client/cluster/ssh/run";
import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import { outdatedHosts, renewHost } from "../../../../cli/commands/renew/hosts";
import { applyShown } from "../../../../cli/deploy/apply";
import type { StackRunner } from "../../../../client/terraform/stack-runner";
import type { Template } from "../../../../client/stacks/template";
import { testApp } from "../../../support/stacks";

jest.mock("../../../../cli/deploy/apply");
jest.mock("../../../../client/cluster/ssh/run", () => ({ onEach: jest.fn() }));

const [MASTER, AGENT] = ["192.168.1.11", "192.168.1.12"];
const CLUSTER = { masters: [MASTER], agents: [AGENT] } as unknown as DeployedCluster;

const stack = new TerraformStack(testApp(), "home");
new NullProvider(stack, "Null");
new HostCluster(stack, "Mesos", {
  clusterName: "home",
  masters: [{ host: MASTER }],
  agents: [{ host: AGENT }],
  ssh: { privateKeyFile: "~/.ssh/id_ed25519", user: "me" },
});
const synthesized = Testing.synth(stack);
const template = JSON.parse(synthesized) as Template;

/** Makes the hosts answer with their declared settings, changed by a function. */
function hostsHave(change: (settings: string, host: string) => string, status = 0): void {
  const declared = (synthesized.match(/"CLUSTER_NAME=.*"/g) ?? []).map((text) => JSON.parse(text) as string);
  const of = (host: string) => declared.find((one) => one.includes(host === MASTER ? '"master"' : '"agent"'));
  jest
    .mocked(onEach)
    .mockImplementation((_cluster, hosts) =>
      Promise.resolve(
        hosts.map((host) => ({ host, status, stdout: change(of(host) ?? "", host), stderr: "no route" })),
      ),
    );
}

const older = (settings: string) => settings.replace(/NODE_GENERATION="\w+"/, 'NODE_GENERATION="old"');

describe("the outdated hosts", () => {
  it("are none if all match their declarations", async () => {
    hostsHave((settings) => settings);

    expect(await outdatedHosts(template, CLUSTER)).toEqual([]);
  });

  it("are those with other files, agents first, each with the resource that sets it up", async () => {
    hostsHave(older);

    expect(await outdatedHosts(template, CLUSTER)).toMatchObject([
      {
        name: "agent-1",
        address: expect.stringMatching(/^null_resource\.Mesos_192168112_Node_/),
        canChange: true,
      },
      {
        name: "master-1",
        address: expect.stringMatching(/^null_resource\.Mesos_Master1_Node_/),
        canChange: true,
      },
    ]);
  });

  it("include one whose renewal was interrupted", async () => {
    hostsHave((settings, host) => (host === MASTER ? `${settings}UNFINISHED="true"\n` : settings));

    expect(await outdatedHosts(template, CLUSTER)).toMatchObject([
      { name: "master-1", reason: "its last renewal has not ended", canChange: true },
    ]);
  });

  it("cannot change in place if Weave's encryption differs", async () => {
    hostsHave((settings) => older(settings).replace('ENCRYPTED="true"', 'ENCRYPTED="false"'));

    expect((await outdatedHosts(template, CLUSTER))[0]).toMatchObject({
      reason: "WEAVE_ENCRYPTED false, now true, which cannot change in place; give it another instanceId",
      canChange: false,
    });
  });

  it("are unknown while a host does not answer", async () => {
    hostsHave(() => "", 255);

    await expect(outdatedHosts(template, CLUSTER)).rejects.toThrow(
      "the settings of agent-1 cannot be read: no route",
    );
  });

  it("are not looked for on AWS", async () => {
    jest.mocked(onEach).mockClear();

    expect(await outdatedHosts({}, CLUSTER)).toEqual([]);
    expect(onEach).not.toHaveBeenCalled();
  });
});

describe("the renewal of a host", () => {
  const HOST = { name: "agent-1", address: "null_resource.Node", reason: "", canChange: true };

  /** A stack whose plan replaces these resources. */
  function replacing(...addresses: string[]) {
    const changes = addresses.map((address) => ({ address, change: { actions: ["delete", "create"] } }));
    jest.mocked(applyShown).mockClear();
    return { withPlan: jest.fn((_, use) => use({ plan: { resource_changes: changes } })) };
  }

  it("applies a plan that is limited to its setup", async () => {
    const folder = replacing(HOST.address, "terraform_data.Mesos_PrivateKey_1");
    await renewHost(folder as unknown as StackRunner, HOST);

    expect(folder.withPlan.mock.calls[0]?.[0]).toEqual({ replaced: [HOST.address], targets: [HOST.address] });
    expect(applyShown).toHaveBeenCalledTimes(1);
  });

  it("is refused if it would clean a host", async () => {
    const folder = replacing(HOST.address, "terraform_data.AgentRemoval");

    await expect(renewHost(folder as unknown as StackRunner, HOST)).rejects.toThrow(
      "remove or replace terraform_data.AgentRemoval;",
    );
    expect(applyShown).not.toHaveBeenCalled();
  });
});
