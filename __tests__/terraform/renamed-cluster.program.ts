import { type TerraformResource, TerraformStack } from "cdktf";
import { HostCluster } from "../../lib";
import { provisionerIn } from "../../lib/contracts/provisioner-format";
import type { ProvisionerInputs } from "../../lib/contracts/provisioner-inputs";
import {
  describeTerraform,
  type StackFolder,
  type TerraformProject,
  terraformProject,
} from "../support/terraform";

describeTerraform("the names that clean-host gets for a renamed cluster", () => {
  let project: TerraformProject;
  beforeEach(async () => void (project = await terraformProject()));
  afterEach(() => project.close());

  /** Creates the resource that cleans the host. It only prints those names. */
  async function deploy(clusterName: string, lacksName = false): Promise<StackFolder> {
    let target = "";
    project.synth((app) => {
      const [hosts, ssh] = [[{ host: "127.0.0.11" }], { privateKeyFile: "/no/key" }];
      const stack = new TerraformStack(app, "one");
      const { node } = new HostCluster(stack, "Mesos", { clusterName, masters: hosts, agents: hosts, ssh });
      const removal = node.findChild("Master1Removal") as TerraformResource;
      removal.provisioners = removal.provisioners?.map((one) => ({
        ...one,
        interpreter: undefined,
        command: 'echo "[$NAMES]"',
        environment: {
          NAMES: (
            provisionerIn(one.type === "local-exec" ? (one.environment ?? {}) : {}, "template")
              ?.input as ProvisionerInputs["clean-host"]
          ).clusters,
        },
      }));
      removal.dependsOn = [];
      target = `-target=terraform_data.${removal.friendlyUniqueId}`;
      const record = node.findChild("MasterCount").node.findChild("Record") as TerraformResource;
      record.dependsOn = [];
      if (!lacksName) return;
      record.addOverride("triggers_replace", undefined);
      removal.addOverride("input.cluster", undefined);
      removal.dependsOn = [`terraform_data.${record.friendlyUniqueId}`];
    });
    const folder = project.stack("one");
    expect(await folder.apply(target)).toEqual({
      code: 0,
      output: expect.stringContaining("Apply complete"),
    });
    return folder;
  }

  it.each([
    ["[new old]", false],
    ["[new new UNKNOWN]", true],
  ])("are %s", async (names, lacksName) => {
    await deploy("old", lacksName);

    expect((await (await deploy("new")).destroy()).output).toContain(names);
  });
});
