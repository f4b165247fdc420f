/** Finds the files that a deploy uploads into volumes. Only their agents know what tasks have written there. */
import { outputsOf } from "../../../client/terraform/plan";
import { attempt } from "../../../lib/contracts/attempt";
import type { UploadManifest, UploadPreview } from "../../../lib/contracts/upload-format";
import { clusterOf, type DeployedCluster } from "../../../client/cluster/deployed-cluster";
import { ownOutputs } from "../../../client/cluster/outputs/cluster-outputs";
import { readOutputs } from "../../../client/cluster/outputs/read-outputs";
import { withKeyAgents } from "../../../client/cluster/ssh/key-agent";
import { type DeclaredUpload, declaredUploads, UploadSession } from "../../../client/cluster/volumes/uploads";
import { COMMAND } from "../../../client/terminal/print";
import type { PlannedStack } from "../../../client/terraform/stack-runner";
import { type Change, triggersOf } from "./changes";
import type { Summary } from "./summary";

/** An upload, with its agent's response. */
export interface QueriedUpload extends Pick<DeclaredUpload, "address" | "asset"> {
  readonly manifest: Pick<UploadManifest, "name" | "total">;
  /** `new` if its volume is not deployed yet. */
  readonly answer: UploadPreview | "new" | "unanswered";
}

/** Asks the agent of each upload what it would do. It changes nothing there, and never fails. */
export async function previewUploads(planned: PlannedStack): Promise<QueriedUpload[]> {
  const isDestroyed = ({ address }: DeclaredUpload) =>
    planned.plan?.resource_changes?.find((one) => one.address === address)?.change.actions.join() ===
    "delete";
  const uploads = declaredUploads(planned.template, planned.folder).filter((one) => !isDestroyed(one));
  if (uploads.length === 0) return [];
  const queried = new Map(uploads.map((one): [DeclaredUpload, QueriedUpload["answer"]] => [one, "new"]));
  for (const found of deployedClusters(planned)) {
    for (const { folder, host } of found.volumes ?? []) {
      const own = uploads.filter(({ manifest }) => manifest.folder === folder);
      if (own.length === 0) continue;
      try {
        const cluster = await withKeyAgents(found);
        // One by one, as sshd turns away many logins at once.
        for (const one of own)
          queried.set(one, await new UploadSession(cluster, host, one.directory).preview());
      } catch {
        for (const one of own) if (queried.get(one) === "new") queried.set(one, "unanswered");
      }
    }
  }
  return [...queried].map(([upload, answer]) => ({ ...upload, answer }));
}

function deployedClusters({ plan, name, folder }: PlannedStack): DeployedCluster[] {
  const read = () => {
    const outputs = plan === undefined ? readOutputs(process.cwd(), name) : outputsOf(plan, "before");
    return ownOutputs(outputs).map((output) => clusterOf(output, folder, outputs));
  };
  return attempt(read) ?? [];
}

/** The parts of a summary that are about uploads. */
export function uploadSummary(
  changes: readonly Change[],
  queried: readonly QueriedUpload[],
): Pick<Summary, "uploads" | "conflicts" | "warnings" | "notes"> {
  const created = changes.filter(({ action }) => action === "create" || action === "replace");
  // A task repeats an upload that its failure has undone.
  const repeated = created.flatMap(({ metadata }) => metadata.repeatsUploads ?? []);
  const [uploads, conflicts, warnings, notes]: [Summary["uploads"][number][], string[], string[], string[]] =
    [[], [], [], []];
  for (const { address, asset, manifest, answer } of queried) {
    const { name, total } = manifest;
    const addresses = created
      .filter((one) => one.address === address || triggersOf(one)[1].settled === asset)
      .map((one) => one.address);
    const runs = addresses.includes(address);
    if (typeof answer === "string") {
      const detail = answer === "new" ? total : `at most ${total}`;
      if (runs) uploads.push({ name, action: "upload", detail, addresses });
      if (answer === "unanswered")
        notes.push(`the agent with ${name} did not answer, so this plan cannot show conflicts in its files`);
      continue;
    }
    conflicts.push(...answer.conflicts);
    if (answer.changes === "") {
      if (runs) uploads.push({ name, action: "check", detail: "no file changes", addresses });
    } else if (runs || repeated.includes(asset))
      uploads.push({ name, action: "upload", detail: answer.changes, addresses });
    else
      warnings.push(`${name} is out of date on the cluster: ${answer.changes}; run: npx ${COMMAND} upload`);
  }
  return { uploads, conflicts, warnings, notes };
}
