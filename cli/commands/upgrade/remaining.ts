import { runStep } from "../../new-project/run-step";
import { clusterSummaries } from "../../../client/stacks/cluster-summary";
import { readProject } from "../../../client/stacks/stack-files";
import { shellWord } from "../../../lib/contracts/shell-word";
import { type Installation, programOf } from "./installation";

/** Describes the optional steps that are left after the deploy: machines to renew. */
export async function remainingLines(installation: Installation, signal: AbortSignal): Promise<string[]> {
  const { project } = installation;
  const own = [...readProject(project)].flatMap(([stack, template]) =>
    clusterSummaries(template).flatMap(([, { name, isImported }]) => (isImported ? [] : { name, stack })),
  );
  const lines: string[] = [];
  for (const { name, stack } of own) {
    const args = ["renew", ...(own.length > 1 ? ["--stack", stack, "--cluster", name] : [])];
    const renew = `npx cdktf-mesos ${args.map(shellWord).join(" ")}`;
    try {
      const found = (
        await runStep(project, [programOf(installation), ...args, "--dry-run", "--quiet"], signal)
      ).trim();
      if (found !== "")
        lines.push(`Renew the machines of ${name} with ${renew}:`, found.replace(/^/gm, "  "));
    } catch {
      lines.push(`The machines of ${name} could not be checked; run ${renew} --dry-run.`);
    }
  }
  if (lines.length === 0) return ["Nothing is left to do."];
  return [
    "These steps are optional. They can restart services, which then lose data outside volumes; see docs/upgrade.md.",
    ...lines,
  ];
}
