import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { App } from "cdktf";
import { enforcePolicy } from "../../development/real-provider/enforced-policy";
import { writeOneProject } from "../../development/real-provider/one-project";
import { LoadBalancer } from "../../lib";
import { storedKeyPair } from "../../simulation/aws/account/key-pair";
import { type Moto, startMoto } from "../../simulation/aws/moto/moto";
import { guideActions, settingsActions } from "../support/documented-permissions";
import { testCluster, testStack } from "../support/stacks";
import { runProgram } from "../support/terraform";
import { terraformEnvironment } from "./terraform-environment";

const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-real-"));
let moto: Moto;

beforeAll(async () => (moto = await startMoto(join(folder, "calls.log"))));
afterAll(async () => {
  await moto.close();
  rmSync(folder, { recursive: true });
});

/** Synthesizes a cluster with all that IPv6 changes: a master that runs tasks, an agent and a load balancer. */
function declare(cidrs: string[]): void {
  const stack = testStack();
  const { privateKeyFile } = storedKeyPair(folder, "test");
  const props = { mastersRunTasks: true, agentCount: 1, router: { cidrs }, ssh: { privateKeyFile } };
  new LoadBalancer(stack, "Balancer", { cluster: testCluster(stack, props), port: 8080, cidrs });
  const app = App.of(stack);
  app.synth();
  writeOneProject(folder, { test: join(app.outdir, "stacks/test") }, {}, {});
}

it("the real provider, with the guide's policy, turns IPv6 on and off in place", async () => {
  const keys = await enforcePolicy(moto, [...guideActions(), ...settingsActions()]);
  const env = { ...terraformEnvironment(folder, moto.url), ...keys };
  /** Deploys, and returns the changes of AWS resources by their types. */
  const deploy = async (...cidrs: string[]): Promise<string[]> => {
    declare(cidrs);
    await runProgram("terraform", ["get"], { cwd: folder, env });
    const args = ["apply", "-no-color", "-auto-approve", "-parallelism=30"];
    const { code, output } = await runProgram("terraform", args, { cwd: folder, env });
    expect([code, /^Error: [^]*/m.exec(output)?.[0]]).toEqual([0, undefined]);
    const lines = output.matchAll(/^ {2}# module\.test\.(aws_\w+)\S* (?:will|must) be (\w+)/gm);
    return [...new Set([...lines].map(([, type, change]) => `${type} ${change}`))].sort();
  };
  const addressed = ["aws_instance", "aws_lb", "aws_network_interface"].map((type) => `${type} updated`);
  const ways = ["aws_route", "aws_vpc_security_group_egress_rule", "aws_vpc_security_group_ingress_rule"];
  await deploy("0.0.0.0/0");

  expect(await deploy("0.0.0.0/0", "::/0")).toEqual(
    [...addressed, "aws_subnet updated", "aws_vpc updated", ...ways.map((type) => `${type} created`)].sort(),
  );
  expect(await deploy("0.0.0.0/0", "::/0")).toEqual([]);
  expect(await deploy("0.0.0.0/0")).toEqual(
    [...addressed, ...ways.map((type) => `${type} destroyed`)].sort(),
  );
  expect(await deploy("0.0.0.0/0")).toEqual([]);
});
