import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformStack, Testing } from "cdktf";

import { HostCluster, type HostClusterProps, MesosTask } from "../../../lib";
import { connectionsIn } from "../../../simulation/terraform/connections";
import { allLocalProvisionersOf, allResourcesOf, type Template } from "../../../client/stacks/template";
import { testApp } from "../../support/stacks";

const SSH = { privateKeyFile: "/keys/all", user: "me" };

/** A cluster with a router, and a task with a volume on the agent 192.168.1.12. */
function synthesize(props: Partial<HostClusterProps> = {}): Template {
  const stack = new TerraformStack(testApp(), "home");
  new NullProvider(stack, "Null");
  const cluster = new HostCluster(stack, "Mesos", {
    clusterName: "home",
    ssh: SSH,
    router: { cidrs: [] },
    masters: [{ host: "192.168.1.11" }],
    agents: [{ host: "192.168.1.12" }],
    ...props,
  });
  const volumes = [{ volume: cluster.addVolume("data", { host: "192.168.1.12" }), path: "/data" }];
  new MesosTask(stack, "Web", { cluster, taskName: "web", image: "nginx:1", volumes });
  return JSON.parse(Testing.synth(stack)) as Template;
}

/** All that makes Terraform replace a resource, by its address. */
function identities(stack: Template): Record<string, string> {
  return Object.fromEntries(
    allResourcesOf(stack).map(({ address, args }) => [
      address,
      JSON.stringify([args.triggers, args.triggers_replace, Object.keys(args.for_each ?? {})]),
    ]),
  );
}

describe("hosts with names and logins of their own", () => {
  it("stay the same nodes at other addresses: they are checked, and agents learn where the master is", () => {
    const before = identities(synthesize());
    const moved = synthesize({
      masters: [{ name: "192.168.1.11", host: "10.0.0.1" }],
      agents: [{ name: "192.168.1.12", host: "10.0.0.2", port: 2222, user: "ops" }],
    });
    const after = identities(moved);
    const changed = Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key]);

    expect(changed.map((key) => key.replace(/_[0-9A-F]{8}$/, "")).sort()).toEqual([
      "null_resource.Mesos_192168112_Address",
      "null_resource.Mesos_Master1_Address",
      "null_resource.Mesos_Peers_192168112",
      "terraform_data.Mesos_Launcher_Release",
    ]);
    expect(JSON.stringify(moved)).toContain("follow-move 192.168.1.12 home 10.40.1.12");
    expect(JSON.stringify(moved)).toContain(
      '"Agent-192.168.1.12":"10.0.0.2/192.168.1.12/192.168.1.12/ops/2222/"',
    );
    expect(new Set(connectionsIn(moved).map(({ block }) => block.host))).toEqual(
      new Set(["10.0.0.1", "10.0.0.2"]),
    );
  });

  it("do not pass their user and key on to the bastion", () => {
    const stack = synthesize({
      ssh: { ...SSH, bastionHost: "203.0.113.20" },
      agents: [{ host: "192.168.1.12", port: 2222, user: "ops", privateKeyFile: "/keys/ops" }],
    });
    const to = (host: string) => connectionsIn(stack).find(({ block }) => block.host === host)?.block;

    expect(to("192.168.1.12")).toMatchObject({
      port: 2222,
      user: "ops",
      private_key: expect.stringContaining("/keys/ops"),
      bastion_port: 22,
      bastion_user: "me",
      bastion_private_key: expect.stringContaining("/keys/all"),
      host_key: expect.stringContaining('"192.168.1.12", 2222,'),
    });
    expect(to("192.168.1.11")).not.toHaveProperty("bastion_user");
    expect(allLocalProvisionersOf(stack)).toContainEqual({
      name: "check-private-key",
      input: expect.objectContaining({ others: ["/keys/ops"] }),
    });
  });

  const at = (port: number, name?: string) => ({ host: "203.0.113.7", port, name });

  it.each<[Partial<HostClusterProps>, string]>([
    [{ agents: [at(1), at(2)] }, `'agents.name' must be unique, got "203.0.113.7"`],
    [{ agents: [at(1, "a"), at(1, "b")] }, `'agents' must name each host once, got "203.0.113.7" again`],
    [{ agents: [at(1, "a_b")] }, `'agents.name' must be an IPv4 address or a name of at most 200 letters`],
    [
      { masters: [at(1, "a"), at(2, "b"), at(3, "c")] },
      `'masters.address' must differ for each master, got "203.0.113.7" again`,
    ],
    [
      { agents: [{ host: "192.168.1.12", name: "nas" }] },
      `got "192.168.1.12"; an agent with a name is known by that: "nas"`,
    ],
    [
      { ssh: { ...SSH, bastionUser: "jumper" } },
      `'ssh.bastionHost' must be set with 'bastionUser' or 'bastionPrivateKeyFile'`,
    ],
  ])("are refused: %j", (props, error) => {
    expect(() => synthesize(props)).toThrow(error);
  });
});
