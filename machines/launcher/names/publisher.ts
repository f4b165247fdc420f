/** Publishes the tables of names. Every master does, from its own view. */
import { applicationRows, processRows, taskRows } from "../../runtime/feed/name-rows";
import { APPLICATIONS, NAMED_PROCESSES, NAMED_TASKS } from "../../runtime/feed/network-tables";
import type { MasterState } from "../../runtime/model/mesos-json";
import type { Paths } from "../../runtime/model/paths";
import { isSettled } from "../../runtime/model/view";
import type { Handler } from "../api/handler";
import { withNamedLock, requireName } from "../commands/command";
import type { Launcher, Controller } from "../daemon/controller";
import type { TopicWriter } from "../feed/broadcast";

export function namesController(launcher: Launcher, writer: TopicWriter): Controller {
  const { clock, files, paths, periods } = launcher.host;
  const folder = applicationsFolder(paths);
  let declared: string[][] = [];
  let fed: { readonly state?: MasterState; readonly lacksAgents: boolean } | undefined;

  /** Another stack may have tasks in the same application. */
  const installed = () =>
    [...launcher.services].flatMap(([service, one]) =>
      one.installed.map(({ names = [] }) => ({ service, names })),
    );

  /** Without a leader, agents keep the names that they have. */
  function reconcile(): undefined {
    const { view } = launcher;
    const state = writer.isWanted && view.leader !== undefined ? launcher.state : undefined;
    const lacksAgents = !isSettled(view, clock.now(), periods);
    if (state !== undefined && state === fed?.state && lacksAgents === fed.lacksAgents) return;
    fed = { state, lacksAgents };
    writer.set(NAMED_TASKS, state && taskRows(state));
    writer.set(NAMED_PROCESSES, state && processRows(state, lacksAgents));
    const used = () => [...declared, ...view.tasks.map(({ names }) => names)].map((names) => ({ names }));
    writer.set(APPLICATIONS, state && applicationRows([...used(), ...installed()]));
  }

  function reload(name?: string): void {
    fed = undefined;
    if (name !== undefined) return;
    const aliases = (file: string): string[] => files.read(`${folder}/${file}`)?.match(/\S+/g) ?? [];
    declared = files.list(folder).map((application) => [application, ...aliases(application)]);
    // At once, as the deploy starts tasks next.
    reconcile();
  }

  return { reconcile, reload };
}

/** The folder with a file for each application, with the aliases that its last deploy has declared. */
export const applicationsFolder = ({ root }: Paths): string => `${root}/applications`;

export const declareAliases: Handler<"declare-aliases"> = {
  isHosted: () => true,
  run: (context, { aliases }) =>
    withNamedLock(context, "aliases", async () => {
      const { files, paths } = context;
      files.makeFolder(applicationsFolder(paths), 0o755);
      for (const [application, names] of Object.entries(aliases))
        files.write(`${applicationsFolder(paths)}/${requireName(application)}`, `${names.join(" ")}\n`);
      await context.launcher.reload();
    }),
};
