import { Fn, TerraformStack, TerraformVariable } from "cdktf";

import { MesosTask, TaskSecret } from "../../lib";
import { importedCluster, testApp, testCluster } from "../support/stacks";

describe("a secret of another stack", () => {
  const [shared, own] = ["shared", "own"].map((name) => new TerraformStack(testApp(), name)) as [
    TerraformStack,
    TerraformStack,
  ];
  const secretOf = (stack: TerraformStack, id: string) =>
    new TerraformVariable(stack, id, { sensitive: true }).stringValue;

  it("is refused, with the stack whose state would hold it", () => {
    const clusterSecret = Fn.sha256(secretOf(shared, "secret"));

    expect(() => testCluster(new TerraformStack(own, "machines"), { clusterSecret })).toThrow(
      `'clusterSecret' must come from the stack "own/machines", got a value of "shared", whose state would hold it in clear text`,
    );
  });

  it("is told apart from those of the same stack", () => {
    const [good, bad] = [secretOf(own, "good"), secretOf(shared, "bad")].map(TaskSecret.fromTerraform);
    const secrets = { GOOD: good as TaskSecret, BAD: bad as TaskSecret };
    const props = { cluster: importedCluster(own), taskName: "web", image: "nginx", secrets };

    expect(() => new MesosTask(own, "Web", props)).toThrow("'secrets.BAD' must come from");
  });
});
