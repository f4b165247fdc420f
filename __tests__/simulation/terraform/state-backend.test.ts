import type { Template } from "../../../client/stacks/template";
import { storeStatesIn } from "../../../simulation/terraform/state-backend";

describe("storeStatesIn", () => {
  it("keeps both states in the rehearsal, and the workspace in which one stack reads the other", () => {
    const place = { bucket: "states", key: "mesos.tfstate", region: "eu-west-1" };
    const reader = { backend: "s3", config: place, workspace: "${terraform.workspace}" };
    const mesos: Template = { terraform: { backend: { s3: { ...place, encrypt: true } } } };
    const shop: Template = { data: { terraform_remote_state: { State: reader } } };

    const problems = storeStatesIn(
      "/run/project",
      new Map([
        ["mesos", mesos],
        ["sock-shop", shop],
      ]),
    );

    expect([...problems.values()]).toEqual([[], []]);
    expect(mesos.terraform?.backend).toEqual({ local: { path: "/run/project/terraform.mesos.tfstate" } });
    expect(reader).toEqual({
      backend: "local",
      config: {
        path: "/run/project/terraform.mesos.tfstate",
        workspace_dir: "../mesos/terraform.tfstate.d",
      },
      workspace: "${terraform.workspace}",
    });
  });

  it.each([
    ["http://127.0.0.1:9000", 9000, "s3"],
    ["http://127.0.0.1:9000", 9001, "local"],
    ["http://127.0.0.1:9000", undefined, "local"],
    [undefined, 9000, "local"],
  ])("leaves a state in S3 only if that is the rehearsal's own: %s, port %s", (s3, port, backend) => {
    const stack: Template = { terraform: { backend: { s3: { bucket: "states", endpoints: { s3 } } } } };

    storeStatesIn("/run/project", new Map([["mesos", stack]]), port);

    expect(Object.keys(stack.terraform?.backend ?? {})).toEqual([backend]);
  });
});
