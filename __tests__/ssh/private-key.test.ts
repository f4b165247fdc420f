import { Testing } from "cdktf";

import { importedCluster, testCluster, testStack } from "../support/stacks";
import { type Block, GUARDS } from "../support/template";

/** Resources that do not wait for the check of the private key, by their types and logical ids. */
function hasty(stack: ReturnType<typeof testStack>): string[] {
  const resources: Record<string, Record<string, Block>> = JSON.parse(Testing.synth(stack)).resource;
  return Object.entries(resources).flatMap(([type, blocks]) =>
    Object.entries(blocks)
      .filter(([id]) => !GUARDS.test(id))
      .filter(([, { depends_on = [] }]) => !depends_on.includes("terraform_data.Cluster_PrivateKey_7A75363C"))
      .map(([id]) => `${type}.${id}`),
  );
}

describe("checkPrivateKey", () => {
  it("comes before every resource of a cluster and its network", () => {
    const stack = testStack();
    testCluster(stack, { agentCount: 1 });

    expect(hasty(stack)).toEqual([
      "terraform_data.Cluster_PrivateKey_7A75363C",
      // it creates nothing, and ends a destroy
      "terraform_data.Cluster_Volumes_Kept_E0E6308B",
    ]);
  });

  it("comes before a connection to existing hosts", () => {
    const stack = testStack();
    importedCluster(stack);

    expect(hasty(stack)).toEqual(["terraform_data.Cluster_PrivateKey_7A75363C"]);
  });
});
