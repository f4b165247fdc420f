import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { Resource as NullResource } from "@cdktf/provider-null/lib/resource";
import { Fn, LocalBackend, TerraformStack } from "cdktf";

import { FINGERPRINTS_TRIGGER } from "../../lib/contracts/spec-record";
import { generationTrigger, PRESERVE_GENERATION } from "../../lib/deployment/installation";
import { describeTerraform, type Json, type TerraformProject, terraformProject } from "../support/terraform";

describeTerraform("the fingerprints of a task", () => {
  let project: TerraformProject;

  beforeAll(async () => {
    project = await terraformProject();
  });
  afterAll(() => project.close());

  /** A resource for each case, with its spec and its fingerprints. There are none on a computer without the key. */
  function declare(cases: Record<string, readonly [spec: string, prints?: string]>) {
    project.synth((app) => {
      const stack = new TerraformStack(app, "one");
      new NullProvider(stack, "Null");
      new LocalBackend(stack, { path: "../../../one.tfstate" });
      for (const [id, [spec, prints]] of Object.entries(cases)) {
        const own: Record<string, string> = prints === undefined ? {} : { [FINGERPRINTS_TRIGGER]: prints };
        const triggers = { spec, "spec.image": Fn.sensitive("app:1"), ...own, ...generationTrigger() };
        new NullResource(stack, id, { triggers, lifecycle: PRESERVE_GENERATION });
      }
    });
    return project.stack("one");
  }

  it("change no plan if they differ, appear or vanish, and follow an update", async () => {
    const deployed = declare({ other: ["1", "a"], found: ["1"], missing: ["1", "a"], updated: ["1", "a"] });
    expect(await deployed.apply()).toMatchObject({ code: 0 });

    const edited = declare({ other: ["1", "b"], found: ["1", "b"], missing: ["1"], updated: ["2", "b"] });
    const changes: Json[] = (await edited.planJson()).resource_changes;

    expect(changes).toHaveLength(4);
    expect(changes.filter(({ change }) => change.actions.join() !== "no-op")).toMatchObject([
      { name: "updated", change: { after: { triggers: { [FINGERPRINTS_TRIGGER]: "b" } } } },
    ]);
  });
});
