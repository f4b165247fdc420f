import { join } from "node:path";
import type { TerraformStack } from "cdktf";
import { MesosJob, MesosTask, TaskImage } from "../../../../lib";
import { constructPaths, type Template } from "../../../../client/stacks/template";
import { testCluster, testStack } from "../../../support/stacks";

/** A stack with its comments, which have the paths of constructs and the summaries of clusters. */
export function synthesized(stack: TerraformStack): Template {
  stack.prepareStack();
  return stack.toTerraform() as Template;
}

/** A cluster on AWS with a group of agents, a volume, a service, its image, and a job. */
export function sampleStack(): Template {
  const stack = testStack();
  const cluster = testCluster(stack, { masterCount: 1, agentCount: 2, router: { cidrs: [] } });
  cluster.addAgentGroup("Big", { agentType: "t3.large", agentCount: 1 });
  cluster.addVolume("data", { sizeGiB: 10, agentGroup: "Big" });
  const image = TaskImage.fromFolder(join(__dirname, "../../../../cli/new-project/template/example/web"));
  new MesosTask(stack, "Web", { cluster, taskName: "web", image, replicas: 2, routes: [{ port: 3000 }] });
  new MesosJob(stack, "Migrate", { cluster, jobName: "migrate", image, runOnDeploy: true });
  return synthesized(stack);
}

/** The address of the resource of a construct. */
export function addressIn(template: Template, path: string): string {
  const found = [...constructPaths(template)].find(([, one]) => one === path);
  if (found === undefined) throw new Error(`the stack has no resource ${path}`);
  return found[0];
}
