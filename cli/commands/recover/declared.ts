/** Reads a cluster from the synthesized stacks. The outputs in a state may be missing, or have the address of a dead host. */
import { resolve } from "node:path";
import { VOLUMES_OUTPUT } from "../../../lib/contracts/terraform-names";
import { clusterOf, type DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { type ClusterOutput, ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import { withValues } from "../../../client/cluster/state-copy/declared-clusters";
import { declaredUploads } from "../../../client/cluster/volumes/uploads";
import { resourcesOf } from "../../deploy/summary/changes";
import { isHostRemoval } from "../../deploy/summary/hosts";
import { allResourcesOf, clusterSummaries, type Template } from "../../../client/stacks/template";
import { readManifest } from "../../../client/stacks/manifest";
import { readStack, stackFolder } from "../../../client/stacks/stack-files";
import { COMMAND } from "../../../client/terminal/print";
import { variableArguments, variableValue } from "../../../client/terraform/variables";
import { recordedServices } from "../../../lib/contracts/data-losses";
import { printable } from "../../../client/terminal/text";
import type { StateResource } from "../../../client/terraform/plan";
import type { RecoverOptions } from "./options";

/** A cluster of hosts in a program. */
export interface ChosenCluster {
  /** Its output, with expressions. */
  readonly output: ClusterOutput;
  /** The stack that creates it, or that of an environment which shares it. */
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
  // The machines of an environment on AWS are expressions.
  const guest = all.find(({ output }) => output.environment && !output.masters[0]?.host.includes("${"));
  if (created.length === 0 && guest !== undefined)
    return { output: guest.output, home: guest.stack, users: [] };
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
      `recover works only on hosts of your own, and ${own.name} is on AWS. For a lost machine, run: npx ${COMMAND} replace MACHINE. ` +
        'For a lost cluster, see "Restore into a new cluster" in docs/backups.md',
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
  { output, home, users }: ChosenCluster,
  options: RecoverOptions,
): Promise<DeployedCluster> {
  const folder = resolve(stackFolder(project, home));
  const template = readStack(folder);
  const variables = variableArguments(project, template, options);
  const key = `${VOLUMES_OUTPUT}${output.name}`;
  const stacks = [home, ...users]
    .map((name) => resolve(stackFolder(project, name)))
    .map((one) => ({ folder: one, template: readStack(one) }));
  const [known, volumes] = withValues(
    [
      { ...output, key_file: options.key === undefined ? output.key_file : resolve(options.key) },
      {
        [key]: {
          value: Object.assign({}, ...stacks.map((one) => one.template.output?.[key]?.value)) as object,
        },
      },
    ] as const,
    template,
    (name) => variableValue(name, template, variables),
  );
  const logins = [known.masters, known.agents, known.bastion, known.ssh_user, known.ssh_port, known.key_file];
  const [unknown] = /\$\{.*?\}/.exec(JSON.stringify(logins)) ?? [];
  if (unknown !== undefined)
    throw new Error(
      `the hosts and their logins must be known before the deploy, got ${unknown}; set that variable, or put the value into your program`,
    );
  const cluster = clusterOf(known, folder, volumes);
  const uploads = stacks.flatMap((one) => declaredUploads(one.template, one.folder));
  return withKeyAgents({
    ...cluster,
    volumes: cluster.volumes?.map((volume) => ({
      ...volume,
      uploads: uploads.flatMap(({ manifest, directory }) =>
        manifest.folder === volume.folder ? directory : [],
      ),
    })),
  });
}

/**
 * A deploy notices a missing `.env` by comparing with the state or the masters. A recovery may have neither.
 *
 * @throws Error if a Compose service lacks the value of a variable, unless the state shows that it ran without it
 */
export function refuseUnsetVariables(
  template: Template,
  state: readonly Pick<StateResource, "values">[],
): void {
  const known = new Set(state.flatMap(({ values }) => unsetIn(values?.input)));
  const missing = allResourcesOf(template)
    .flatMap(({ args }) => unsetIn(args.input))
    .filter((one) => !known.has(one));
  if (missing.length === 0) return;
  throw new Error(
    `these variables have no value, so your data would come back without them: ${printable(missing.join(", "))}\n` +
      "Put your .env back. If the services need none of them, add --allow-unset",
  );
}

function unsetIn(input: unknown): string[] {
  return recordedServices(input).flatMap(({ task, unset = [] }) => unset.map((name) => `${name} of ${task}`));
}
