/** Programs for one host, with routes, ports, labels and environments. */
import { TerraformStack, TerraformVariable, Testing } from "cdktf";
import { specIn } from "../../cli/deploy/summary/changes";
import { clusterSummaries, metadataOf, type Template } from "../../client/stacks/template";
import {
  ComposeApplication,
  type ComposeApplicationProps,
  Environment,
  HostCluster,
  MesosTask,
  type MesosTaskProps,
  RouteCertificate,
  type RouterOptions,
  type TaskRoute,
} from "../../lib";
import { NAMED_VARIABLE } from "../../lib/contracts/environment-format";
import type { Way } from "../../lib/contracts/exposure";
import type { Routing } from "../../lib/contracts/task-spec";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import type { TaskSettings } from "../../lib/task/properties/task-rules";
import { withKnownImages } from "../compose/known-images";
import { type Files, writeProject } from "../compose/projects";
import { testApp } from "../support/stacks";

/** Stands for an ephemeral variable. */
export const PASSWORD = "the password";

export interface Program {
  readonly router?: RouterOptions;
  readonly firewall?: boolean;
  /** The networks of `allowToAgents`, by their ports. */
  readonly open?: Readonly<Record<number, string[]>>;
  readonly tasks?: Readonly<Record<string, Partial<MesosTaskProps>>>;
  /** The application `blog`. */
  readonly compose?: { readonly yaml: string; readonly files?: Files } & Omit<
    Partial<ComposeApplicationProps>,
    "files"
  >;
}

export interface Synthesized {
  readonly template: Template;
  readonly ways: readonly Way[];
  readonly specs: readonly TaskSettings[];
  /** As a deploy uploads them, by the names of the tasks. */
  readonly routing: Readonly<Record<string, Routing | undefined>>;
}

/** @throws Error with the refusals of the synth */
export function synthesize(program: Program, environment = "production"): Synthesized {
  process.env[NAMED_VARIABLE] = JSON.stringify([environment]);
  try {
    const { stack, cluster } = declare(program);
    Testing.synth(stack, true);
    // That result lacks the comments.
    const template = stack.toTerraform() as Template;
    const ways = clusterSummaries(template).flatMap(([, summary]) => summary.ways);
    const installed = [...metadataOf(template).values()].flatMap(({ installs }) => installs ?? []);
    const routing = Object.fromEntries(installed.map(({ name, spec }) => [name, specIn(spec, {})?.routing]));
    return { template, ways, routing, specs: TaskRegistry.of(cluster).specs };
  } finally {
    Reflect.deleteProperty(process.env, NAMED_VARIABLE);
  }
}

/** The cluster of all programs. */
export function hostCluster(
  stack: TerraformStack,
  { router = { cidrs: ["0.0.0.0/0"] }, firewall = true }: Program = {},
): HostCluster {
  const host = { host: "192.0.2.1" };
  const ssh = { privateKeyFile: "~/.ssh/id_ed25519", user: "me" };
  return new HostCluster(stack, "Mesos", {
    clusterName: "blog",
    masters: [host],
    agents: [host],
    ssh,
    router,
    firewall,
  });
}

function declare(program: Program): { stack: TerraformStack; cluster: MesosTaskProps["cluster"] } {
  const production = new TerraformStack(testApp(), "blog");
  const hosts = hostCluster(production, program);
  for (const [port, cidrs] of Object.entries(program.open ?? {}))
    hosts.allowToAgents(`Port${port}`, Number(port), cidrs, "a test");
  const environment = new Environment(production, "Environment", { names: ["staging"] });
  const [{ stack }, cluster] = [environment, environment.use(hosts)];
  const variable = new TerraformVariable(stack, "password", { type: "string", sensitive: true });
  variable.addOverride("ephemeral", true);
  const complete = (routes?: TaskRoute[]): TaskRoute[] | undefined =>
    routes?.map((route) => ({
      ...route,
      password: route.password && variable.stringValue,
      certificate: RouteCertificate.none(),
    }));
  for (const [taskName, props] of Object.entries(program.tasks ?? {}))
    new MesosTask(stack, taskName, {
      cluster,
      taskName,
      image: "app:1",
      ...props,
      routes: complete(props.routes),
    });
  if (program.compose !== undefined) {
    const { yaml, files, services = {}, ...props } = program.compose;
    const options = Object.entries(services).map(
      ([name, one]) => [name, { ...one, routes: complete(one.routes) }] as const,
    );
    const folder = writeProject({ "compose.yaml": yaml, ...files });
    withKnownImages(
      () =>
        new ComposeApplication(stack, "Blog", {
          cluster,
          files: [folder],
          services: Object.fromEntries(options),
          ...props,
        }),
    );
  }
  return { stack, cluster };
}
