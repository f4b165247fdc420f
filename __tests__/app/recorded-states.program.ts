import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { App } from "cdktf";

import { HostsStack, MesosStack, readContext, SockShopStack, StateLocation } from "../../lib/app";
import { SETTING_NAMES, variableName } from "../../lib/app/settings/schema";
import { recordedCluster, recordedIds } from "../fixtures/releases";
import { configurationOf } from "../support/template";
import { describeTerraform, type TerraformProject, terraformProject } from "../support/terraform";

const SHOPS = recordedIds().filter((id) => id.endsWith("/shop"));
const VARIABLES = ["aws_region", ...SETTING_NAMES.map((name) => variableName(name))];

describeTerraform("the checks of the settings", () => {
  let project: TerraformProject;
  beforeEach(async () => (project = await terraformProject()));
  afterEach(() => project.close());

  const stateFile = (name: string) => join(project.directory, `terraform.${name}.tfstate`);

  it("have recorded shops to run on", () => expect(SHOPS).not.toEqual([]));

  it.each(SHOPS)(
    "pass on the states of %s with its own settings, whatever else they hold or lack",
    async (id) => {
      const { states, env = {}, context = {} } = recordedCluster(id);
      for (const [name, recorded] of Object.entries(states)) {
        const resources = recorded.resources.filter((one) => one.name === "Settings");
        writeFileSync(stateFile(name), JSON.stringify({ ...recorded, resources, check_results: null }));
      }
      const app = new App({ outdir: join(project.directory, "app.out"), context });
      const { settings, hosts } = readContext(env, context);
      const state = StateLocation.from(project.directory, undefined);
      const mesos = hosts
        ? new HostsStack(app, "mesos", settings, state, hosts)
        : new MesosStack(app, "mesos", settings, state);

      for (const stack of [mesos, new SockShopStack(app, "sock-shop", settings, state)]) {
        const { variable, resource } = configurationOf(stack);
        const onlyRecord = {
          terraform: { backend: { local: { path: stateFile(stack.node.id) } } },
          variable: Object.fromEntries(VARIABLES.map((name) => [name, variable[name]])),
          data: {
            terraform_remote_state: { State: { backend: "local", config: { path: stateFile("mesos") } } },
          },
          resource: { terraform_data: { Settings: resource.terraform_data.Settings } },
        };

        expect(await project.write(onlyRecord, stack.node.id).plan()).toMatchObject({
          code: 0,
          output: expect.stringContaining("terraform_data.Settings"),
        });
      }
    },
  );
});
