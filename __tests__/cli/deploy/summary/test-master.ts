import { COMMANDS } from "../../../../machines/launcher/commands";
import type { Command } from "../../../../machines/launcher/commands/command";
import { routesFile } from "../../../../machines/launcher/routes/service-routes";
import type { TaskSpec } from "../../../../lib/contracts/task-spec";
import { type Change, changesOf } from "../../../../cli/deploy/summary/changes";
import { agreed, type DeclarationsByCluster } from "../../../../cli/deploy/summary/declarations";
import {
  provisionersIn,
  provisionerInput,
  localProvisionersIn,
  type Template,
} from "../../../../client/stacks/template";
import { TestHost } from "../../../launcher/support/test-host";
import { evaluated, planOf, type PlanOptions } from "./plans";
import { asDeploy } from "../../../launcher/support/as-deploy";

/** A master of the cluster `demo`, with the real commands of the launcher. Nothing runs there. */
export class TestMaster extends TestHost {
  /** Installs the services and jobs of a stack, with the values that its variables have before a deploy. */
  public static async with(template: Template, options: PlanOptions = {}): Promise<TestMaster> {
    const master = new TestMaster();
    const changes = changesOf(planOf(undefined, template).plan, evaluated(template, 0, options));
    master.files.put(
      "/up/amendments",
      changes.map((one) => uploadOf(one, "/etc/amendments")).find(Boolean) ?? "",
    );
    // It fails only at its last step, in which Mesos must serve the rules.
    await master.command("amend-services", "/up/amendments");
    for (const change of changes) {
      const step = localProvisionersIn(change.block).at(-1);
      if (step?.name !== "install-service" && step?.name !== "install-job") continue;
      const { name, spec, secretFiles } = step.input;
      const files = secretFiles.map(([key]) => [JSON.parse(key) as string, ""]);
      const held = Object.entries(provisionerInput(change.block, "stage-secrets")?.secrets ?? {});
      const upload = {
        // Only a router can check routes.
        spec: { ...(JSON.parse(spec.join("")) as TaskSpec), routing: undefined, autoscaling: undefined },
        secrets: Object.fromEntries([...files, ...held]),
      };
      const request = step.name === "install-job" ? step.name : "install-service";
      await master.request(request, { name, generation: 20260101000000, upload });
    }
    return master;
  }

  public command(name: string, ...args: string[]) {
    return this.run(name, COMMANDS[name] as Command, asDeploy(name, args));
  }

  /** Gives a service routes, in the form that `accept-routes` prints. */
  public serve(name: string, routes: object): void {
    this.files.put(routesFile(this, name), `${name} ${JSON.stringify(routes)}\n`);
  }

  public async answers(): Promise<DeclarationsByCluster> {
    return new Map([["demo", agreed([(await this.request("declarations", {})).result])]]);
  }
}

/** The text that Terraform uploads to a file whose path has this ending. */
export function uploadOf({ block }: Change, ending: string): string | undefined {
  const file = provisionersIn(block, "file").find(({ destination }) => String(destination).endsWith(ending));
  return file?.content as string | undefined;
}
