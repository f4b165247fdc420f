import { byName, type Change, isTainted, scriptCall } from "./changes";
import type { Summary } from "./summary";
import { changedTriggers, type Tasks, whyChecked } from "./tasks";

type JobItem = Summary["jobs"][number];

/** Finds what a plan does to each job. Their resources are in `lib/mesos/jobs/install-job.ts`. */
export function jobItems(changes: readonly Change[], { leaving, teardownOf }: Tasks): JobItem[] {
  const named = new Map(changes.map((one) => [one.name, one]));
  const declared = changes.flatMap((resource) => {
    const [verb, name] = scriptCall(resource, "deploy-job")?.args ?? [];
    if (verb !== "install" || name === undefined) return [];
    const [version, run] = ["Version", "Run"].map((id) => named.get(resource.name.replace(/Resource$/, id)));
    const teardown = teardownOf(name, resource.cluster);
    const addresses = [version, resource, run].flatMap((one) =>
      one?.action === undefined ? [] : one.address,
    );
    return { name, resource, version, run, teardown, addresses };
  });
  const staying = declared.flatMap(({ name, resource, version, run, teardown, addresses }): JobItem[] => {
    if (resource.after === undefined || addresses.length === 0) return [];
    const item = {
      name,
      cluster: resource.cluster,
      addresses: [...addresses, ...(teardown?.action ? [teardown.address] : [])],
    };
    if (run?.action === "create" || run?.action === "replace")
      return [{ ...item, action: "run", detail: "in this deploy" }];
    if (teardown?.before === undefined) return [{ ...item, action: "add", detail: "" }];
    if (version?.action !== undefined || isTainted(resource))
      return [{ ...item, action: "update", detail: "applies to its next run" }];
    return [{ ...item, action: "check", detail: whyChecked(changedTriggers(resource)) }];
  });
  const removed = leaving
    .filter(({ isJob }) => isJob)
    .map(({ name, teardown }): JobItem => {
      const own = declared.find((one) => one.teardown === teardown)?.addresses ?? [];
      return {
        name,
        cluster: teardown.cluster,
        action: "remove",
        detail: "",
        addresses: [...own, teardown.address],
      };
    });
  return [...staying, ...removed].sort(byName);
}
