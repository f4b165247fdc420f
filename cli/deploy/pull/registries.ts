/** Asks registries for the digests of tags. An agent does that, because it has the logins and the network with which it will pull. */
import { ASK_REGISTRIES, type Found, type TagResponse } from "../../../lib/contracts/image-manifest";
import { DOCKER_HUB, parseImageName, repositoryUrl } from "../../../lib/contracts/image-name";
import type { DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { machineName } from "../../../client/cluster/machine-names";
import { onEach } from "../../../client/cluster/ssh/run";
import { shellWord } from "../../../lib/contracts/shell-word";
import { SIMULATED_VARIABLE } from "../../../client/terraform/aws-environment";

/** Number of agents that try a tag. All try one in Amazon ECR, where each group of agents has its own rights. */
const TRIES = 3;

const NO_AGENT = "no stack of this program has an agent of the cluster, which must ask the registry";

/** The answer for each tag. */
export async function queryRegistries(
  cluster: DeployedCluster,
  tags: readonly string[],
  signal: AbortSignal,
): Promise<Map<string, Found>> {
  const found = new Map<string, Found>(tags.map((tag) => [tag, { problem: NO_AGENT }]));
  let tries = 0;
  for (const agent of cluster.agents) {
    const open = [...found.keys()].filter(
      (tag) => found.get(tag)?.digest === undefined && (tries < TRIES || tag.includes(".dkr.ecr")),
    );
    if (open.length === 0) break;
    const [run] = await onEach(cluster, [agent], question(open.map(manifestUrl)));
    signal.throwIfAborted();
    const lines = (run?.stdout ?? "").split("\n").filter((line) => /^\{.*\}$/.test(line));
    const responses = new Map(
      lines.map((line) => JSON.parse(line) as TagResponse).map(({ url, ...one }) => [url, one]),
    );
    if (responses.size === 0 && tries > 0) continue;
    if (responses.size > 0) tries++;
    const problem = `${machineName(cluster, agent)} cannot ask the registry: ${run?.stderr}`;
    for (const tag of open) found.set(tag, checked(responses.get(manifestUrl(tag)) ?? { problem }));
  }
  return found;
}

/** The digest of a variant is a text from the registry. */
function checked(found: Found): Found {
  const isValid = found.digest === undefined || /^sha256:[0-9a-f]{64}$/.test(found.digest);
  return isValid ? found : { problem: "its registry has named no valid digest" };
}

/** The URL that Mesos would ask. It also adds `library/` at a mirror whose name contains that of Docker Hub. */
export function manifestUrl(image: string): string {
  const { registry, repository: name, reference } = parseImageName(image);
  const repository = registry.includes(DOCKER_HUB) && !name.includes("/") ? `library/${name}` : name;
  return `${repositoryUrl({ registry, repository })}/manifests/${reference}`;
}

function question(urls: readonly string[]): string {
  // The curl in this folder leads to the registries of a rehearsal.
  const simulated = process.env[SIMULATED_VARIABLE] ? "PATH=/run/registry:$PATH " : "";
  const script = `test -x "$0" || { echo it was not set up by this library >&2; exit 1; }; ${simulated}exec "$0" "$@"`;
  return ["sudo sh -c", ...[script, ASK_REGISTRIES, ...urls].map(shellWord)].join(" ");
}
