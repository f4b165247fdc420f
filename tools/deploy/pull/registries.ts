/** Asks registries for the digests of tags. An agent does that, because it has the logins and the network with which it will pull. */
import * as fs from "node:fs";
import * as path from "node:path";
import { DOCKER_HUB, parseImageName, repositoryUrl } from "../../../lib/contracts/image-name";
import type { DeployedCluster } from "../../cluster-client/deployed-cluster";
import { onEach } from "../../cluster-client/ssh/run";
import { shellWord } from "../../terminal/shell-word";
import { SIMULATED_VARIABLE } from "../../terraform/aws-environment";

/** The digest of a tag, or the reason why it is not known. */
export type Found = { readonly digest: string } | { readonly digest?: undefined; readonly problem: string };

/** Number of agents that try a tag. All try one in Amazon ECR, where each group of agents has its own rights. */
const TRIES = 3;

const NO_AGENT = "no stack of this program has an agent of the cluster, which must ask the registry";

/** The answer for each tag. */
export async function askRegistries(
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
    const answers = new Map(
      [...(run?.stdout ?? "").matchAll(/^(\S+) (.*?) *$/gm)].map(([, url, text]) => [url, text]),
    );
    if (answers.size === 0 && tries > 0) continue;
    if (answers.size > 0) tries++;
    for (const tag of open) {
      const text =
        answers.get(manifestUrl(tag)) ?? `the agent ${agent} cannot ask the registry: ${run?.stderr}`;
      found.set(tag, /^sha256:[0-9a-f]{64}$/.test(text) ? { digest: text } : { problem: text });
    }
  }
  return found;
}

/** The URL that Mesos would ask. It also adds `library/` at a mirror whose name contains that of Docker Hub. */
export function manifestUrl(image: string): string {
  const { registry, repository: name, reference } = parseImageName(image);
  const repository = registry.includes(DOCKER_HUB) && !name.includes("/") ? `library/${name}` : name;
  return `${repositoryUrl({ registry, repository })}/manifests/${reference}`;
}

function question(urls: readonly string[]): string {
  // The curl in this folder leads to the registries of a rehearsal.
  const simulated = process.env[SIMULATED_VARIABLE] ? "PATH=/run/registry:$PATH\n" : "";
  const script = btoa(simulated + fs.readFileSync(path.join(__dirname, "bin/ask-registries"), "utf8"));
  return `sudo bash -c "$(echo ${script} | base64 --decode)" ask-registries ${urls.map(shellWord).join(" ")}`;
}
