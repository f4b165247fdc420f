import { type TerraformResource, TerraformStack } from "cdktf";
import { HostCluster } from "../../lib";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";

describeTerraform("the name of a live cluster", () => {
  let project: TerraformProject;
  beforeEach(async () => void (project = await terraformProject()));
  afterEach(() => project.close());

  /** Applies only the record of the name, which contacts no host. */
  function deploy(clusterName: string, lacksName = false) {
    let target = "";
    project.synth((app) => {
      const [hosts, ssh] = [[{ host: "127.0.0.11" }], { privateKeyFile: "/no/key" }];
      const stack = new TerraformStack(app, "one");
      const { node } = new HostCluster(stack, "Mesos", { clusterName, masters: hosts, agents: hosts, ssh });
      const record = node.findChild("WeaveRange") as TerraformResource;
      record.dependsOn = [];
      target = `-target=terraform_data.${record.friendlyUniqueId}`;
      if (!lacksName) return;
      record.addOverride("input.cluster_name", undefined);
      record.lifecycle = undefined;
    });
    return project.stack("one").apply(target);
  }

  it("is recorded in a state that lacks it, and then cannot change", async () => {
    expect(await deploy("old", true)).toMatchObject({ code: 0 });
    expect(await deploy("old")).toMatchObject({ code: 0 });

    const { code, output } = await deploy("new");

    expect([code, output.replace(/[\s│]+/g, " ")]).toEqual([
      1,
      expect.stringContaining("'clusterName' is new, but the cluster was created as old"),
    ]);
  });
});
