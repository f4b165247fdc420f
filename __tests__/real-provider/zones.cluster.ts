import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AwsProvider } from "@cdktf/provider-aws/lib/provider";
import { Testing } from "cdktf";
import { enforcePolicy } from "../../development/real-provider/enforced-policy";
import { MachineImage } from "../../lib";
import { type Moto, startMoto } from "../../simulation/aws/moto/moto";
import { guideActions } from "../support/documented-permissions";
import { testCluster, testNetwork, testStack } from "../support/stacks";
import { runProgram } from "../support/terraform";
import { terraformEnvironment } from "./terraform-environment";

const folder = mkdtempSync(join(tmpdir(), "cdktf-mesos-real-"));
let moto: Moto;

beforeAll(async () => (moto = await startMoto(join(folder, "calls.log"))));
afterAll(async () => {
  await moto.close();
  rmSync(folder, { recursive: true });
});

it("the real provider, with the guide's policy, finds the zone of us-east-1 that has no t3", async () => {
  const stack = testStack();
  (stack.node.findChild("Aws") as AwsProvider).region = "us-east-1";
  testCluster(stack, {
    network: testNetwork(stack, { availabilityZones: ["us-east-1a", "us-east-1e"] }),
    image: MachineImage.fromId("ami-0123456789abcdef0", "ubuntu"),
    masterType: "t3.medium",
    agentType: "t3.large",
  });
  writeFileSync(join(folder, "cdk.tf.json"), Testing.synth(stack));
  const env = { ...terraformEnvironment(folder, moto.url), ...(await enforcePolicy(moto, guideActions())) };
  const { code, output } = await runProgram("terraform", ["plan", "-no-color"], { cwd: folder, env });

  const errors = output.replace(/\s+/g, " ").split("Error: ").slice(1);
  expect([code, errors]).toEqual([
    1,
    [
      expect.stringContaining(
        `"t3.large", which AWS does not offer in us-east-1e. These zones offer it: us-east-1a,`,
      ),
    ],
  ]);
});
