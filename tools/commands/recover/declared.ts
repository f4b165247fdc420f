/** Reads a cluster from the synthesized stacks. The outputs in a state may be missing, or have the address of a dead host. */
import { resolve } from "node:path";
import { clusterOf, type DeployedCluster } from "../../cluster-client/deployed-cluster";
import { type ClusterOutput, ownOutputs } from "../../cluster-client/outputs/cluster-outputs";
import { withKeyAgents } from "../../cluster-client/ssh/key-agent";
import { volumesIn } from "../../cluster-client/volumes/deployed-volumes";
import { declaredUploads } from "../../cluster-client/volumes/uploads";
import { isHostRemoval } from "../../deploy/summary/hosts";
import { resourcesOf } from "../../deploy/unfinished-moves";
import { clusterSummaries } from "../../stacks/cluster-summary";
import { readManifest } from "../../stacks/manifest";
import { readStack, stackFolder } from "../../stacks/stack-files";
import type { Template } from "../../stacks/template";
import { COMMAND } from "../../terminal/command-name";
import { runTerraform, TerraformFailure } from "../../terraform/run-terraform";
import { untilStopped } from "../../terraform/safe-stop";
import { StackRunner } from "../../terraform/stack-runner";
import { variableArguments } from "../../terraform/variables";
import type { RecoverOptions } from "./options";

/** A cluster of hosts in a program. */
export interface ChosenCluster {
  /** Its output, with expressions. */
  readonly output: ClusterOutput;
  /** The stack that creates it. */
  readonly home: string;
  /** The other stacks that have tasks on it. */
  readonly users: readonly string[];
}

/** The stacks of a project by their names, in the order of their dependencies. */
export function readTemplates(project: string): Map<string, Template> {
  return new Map(readManifest(project).map(({ name }) => [name, readStack(stackFolder(project, name))]));
}

/** @throws Error unless the options mean one cluster that the program creates on hosts of your own */
export function chooseHostCluster(
  templates: ReadonlyMap<string, Template>,
  wanted: Pick<RecoverOptions, "stack" | "cluster">,
): ChosenCluster {
  const all = [...templates].flatMap(([stack, template]) =>
    clusterSummaries(template).flatMap(([path, { name, isImported }]) =>
      ownOutputs(template.output ?? {}).flatMap((output) =>
        output.path === path ? { stack, template, path, name, isImported, output } : [],
      ),
    ),
  );
  const created = all.filter(({ isImported }) => !isImported);
  if (created.length === 0)
    throw new Error(
      `this program creates no cluster. Recover in the project that does, and then run here: npx ${COMMAND} deploy --repair`,
    );
  const [own, second] = created.filter(
    ({ stack, name, path }) =>
      stack === (wanted.stack ?? stack) && [name, path].includes(wanted.cluster ?? name),
  );
  if (own === undefined || second !== undefined)
    throw new Error(
      `choose one cluster: ${created.map(({ stack, name }) => `--stack ${stack} --cluster ${name}`).join(", or ")}`,
    );
  const namesakes = created.filter((one) => one !== own && one.name === own.name);
  if (namesakes.some(({ stack }) => stack === own.stack))
    throw new Error(
      `the stack ${own.stack} must create only one cluster named ${own.name}; rename the lost one`,
    );
  if (!resourcesOf(own.template).some((one) => one.cluster === own.name && isHostRemoval(one)))
    throw new Error(
      `recover works only on hosts of your own, and ${own.name} is on AWS. For a lost machine, run: npx ${COMMAND} replace NODE. ` +
        'For a lost cluster, see "On AWS" in docs/recover.md',
    );
  const users = all
    .filter(({ stack, name, isImported }) => isImported && name === own.name && stack !== own.stack)
    .filter(
      ({ output }) => namesakes.length === 0 || output.masters[0]?.host === own.output.masters[0]?.host,
    );
  return { output: own.output, home: own.stack, users: [...new Set(users.map(({ stack }) => stack))] };
}

/** The cluster as a deploy would leave it. The `id` of each volume is still the reference to its record. */
export async function declaredCluster(
  project: string,
  { output, home }: ChosenCluster,
  options: RecoverOptions,
): Promise<DeployedCluster> {
  const runner = new StackRunner(project, home, options);
  const { template, folder } = runner;
  const key = `mesos_volumes_${output.name}`;
  const declared = volumesIn({ [key]: template.output?.[key] ?? { value: {} } }, []);
  const { name, path, ssh_user, ssh_port, key_file, bastion, masters, agents } = output;
  const places = declared.map(({ host, agent }) => ({ host, agent }));
  const known = await evaluated(
    { ssh_user, ssh_port, key_file, bastion, masters, agents, places },
    runner,
    variableArguments(project, template, options),
  );
  const value = Object.fromEntries(
    declared.map((one, index) => [one.name, { id: one.id, ...known.places[index] }]),
  );
  const cluster = clusterOf({ ...known, name, path, outdated: [], urls: [] }, folder, { [key]: { value } });
  const uploads = declaredUploads(template, folder);
  return withKeyAgents({
    ...cluster,
    privateKeyFile: options.key === undefined ? cluster.privateKeyFile : resolve(options.key),
    volumes: cluster.volumes?.map((volume) => ({
      ...volume,
      uploads: uploads.flatMap(({ manifest, directory }) =>
        manifest.folder === volume.folder ? directory : [],
      ),
    })),
  });
}

/** Has Terraform replace the expressions in the texts of a value. */
async function evaluated<T>(value: T, runner: StackRunner, variables: readonly string[]): Promise<T> {
  const isExpression = (one: unknown): one is string => typeof one === "string" && one.includes("${");
  const texts: string[] = [];
  const json = JSON.stringify(value, (_, one: unknown) => (isExpression(one) && texts.push(one), one));
  if (texts.length === 0) return value;
  const input = `nonsensitive(sensitive(base64encode(jsonencode([${texts.map((text) => `"${text}"`).join(", ")}]))))\n`;
  const printed = await untilStopped("console", async ({ signal }) => {
    await runner.prepare(signal);
    const run = await runTerraform(["console", "-no-color", ...variables], {
      folder: runner.folder,
      input,
      signal,
    });
    if (run.code !== 0) throw new TerraformFailure(runner.name, "console", run);
    return run.output.find((line) => /^"[\w+/=]+"$/.test(line));
  });
  if (printed === undefined)
    throw new Error(
      `the hosts and their logins must be known before the deploy, got ${[...new Set(texts)].join(", ")}; ` +
        "set these variables, or put the values into your program",
    );
  const values = JSON.parse(Buffer.from(printed.slice(1, -1), "base64").toString()) as unknown[];
  return JSON.parse(json, (_, one: unknown) =>
    isExpression(one) ? (values[texts.indexOf(one)] ?? undefined) : one,
  ) as T;
}
