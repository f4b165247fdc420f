import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { TerraformResource, TerraformStack } from "cdktf";
import { type ClusterHost, HostCluster } from "../../lib";
import {
  describeTerraform,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";

const hostAt = (last: number): ClusterHost => ({ host: `127.0.0.${last}` });
const [BOTH, SECOND, MASTER, AGENT] = [hostAt(11), hostAt(12), hostAt(13), hostAt(14)];
const renewed = (host: ClusterHost) => ({ ...host, instanceId: "second" });

describeTerraform("the roles of live hosts", () => {
  let project: TerraformProject;

  beforeAll(async () => {
    project = await terraformProject();
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(project.directory, "key")]);
    expect(await declare([BOTH, SECOND, MASTER], [BOTH, SECOND, AGENT]).apply()).toMatchObject({ code: 0 });
  });
  afterAll(() => project.close());

  /** Its hosts are only records, so it has no provisioners. */
  function declare(masters: ClusterHost[], agents: ClusterHost[]): StackFolder {
    project.synth((app) => {
      const stack = new TerraformStack(app, "one");
      new NullProvider(stack, "Null");
      const ssh = { privateKeyFile: join(project.directory, "key") };
      new HostCluster(stack, "Cluster", { clusterName: "home", masters, agents, ssh });
      for (const one of stack.node.findAll())
        if (one instanceof TerraformResource) one.provisioners = undefined;
    });
    return project.stack("one");
  }

  it.each([
    ["agents", [BOTH, SECOND, MASTER], [SECOND, MASTER, AGENT], "127.0.0.13 is no agent"],
    ["masters", [hostAt(15), SECOND, AGENT], [BOTH, SECOND, AGENT], "127.0.0.14 is no master"],
  ])("stop a plan that adds one to the %s, or takes one out", async (list, masters, agents, refusal) => {
    const { code, output } = await declare(masters, agents).apply();

    const text = output.replace(/[\s│]+/g, " ");
    expect(code).toBe(1);
    expect(text).toContain(`${refusal}, and a live host keeps its roles. Remove it from '${list}'`);
    expect(text).toContain(
      `127.0.0.11 is master and agent, and a live host keeps its roles. Put it back into '${list}'`,
    );
    expect(text).not.toMatch(/Destroying\.\.\.|Creating\.\.\./);
  });

  it("change with another instanceId, and each host is cleaned before it is set up", async () => {
    const masters = [hostAt(15), renewed(SECOND), renewed(AGENT)];

    const { code, output } = await declare(masters, [renewed(BOTH), renewed(AGENT)]).apply();

    expect(output).toMatch(/Master1Removal\w+: Destruction complete.*1270011_Node\w+: Creating/s);
    expect(output).toMatch(
      /AgentRemoval\w+\["127.0.0.14"\]: Destruction complete.*Master3_Node\w+: Creating/s,
    );
    expect(code).toBe(0);
  });

  it("do not stop a destroy", async () => {
    const masters = [hostAt(15), renewed(SECOND), renewed(AGENT)];

    expect(await declare(masters, masters).destroy()).toMatchObject({ code: 0 });
  });
});
